//! Elements that several panels use: a table, its cells, a row of choices.

use std::fmt::Display;

use yew::prelude::*;

/// A table with a caption and column headings.
pub(super) fn table(caption: String, columns: &[impl Display], rows: Html) -> Html {
    html! {
        <table class="grid">
            <caption>{ caption }</caption>
            <thead>
                <tr>
                    for column in columns {
                        <th scope="col">{ column.to_string() }</th>
                    }
                </tr>
            </thead>
            <tbody>{ rows }</tbody>
        </table>
    }
}

/// Table cells with text.
pub(super) fn text_cells(texts: impl IntoIterator<Item = String>) -> Html {
    texts.into_iter().map(|text| html! { <td>{ text }</td> }).collect()
}

/// A row of buttons, one of which is pressed.
pub(super) fn choices<T: Copy + PartialEq + 'static>(
    label: impl Display,
    options: &[(T, impl Display)],
    chosen: T,
    on_choose: &Callback<T>,
) -> Html {
    html! {
        <div class="choices-row" role="group" aria-label={label.to_string()}>
            for (option, name) in options.iter().map(|(option, name)| (*option, name.to_string())) {
                <button
                    type="button"
                    class="button"
                    data-kind="quiet"
                    aria-pressed={(option == chosen).to_string()}
                    onclick={on_choose.reform(move |_| option)}
                >
                    { name }
                </button>
            }
        </div>
    }
}
