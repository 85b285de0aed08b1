# Runs `cargo xtask test --all` every night, before a release, and when started by hand. A skipped stage fails it.
name: Test everything

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test-all:
    runs-on: ubuntu-latest
    # Debian has all three browsers as packages, which xtask installs. The image has Go and Python, for real etcd.
    container:
      image: golang:1.26-bookworm
      options: --init
    timeout-minutes: 240
    steps:
      - run: apt-get update -q && apt-get install -q -y python3-pip
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: |
          curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - run: rustup toolchain install
      # Firefox refuses a home folder that belongs to another user.
      - run: chown root "$HOME"
      - run: cargo xtask test --all --no-skip
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: browser-failures
          path: target/raft-lab/browser-failures
