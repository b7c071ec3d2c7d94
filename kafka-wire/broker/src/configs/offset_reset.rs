//! The values of `share.auto.offset.reset`.

#[derive(Debug, Clone, Copy)]
pub(crate) enum OffsetReset {
    Earliest,
    Latest,
    /// Start at the first record that is at most this many milliseconds old.
    Age(i64),
}

impl OffsetReset {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text {
            "earliest" => Some(Self::Earliest),
            "latest" => Some(Self::Latest),
            _ => milliseconds(&text.strip_prefix("by_duration:")?.to_ascii_uppercase())
                .map(Self::Age),
        }
    }
}

/// Parses the ISO 8601 duration subset that Java supports: `PnDTnHnMn.nS`.
fn milliseconds(text: &str) -> Option<i64> {
    let text = text.strip_prefix('P').filter(|rest| !rest.is_empty() && !rest.ends_with('T'))?;
    let (days, mut time) = text.split_once('T').unwrap_or((text, ""));
    let parse_unsigned = |number: &str| number.parse::<i64>().ok().filter(|number| *number >= 0);

    let mut sum = match days {
        "" => 0,
        _ => parse_unsigned(days.strip_suffix('D')?)?.checked_mul(86_400_000)?,
    };
    for (unit, size) in [('H', 3_600_000), ('M', 60_000)] {
        if let Some((number, rest)) = time.split_once(unit) {
            sum = sum.checked_add(parse_unsigned(number)?.checked_mul(size)?)?;
            time = rest;
        }
    }
    if time.is_empty() {
        return Some(sum);
    }

    let seconds = time.strip_suffix('S')?;
    let (seconds, fraction) = seconds.split_once(['.', ',']).unwrap_or((seconds, ""));
    let thousandths = parse_unsigned(&format!("{fraction:0<3.3}"))?;
    sum.checked_add(parse_unsigned(seconds)?.checked_mul(1000)?)?.checked_add(thousandths)
}
