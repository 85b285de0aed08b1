//! Turns SVG into PNG with the page's fonts. It needs the feature `publish`.

use anyhow::{Context, Result, anyhow};
use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::fontdb::Database;
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree};

use super::shell::Shell;

/// The fonts that the pictures use, in the page's `fonts/`.
pub(crate) const FONTS: [&str; 3] = ["inter", "source-serif-4", "jetbrains-mono"];

/// Draws pictures of 1200 by 630 pixels.
pub(crate) struct Raster(FontdbResolver);

impl Raster {
    /// Reads the page's fonts.
    ///
    /// # Errors
    /// A font is missing, or cannot be read.
    pub(crate) fn new(shell: &Shell) -> Result<Raster> {
        let mut fonts = Database::new();
        for name in FONTS {
            let packed = shell.read(&format!("fonts/{name}.woff2"))?;
            let font = wuff::decompress_woff2(&packed)
                .map_err(|error| anyhow!("cannot unpack the font {name}: {error:?}"))?;
            fonts.load_font_data(font);
        }
        Ok(Raster(FontdbResolver::new(move || fonts)))
    }

    /// Draws one picture.
    ///
    /// # Errors
    /// The SVG is invalid.
    pub(crate) fn png(&self, svg: &str) -> Result<Vec<u8>> {
        let resolvers = Resolvers { font: &self.0, ..Resolvers::default() };
        let tree = Tree::from_str(svg, &Options::default(), &resolvers)?;
        let mut picture = Pixmap::new(1200, 630).context("no memory for a picture")?;
        resvg::render(&tree, Transform::identity(), &mut picture.as_mut());
        Ok(picture.encode_png()?)
    }
}
