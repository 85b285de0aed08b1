//! The button that a node and a link have in common.

use yew::prelude::*;

use crate::StageAction;
use crate::menu::Target;

/// A shape that opens the menu of a node or link. Without a callback it is an image.
///
/// The Tab key stops only at the `focusable` one of its kind; arrow keys go to the others.
pub(crate) fn menu_button(
    class: &'static str,
    target: Target,
    label: String,
    focusable: bool,
    on_action: &Option<Callback<StageAction>>,
    shape: Html,
) -> Html {
    let Some(on_action) = on_action else {
        return html! {
            <g {class} id={target.element_id()} role="img" aria-label={label}>{ shape }</g>
        };
    };
    let onclick = on_action.reform(move |event: MouseEvent| {
        event.stop_propagation();
        StageAction::OpenMenu(target)
    });
    let onkeydown = {
        let on_action = on_action.clone();
        move |event: KeyboardEvent| {
            let step = match event.key().as_str() {
                "Enter" | " " => {
                    event.prevent_default();
                    on_action.emit(StageAction::OpenMenu(target));
                    return;
                }
                "ArrowRight" | "ArrowDown" => 1,
                "ArrowLeft" | "ArrowUp" => -1,
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            on_action.emit(StageAction::MoveFocus(target, step));
        }
    };
    html! {
        <g
            {class}
            id={target.element_id()}
            role="button"
            aria-haspopup="menu"
            aria-label={label}
            tabindex={if focusable { "0" } else { "-1" }}
            {onclick}
            {onkeydown}
        >
            { shape }
        </g>
    }
}
