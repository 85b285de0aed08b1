# Attaches archives of `lab` for Linux, macOS and Windows to a release, with the built page in each
# (docs/publishing.md). Runs when a tag such as v0.2.0 is pushed.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  tests:
    uses: ./.github/workflows/test-all.yml

  page:
    needs: tests
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: cargo xtask build
      - run: cargo xtask package
      - run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --generate-notes
          gh release upload "$GITHUB_REF_NAME" target/raft-lab-*.tgz --clobber
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@v4
        with:
          name: page
          path: target/raft-lab/page

  archives:
    needs: page
    strategy:
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
      # Texts that are compiled into `lab` keep their line ends on Windows.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: page
          path: target/raft-lab/page
      - run: cargo xtask archive
      - shell: bash
        run: gh release upload "$GITHUB_REF_NAME" target/raft-lab-*.* --clobber
        env:
          GH_TOKEN: ${{ github.token }}
