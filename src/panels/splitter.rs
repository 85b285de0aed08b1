//! Bars that resize the parts of the lab, by pointer or arrow keys. Their positions are saved.

use catalogue::t;
use yew::prelude::*;

use crate::platform::split;

/// The parts that a bar separates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Split {
    /// The terminal from the tabs.
    Terminal,
    /// The stage from the panels.
    Panels,
}

/// Percentage by which an arrow key moves a bar.
const STEP: i32 = 2;

impl Split {
    /// Name of the custom property for the size, and of the saved value.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Split::Terminal => "terminal",
            Split::Panels => "panels",
        }
    }

    /// Minimum and maximum size in per cent.
    fn limits(self) -> (i32, i32) {
        match self {
            Split::Terminal => (20, 80),
            Split::Panels => (15, 75),
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct SplitterProps {
    pub(crate) split: Split,
}

#[component]
pub(crate) fn Splitter(props: &SplitterProps) -> Html {
    let split = props.split;
    let node = use_node_ref();
    let size = use_state(|| 50);
    let (min, max) = split.limits();
    // `None` resets the size. The style sheet may limit it further, so the result is measured.
    let resize = {
        let (node, size) = (node.clone(), size.clone());
        Callback::from(move |percent: Option<i32>| {
            split::set(split, percent.map(|percent| percent.clamp(min, max)));
            size.set(split::measure(&node, split).unwrap_or(50));
        })
    };
    {
        let resize = resize.clone();
        use_effect_with((), move |()| resize.emit(split::saved(split)));
    }
    let onkeydown = {
        let (resize, size) = (resize.clone(), size.clone());
        move |event: KeyboardEvent| {
            let percent = match (event.key().as_str(), split) {
                ("ArrowRight", Split::Terminal) | ("ArrowUp", Split::Panels) => *size + STEP,
                ("ArrowLeft", Split::Terminal) | ("ArrowDown", Split::Panels) => *size - STEP,
                ("Home", _) => min,
                ("End", _) => max,
                _ => return,
            };
            event.prevent_default();
            resize.emit(Some(percent));
        }
    };
    let onpointermove = {
        let resize = resize.clone();
        move |event: PointerEvent| {
            if let Some(percent) = split::dragged(&event, split) {
                resize.emit(Some(percent));
            }
        }
    };
    let (orientation, label) = match split {
        Split::Terminal => ("vertical", t!("splitter-terminal")),
        Split::Panels => ("horizontal", t!("splitter-panels")),
    };
    html! {
        <div
            ref={node}
            class="splitter"
            role="separator"
            tabindex="0"
            title={t!("splitter-help")}
            aria-label={label}
            aria-orientation={orientation}
            aria-valuemin={min.to_string()}
            aria-valuemax={max.to_string()}
            aria-valuenow={size.to_string()}
            aria-valuetext={format!("{} %", *size)}
            {onkeydown}
            {onpointermove}
            onpointerdown={|event: PointerEvent| split::hold(&event)}
            ondblclick={resize.reform(|_| None)}
        />
    }
}
