//! Turns SVG into PNG with the page's fonts. It needs the feature `publish`.

use anyhow::{Context, Result, anyhow};
use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::fontdb::Database;
use resvg::usvg::{FontdbResolver, Options, Resolvers, Tree};

/// The page's three faces, each in one file. `xtask/fonts/make.py` writes them.
const FONTS: [&[u8]; 3] = [
    include_bytes!("../fonts/inter.woff2"),
    include_bytes!("../fonts/source-serif-4.woff2"),
    include_bytes!("../fonts/jetbrains-mono.woff2"),
];

/// Draws pictures of 1200 by 630 pixels.
pub(crate) struct Raster(FontdbResolver);

impl Raster {
    /// Unpacks the fonts.
    ///
    /// # Errors
    /// A font is damaged.
    pub(crate) fn new() -> Result<Raster> {
        let mut fonts = Database::new();
        for packed in FONTS {
            let font = wuff::decompress_woff2(packed)
                .map_err(|error| anyhow!("cannot unpack a font: {error:?}"))?;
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
