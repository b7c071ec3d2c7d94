//! Reads a `.properties` file as Java does.

const WHITESPACE: [char; 3] = [' ', '\t', '\x0c'];

/// A key-value pair, and the number of the line on which it starts.
pub(super) type Property = ((String, String), usize);

/// Returns the properties in file order. An error includes the line number.
pub(super) fn read(text: &str) -> Result<Vec<Property>, String> {
    let mut lines = (1_usize..).zip(text.lines().map(|line| line.trim_start_matches(WHITESPACE)));
    let mut pairs = Vec::new();

    while let Some((number, mut line)) = lines.next() {
        if line.trim().is_empty() || line.starts_with(['#', '!']) {
            continue;
        }

        // A line that ends in an odd number of backslashes continues on the next line.
        let mut whole = line.to_owned();
        while (line.len() - line.trim_end_matches('\\').len()) % 2 == 1 {
            whole.pop();
            line = lines.next().map_or("", |(_, line)| line);
            whole.push_str(line);
        }
        pairs.push((pair(&whole).map_err(|why| format!("line {number}: {why}"))?, number));
    }
    Ok(pairs)
}

/// Splits a line at the first unescaped `=`, `:` or whitespace.
fn pair(line: &str) -> Result<(String, String), String> {
    let mut is_escaped = false;
    let end = line.find(|char| {
        let ends = !is_escaped && (matches!(char, '=' | ':') || WHITESPACE.contains(&char));
        is_escaped = !is_escaped && char == '\\';
        ends
    });

    let (name, rest) = line.split_at(end.unwrap_or(line.len()));
    let rest = rest.trim_start_matches(WHITESPACE);
    let value = rest.trim_prefix(['=', ':']);
    Ok((unescape(name)?.trim().into(), unescape(value)?.trim().into()))
}

/// Decodes escape sequences and line continuations. A newline without a backslash is kept.
pub(super) fn unescape(text: &str) -> Result<String, String> {
    const MALFORMED: &str = "\\u must be followed by four hexadecimal digits";
    const HALF_A_PAIR: &str = "a \\u escape is half of a surrogate pair; add the other half";
    let text = text.replace("\r\n", "\n");
    let mut chars = text.chars();
    let mut units = Vec::new();
    while let Some(char) = chars.next() {
        let char = match (char == '\\').then(|| chars.next().unwrap_or('\n')) {
            Some('\n' | '\r') => {
                chars = chars.as_str().trim_start_matches(WHITESPACE).chars();
                continue;
            }
            Some('u') => {
                let (digits, rest) = chars.as_str().split_at_checked(4).ok_or(MALFORMED)?;
                units.push(u16::from_str_radix(digits, 16).map_err(|_| MALFORMED)?);
                chars = rest.chars();
                continue;
            }
            Some('t') => '\t',
            Some('n') => '\n',
            Some('r') => '\r',
            Some('f') => '\x0c',
            other => other.unwrap_or(char),
        };
        units.extend_from_slice(char.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16(&units).map_err(|_| HALF_A_PAIR.into())
}

#[cfg(test)]
mod tests {
    use super::unescape;

    #[test]
    fn unescape_joins_continued_lines_and_keeps_bare_newlines() {
        let text = "a \\\n  b\\\r\n\tc\nd=\\\"\\u00e9\\\" \\\\\ne\\";
        assert_eq!(unescape(text).as_deref(), Ok("a bc\nd=\"é\" \\\ne"));
        assert!(unescape("\\user_a").is_err());
        assert_eq!(unescape("\\ud83d\\ude00").as_deref(), Ok("😀"));
        assert!(unescape("\\ud83d").is_err());
    }
}
