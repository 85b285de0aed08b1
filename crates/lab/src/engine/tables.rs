//! Redraws etcdctl's tables after their cells have changed width.

/// Resizes the columns of every `-w table` table in the text. Headings are centred and cells are
/// right-aligned, as in etcdctl.
pub(super) fn redraw(text: &str) -> String {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let same_kind = |one: &&str, next: &&str| is_table(one) == is_table(next);
    let pieces = lines.chunk_by(same_kind);
    pieces.map(|lines| table(lines).unwrap_or_else(|| lines.concat())).collect()
}

fn is_table(line: &str) -> bool {
    is_rule(line) || ["| ", "│ "].iter().any(|side| line.starts_with(side))
}

fn is_rule(line: &str) -> bool {
    ["+-", "┌─", "├─", "└─"].iter().any(|start| line.starts_with(start))
}

/// Draws a horizontal rule in the same style as `old`.
fn rule(old: &str, widths: &[usize]) -> String {
    let ends = old.trim_end().chars();
    let (left, right) = (ends.clone().next().unwrap_or('+'), ends.last().unwrap_or('+'));
    let (cross, bar) = match left {
        '┌' => ("┬", "─"),
        '├' => ("┼", "─"),
        '└' => ("┴", "─"),
        _ => ("+", "-"),
    };
    let bars: Vec<String> = widths.iter().map(|width| bar.repeat(width + 2)).collect();
    format!("{left}{}{right}\n", bars.join(cross))
}

/// Redraws one table. `None` if the lines aren't a valid table.
fn table(lines: &[&str]) -> Option<String> {
    let rows: Vec<Option<Vec<&str>>> = lines.iter().map(|line| cells(line)).collect();
    let columns = rows.iter().flatten().next()?.len();
    if !is_table(lines.first()?) || rows.iter().flatten().any(|row| row.len() != columns) {
        return None;
    }
    let width = |column: usize| {
        let cells = rows.iter().flatten().filter_map(|row| row.get(column));
        cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..columns).map(width).collect();
    let mut drawn = String::new();
    let mut is_heading = true;
    let side = if lines.first()?.starts_with('┌') { "│" } else { "|" };
    for (line, row) in lines.iter().zip(&rows) {
        match row {
            None => drawn += &rule(line, &widths),
            Some(row) => {
                for (cell, width) in row.iter().zip(&widths) {
                    drawn += &match is_heading {
                        true => format!("{side} {} ", centre(cell, *width)),
                        false => format!("{side} {cell:>width$} "),
                    };
                }
                drawn += side;
                drawn += "\n";
                is_heading = false;
            }
        }
    }
    Some(drawn)
}

/// The cells of a row; `None` for a rule between rows.
fn cells(line: &str) -> Option<Vec<&str>> {
    let side = ['|', '│'];
    let inside = line.trim_end().strip_prefix(side)?.strip_suffix(side)?;
    Some(inside.split(side).map(str::trim).collect())
}

/// Centres a cell. Any odd space goes on the right.
fn centre(cell: &str, width: usize) -> String {
    let gap = width.saturating_sub(cell.chars().count());
    format!("{}{cell}{}", " ".repeat(gap / 2), " ".repeat(gap - gap / 2))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Proves: after an endpoint is shortened, the table looks as etcdctl 3.5.1 would have drawn
    /// it.
    #[test]
    fn columns_become_narrower() {
        let wide = "\
before\n\
+-----------------+--------+------------+-------+\n\
|    ENDPOINT     | HEALTH |    TOOK    | ERROR |\n\
+-----------------+--------+------------+-------+\n\
| n1:2379 |   true | 3.013304ms |       |\n\
+-----------------+--------+------------+-------+\n";
        let narrow = "\
before\n\
+----------+--------+------------+-------+\n\
| ENDPOINT | HEALTH |    TOOK    | ERROR |\n\
+----------+--------+------------+-------+\n\
|  n1:2379 |   true | 3.013304ms |       |\n\
+----------+--------+------------+-------+\n";
        assert_eq!(redraw(wide), narrow);
        assert_eq!(redraw(narrow), narrow);
        // etcdctl 3.7 uses box-drawing characters.
        let boxed = |table: &str| {
            let lines: Vec<&str> = table.lines().collect();
            let ends = ["", "┌┬┐", "", "├┼┤", "", "└┴┘"];
            let line = |(line, ends): (&&str, &&str)| match ends.chars().collect::<Vec<_>>()[..] {
                [left, cross, right] => {
                    let inside = line.trim_matches('+').replace('+', &cross.to_string());
                    format!("{left}{}{right}\n", inside.replace('-', "─"))
                }
                _ => line.replace('|', "│") + "\n",
            };
            lines.iter().zip(&ends).map(line).collect::<String>()
        };
        assert_eq!(redraw(&boxed(wide)), boxed(narrow));
    }

    /// Proves: text that isn't a table is unchanged.
    #[test]
    fn leaves_other_text_unchanged() {
        for text in ["", "a | b\n", "a|b", "| a |\n| b | c |\n", "+-\n", "|\n"] {
            assert_eq!(redraw(text), text);
        }
    }
}
