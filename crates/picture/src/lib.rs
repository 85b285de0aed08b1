//! Pictures of a cluster, as Yew components. The page shows them, and `site` renders them into a
//! page's HTML and into previews.
//!
//! Each is a function of the structs of [`lab_core::explain::view`]. None calls a browser API or
//! changes a session: what the reader does comes back as a [`StageAction`].
//!
//! Start reading at [`draw`], which lays a view out, and at [`ClusterPicture`], which shows it.

mod cluster;
pub mod cut;
#[cfg(feature = "ssr")]
mod first_picture;
pub mod flight;
pub mod geometry;
pub mod icon;
pub mod layout;
mod link;
pub mod menu;
mod menu_button;
mod node;
pub mod parts;
mod sheet;
pub mod status;
#[cfg(feature = "ssr")]
mod still;
pub mod story;
#[cfg(test)]
mod testing;
mod views;
pub mod words;

pub use lab_core::explain::subjects::View;

pub use self::cluster::{ClusterPicture, ClusterPictureProps};
#[cfg(feature = "ssr")]
pub use self::first_picture::{PictureOf, embedded_picture, first_picture, share_picture};
use self::geometry::Point;
use self::menu::Target;
pub use self::views::{Caption, Drawing, draw, view_name};

/// An action of the reader on the stage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum StageAction {
    /// Open the menu of a node, link or message.
    OpenMenu(Target),
    /// Click on the background, which selects a message at that point.
    Click(Point),
    /// Cut the links that a line between two points crosses.
    Cut(Point, Point),
    /// Move the keyboard's selection forward or back by this number of messages.
    SelectFlight(i32),
    /// Move the focus forward or back by this number of nodes or links.
    MoveFocus(Target, i32),
}
