"""Patterns: kafka-coordinator refuses the regular expressions that RE2/J refuses, and matches the same names."""

import argparse
import itertools
import json
import random

from programs import CACHE, HERE, JAVA, cargo, check, ending, run

# ruff: noqa: SIM905
ATOMS = [*"aabbAk1-._ éΩ]}", *r". . \. \- \_ \d \D \w \W \s \S \n \x61 \x{e9} \141 \0 \Qa.\E \Q\E \é".split()]
# `\p{Ll}` is left out, because RE2/J knows only some of its capitals.
ATOMS += r"\pL \PL \pN \p{Lu} \p{^Lu} \P{^Greek} \p{Latin} \p{Any} \pC \p{Pd}".split()
LOOKS = r"^ $ \A \z \b \B (?i) (?s) (?m) (?-i) (?U) (?)".split()
IN_BRACKETS = [*"ab-.^[&~é", *r"a-z A-Z 0-9 && -- \] \w \W \d \S \pL \P{Lu} [:alpha:] [:^digit:] [:punct:] \n".split()]
REPEATS = "* + ? *? +? ?? {2} {0} {1,} {0,2} {1,3}?".split()
GROUPS = "( ( (?: (?i: (?s-i: (?P<n> (?<m>".split()
MISTAKES = [*"()[]{}*+?|\\-^", *r"\Q \E \1 \8 \C \Z \e \x \x{ \p \p{ \p{Nope} {,2} {01} {3,2} {1001} [: :]".split()]
MISTAKES += r"(? (?= (?x) (?-) (?i-) (?P<> (?P=n) [:nope:] \b \u0061 \p{Letter} \p{IsL}".split()


def pattern(r: random.Random, depth: int = 0) -> str:
    def item() -> str:
        kind = r.random()
        if kind < 0.1:
            return r.choice(LOOKS)
        if kind < 0.3:
            text = r.choice(["[", "[", "[^"]) + "".join(r.choices(IN_BRACKETS, k=r.randint(1, 3))) + "]"
        elif kind < 0.45 and depth < 3:
            text = r.choice(GROUPS) + pattern(r, depth + 1) + ")"
        else:
            text = r.choice(ATOMS)
        return text + (r.choice(REPEATS) if r.random() < 0.45 else "")

    return "|".join("".join(item() for _ in range(r.randint(1, 3))) for _ in range(r.choice([1, 1, 2, 3])))


def damaged(r: random.Random, text: str) -> str:
    at = r.randint(0, len(text))
    return text[:at] + r.choice(MISTAKES) + text[at + r.randint(0, 1) :]


def answers(command: list[str], names: list[str], patterns: list[str]) -> list[set[str] | None]:
    lines = "".join(json.dumps(value) + "\n" for value in [names, *patterns])
    found = map(json.loads, run(command, lines.encode()).splitlines())
    return [None if matched is None else set(matched) for matched in found]


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--seed", default=str(random.SystemRandom().randrange(10**9)))
    arguments.add_argument("--patterns", type=int, default=2000)
    arguments.add_argument("--program", help="instead of our `groups`")
    given = arguments.parse_args()
    print(f"patterns: seed {given.seed}", flush=True)

    r = random.Random(given.seed)
    patterns = [pattern(r) for _ in range(given.patterns)]
    patterns = [damaged(r, text) if r.random() < 0.4 else text for text in patterns]
    letters = "abAk1-._ \n{]éÉω"
    names = [*letters, *map("".join, itertools.product("abA1.\né", repeat=2))]
    names += ["".join(r.choices(letters, k=r.randint(2, 5))) for _ in range(40)]
    jars = ":".join(str(jar) for name in ("re2j", "jackson") for jar in CACHE.glob(f"lib/{name}-*.jar"))
    kafka = answers([*JAVA, "-cp", jars, str(HERE / "src/bin/groups/Patterns.java")], names, patterns)

    # We compile a smaller automaton if all names are ASCII.
    program, differences = given.program or cargo("groups"), 0
    for some in names, [name for name in names if name.isascii()]:
        for text, theirs, ours in zip(patterns, kafka, answers([program, "patterns"], some, patterns), strict=True):
            expected = theirs and theirs & set(some)
            if expected != ours:
                differences += 1
                print(f"{text!r}\n  RE2/J: {expected and expected - (ours or set())}")
                print(f"  ours:  {ours and ours - (expected or set())}")

    invalid, matching = kafka.count(None), sum(map(bool, kafka))
    print(f"{len(patterns)} patterns: {invalid} are invalid, and {matching} match a name")
    check(differences == 0, f"{differences} answers differ")
    check(min(invalid, matching) > len(patterns) / 10, "the patterns have too little variety")


if __name__ == "__main__":
    ending(main)
