//! The page's words. Code names a message and gives its arguments; the Fluent files in `locales/`
//! have the sentences (`docs/words.md`).
//!
//! [`t!`] formats a message at once, for code that shows it. [`msg!`] makes a [`Message`] that is
//! formatted later. In a browser the page formats, from files that it has loaded, so no sentence is
//! part of a WebAssembly program. Elsewhere `Catalogue` does.
//!
//! It knows nothing of clusters, lessons or components.

#[cfg(target_arch = "wasm32")]
mod browser;
#[cfg(not(target_arch = "wasm32"))]
mod native;

use std::fmt;

#[cfg(target_arch = "wasm32")]
use browser::format;
#[cfg(not(target_arch = "wasm32"))]
use native::format;
#[cfg(not(target_arch = "wasm32"))]
pub use native::{Catalogue, CatalogueError, Part};

/// Formats a message: `t!("id", node, term = state.term)`. The id must be a literal, so that the
/// tests can find it.
#[macro_export]
macro_rules! t {
    ($id:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::format_call(
            concat!($id $(, " ", stringify!($name))*),
            &[$($crate::argument!($name $(= $value)?)),*],
        )
    };
}

/// Makes a [`Message`], with the arguments of [`t!`].
#[macro_export]
macro_rules! msg {
    ($id:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::Message::new(
            concat!($id $(, " ", stringify!($name))*),
            &[$($crate::argument!($name $(= $value)?)),*],
        )
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! argument {
    ($name:ident) => {
        &$name
    };
    ($name:ident = $value:expr) => {
        &$value
    };
}

/// A message with its arguments. `Display` formats it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    id: &'static str,
    args: Vec<(&'static str, Arg)>,
}

impl Message {
    /// `call` is the id and the names of the arguments, with spaces between them. Passing one text
    /// and borrowed values keeps each of the many calls in the page's program small.
    #[doc(hidden)]
    #[inline(never)]
    pub fn new(call: &'static str, values: &[&dyn ToArg]) -> Message {
        let mut names = call.split(' ');
        let id = names.next().unwrap_or_default();
        Message {
            id,
            args: names.zip(values).map(|(name, value)| (name, value.to_arg())).collect(),
        }
    }

    /// The message's name in the catalogue.
    pub fn id(&self) -> &'static str {
        self.id
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text(self.id, &self.args))
    }
}

/// The value of an argument.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arg {
    /// A number that is written without separators, such as a term. It selects plurals.
    Number(i64),
    /// A number that is written with separators: `1,204`. It selects plurals.
    Count(u64),
    /// A name, a command or other text that is never translated.
    Text(String),
    /// Another message.
    Message(Message),
}

/// A value that can be an argument.
pub trait ToArg {
    /// Converts the value.
    fn to_arg(&self) -> Arg;
}

macro_rules! numbers {
    ($($number:ty),*) => {$(
        impl ToArg for $number {
            fn to_arg(&self) -> Arg {
                Arg::Number(i64::try_from(*self).unwrap_or(i64::MAX))
            }
        }
    )*};
}
numbers!(u8, u16, u32, u64, usize, i32, i64);

impl ToArg for str {
    fn to_arg(&self) -> Arg {
        Arg::Text(self.to_owned())
    }
}

impl ToArg for String {
    fn to_arg(&self) -> Arg {
        self.as_str().to_arg()
    }
}

impl ToArg for Message {
    fn to_arg(&self) -> Arg {
        Arg::Message(self.clone())
    }
}

impl ToArg for Arg {
    fn to_arg(&self) -> Arg {
        self.clone()
    }
}

impl<T: ToArg + ?Sized> ToArg for &T {
    fn to_arg(&self) -> Arg {
        (**self).to_arg()
    }
}

#[doc(hidden)]
#[inline(never)]
pub fn format_call(call: &'static str, values: &[&dyn ToArg]) -> String {
    let Message { id, args } = Message::new(call, values);
    format(id, &args)
}

/// Formats a message whose id is not known when the code is compiled. Prefer [`t!`].
pub fn text(id: &str, args: &[(&str, Arg)]) -> String {
    format(id, args)
}

/// Joins items as a sentence does: "n1", "n1 and n2", "n1, n2 and n3".
pub fn list<Item: ToArg>(items: impl IntoIterator<Item = Item>) -> Arg {
    join(items.into_iter().map(|item| item.to_arg()).collect())
}

fn join(mut items: Vec<Arg>) -> Arg {
    let Some(last) = items.pop() else { return Arg::Text(String::new()) };
    let comma = |first: Arg, next: Arg| Arg::Message(msg!("list-comma", first, next));
    match items.into_iter().reduce(comma) {
        Some(first) => Arg::Message(msg!("list-and", first, last)),
        None => last,
    }
}

/// A small number as a word: "three".
pub fn spelled(number: impl ToArg) -> Message {
    msg!("number-spelled", number)
}
