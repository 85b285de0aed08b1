//! Turns a table that etcdctl has printed sideways: its columns become rows.

/// Tables with longer lines don't fit into a laptop's terminal.
const WIDE_CHARS: usize = 80;

/// Whether output starts with a table.
pub(super) fn is_table(text: &str) -> bool {
    text.starts_with("+-") || text.starts_with('┌')
}

/// Whether output starts with a table that is worth turning.
pub(super) fn is_wide(text: &str) -> bool {
    is_table(text) && text.lines().next().is_some_and(|line| line.chars().count() > WIDE_CHARS)
}

/// The columns of a table, each with its heading first, and the text after the table.
pub(super) fn columns(text: &str) -> (Vec<Vec<String>>, &str) {
    let (mut columns, mut rest): (Vec<Vec<String>>, &str) = (Vec::new(), text);
    // A cell may contain the character that separates cells, so the border says where they end.
    let border = text.lines().next().unwrap_or_default().chars().enumerate();
    let edges: Vec<usize> =
        border.filter(|(_, sign)| !matches!(sign, '-' | '─')).map(|(place, _)| place).collect();
    columns.resize(edges.len().saturating_sub(1), Vec::new());
    while rest.starts_with(['+', '|', '┌', '├', '│', '└']) {
        let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
        rest = after;
        if !line.starts_with(['|', '│']) {
            continue;
        }
        let cell = |edges: &[usize]| {
            let (from, to) = (edges.first().map_or(0, |edge| edge + 1), edges.last().copied());
            let cell: String = line.chars().take(to.unwrap_or(0)).skip(from).collect();
            cell.trim().to_owned()
        };
        let cells: Vec<String> = edges.windows(2).map(cell).collect();
        // A long cell goes on in the next line, which has no first cell.
        let goes_on = cells.first().is_some_and(String::is_empty);
        for (column, cell) in columns.iter_mut().zip(cells) {
            match column.last_mut().filter(|_| goes_on) {
                Some(above) => *above = format!("{above} {cell}").trim().to_owned(),
                None => column.push(cell),
            }
        }
    }
    (columns, rest)
}

#[cfg(test)]
mod tests {
    use lab_core::session::{Opening, Session};

    use super::*;

    fn printed(lines: &str) -> String {
        let setup = format!("{lines}\netcdctl endpoint status --cluster -w table");
        let session = Session::new(Opening { nodes: 3, setup, ..Opening::default() }).unwrap();
        session.terminal().last().unwrap().stdout.clone()
    }

    #[test]
    fn turns_the_status_of_each_release() {
        for release in ["3.5.1", "3.6", "3.7"] {
            let text = printed(&format!("set etcd {release}\nuntil leader\nadvance 1s"));
            assert!(is_wide(&text), "{text}");
            let (columns, rest) = columns(&text);
            assert_eq!(rest, "");
            assert!(columns.iter().all(|column| column.len() == 4), "{columns:?}");
            let leads = columns.iter().find(|column| column[0] == "IS LEADER").unwrap();
            assert_eq!(leads.iter().filter(|cell| *cell == "true").count(), 1, "{leads:?}");
        }
    }

    #[test]
    fn joins_the_lines_of_a_long_cell_and_keeps_what_follows() {
        let text =
            "+---+-----+\n| A |  B  |\n+---+-----+\n| 1 | x|y |\n|   | z   |\n+---+-----+\nError\n";
        assert_eq!(
            columns(text),
            (vec![vec!["A".into(), "1".into()], vec!["B".into(), "x|y z".into()]], "Error\n")
        );
    }

    #[test]
    fn any_text_gives_columns_of_one_length() {
        let signs = ['+', '-', '|', '│', '┌', '─', ' ', '\n', 'é', '1'];
        for seed in 0..2_000 {
            let mut random = testkit::Random::new(seed);
            let text: String = (0..60).map(|_| random.pick(&signs)).collect();
            let (columns, rest) = columns(&text);
            assert!(columns.windows(2).all(|pair| pair[0].len() == pair[1].len()), "seed {seed}");
            assert!(text.ends_with(rest), "seed {seed}");
        }
    }
}
