//! Matches names with a lazy DFA, under a step budget.
//!
//! Work is counted in steps, and step counts are deterministic. Following a cached transition costs
//! one step per input byte. Only building new DFA states can be expensive, so the budget applies
//! only to that work.

use kafka_wire::{ErrorCode, KafkaString};
use regex_automata::hybrid::LazyStateID;
use regex_automata::hybrid::dfa::{Cache, DFA};
use regex_automata::nfa::thompson::{self, WhichCaptures};
use regex_automata::util::start;
use regex_automata::{Anchored, MatchKind};

use super::syntax::parse;

/// The maximum size of a compiled pattern.
const MAX_NFA_BYTES: usize = 2 << 20;
/// The maximum size of a pattern's DFA state cache.
const MAX_DFA_BYTES: usize = 8 << 20;
/// The maximum work spent on building the automaton's states for one pattern, in steps. A step
/// takes a few nanoseconds.
const MAX_BUILD_STEPS: usize = 4 << 20;
/// The minimum number of steps charged for building a DFA state.
const STATE_STEPS: usize = 32;

/// Returns the names that match the pattern `text`, and adds the number of steps used to `work`.
///
/// Fails with `INVALID_REGULAR_EXPRESSION` if the pattern is malformed, or too costly for the names.
pub fn select<'a>(
    text: &str,
    names: impl Iterator<Item = &'a KafkaString> + Clone,
    work: &mut usize,
) -> Result<Vec<KafkaString>, ErrorCode> {
    let invalid = ErrorCode::INVALID_REGULAR_EXPRESSION;
    // Charge the full budget up front, and refund the unused part on success.
    *work += MAX_BUILD_STEPS;
    let mut matcher =
        Matcher::new(text, names.clone().all(|name| name.is_ascii())).ok_or(invalid)?;

    let mut selected = Vec::new();
    for name in names {
        *work += name.len();
        if matcher.matches(name).ok_or(invalid)? {
            selected.push(name.clone());
        }
    }

    *work -= matcher.steps_left;
    Ok(selected)
}

struct Matcher {
    dfa: DFA,
    cache: Cache,
    /// The size of the largest DFA state built so far. It is an upper bound on the work needed to
    /// compute one transition.
    widest: usize,
    steps_left: usize,
}

impl Matcher {
    /// Compiles a pattern. Setting `ascii` omits non-ASCII characters, which makes the automaton
    /// much smaller.
    fn new(text: &str, ascii: bool) -> Option<Self> {
        let (hir, steps) = parse(text, ascii)?;
        let config = thompson::Config::new()
            .which_captures(WhichCaptures::None)
            .nfa_size_limit(Some(MAX_NFA_BYTES));
        let nfa = thompson::Compiler::new().configure(config).build_from_hir(&hir).ok()?;
        let steps_left = MAX_BUILD_STEPS.checked_sub(steps + nfa.memory_usage())?;

        let config = DFA::config()
            .match_kind(MatchKind::All)
            .cache_capacity(MAX_DFA_BYTES)
            .minimum_cache_clear_count(Some(0));
        let dfa = DFA::builder().configure(config).build_from_nfa(nfa).ok()?;
        Some(Self { cache: dfa.create_cache(), dfa, widest: STATE_STEPS, steps_left })
    }

    /// Returns whether `name` matches, or `None` if the step or memory budget is exhausted.
    fn matches(&mut self, name: &str) -> Option<bool> {
        let anchored = start::Config::new().anchored(Anchored::Yes);
        let mut state = self.dfa.start_state(&mut self.cache, &anchored).ok()?;
        for byte in name.bytes() {
            if state.is_dead() {
                return Some(false);
            }
            state = self.next(state, byte)?;
        }
        // This transition is also cached, so it is computed once per state.
        Some(self.dfa.next_eoi_state(&mut self.cache, state).ok()?.is_match())
    }

    fn next(&mut self, state: LazyStateID, byte: u8) -> Option<LazyStateID> {
        let cached =
            (!state.is_tagged()).then(|| self.dfa.next_state_untagged(&self.cache, state, byte));
        if let Some(next) = cached.filter(|next| !next.is_unknown()) {
            return Some(next);
        }

        let before = self.cache.memory_usage();
        let next = self.dfa.next_state(&mut self.cache, state, byte).ok()?;
        // Exclude the state's row in the transition table, which is cheap to build.
        let row = size_of::<LazyStateID>() << self.dfa.byte_classes().stride2();
        self.widest = self.widest.max(self.cache.memory_usage().saturating_sub(before + row));
        self.steps_left = self.steps_left.checked_sub(self.widest)?;
        Some(next)
    }
}
