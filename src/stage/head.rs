//! The controls beside the caption: the choice of a view, and the legend.

use catalogue::t;
use lab_core::explain::subjects::View;
use picture::view_name;
use yew::prelude::*;

use super::legend::legend;
use crate::app::action::Action;
use crate::platform::dom;

#[derive(Properties, PartialEq)]
pub(crate) struct StageControlsProps {
    /// The view that is shown; `None` if there is no choice.
    pub(crate) view: Option<View>,
    pub(crate) on_action: Callback<Action>,
}

#[component]
pub(crate) fn StageControls(props: &StageControlsProps) -> Html {
    let onchange = props.on_action.reform(|event: Event| {
        Action::ShowView(View::named(&dom::value(&event)).unwrap_or_default())
    });
    let select = use_node_ref();
    {
        // Once the reader has chosen, the attribute `selected` no longer moves the choice.
        let select = select.clone();
        use_effect_with(props.view, move |view| {
            dom::choose(&select, view.unwrap_or_default().id())
        });
    }
    html! {
        <>
            if props.view.is_some() {
                <label class="view-choice">
                    <span>{ t!("view-choice") }</span>
                    <select ref={select} class="field" {onchange}>
                        for view in View::ALL {
                            <option value={view.id()}>{ view_name(view) }</option>
                        }
                    </select>
                </label>
            }
            { legend() }
        </>
    }
}
