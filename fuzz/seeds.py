#!/usr/bin/env python3
"""Writes long and deeply nested inputs into the corpus of each fuzz target.

libFuzzer makes no input longer than 4 KiB or its longest seed, and rarely nests by chance. Without
these seeds it cannot find a parser that recurses too deeply, or that is slow on long input.
"""

from collections.abc import Iterator
from pathlib import Path

FUZZ = Path(__file__).resolve().parent

# One depth is within every limit, so that the code behind the limits runs. The others are beyond them.
DEPTHS = [20, 1_000, 10_000]

# Each way to nest, as the texts before and after one level.
NESTINGS = [("[", "]"), ("(", ")"), ("{a,", "}"), ('{"a":', "}"), ("{a.a.a.a=", "}"), ("a.", ""), ("1+", "")]

MEASURE = '{"host":"web","timestamp_ms":1790000000000,"newer":%s,"lists":%s,"earlier":%s}'

# For each target, texts with `%s` where a nested value reaches a parser.
PLACES = {
    "rules": [
        "container:%s:memory\n1",
        "[[group]]\nhosts = '%s'",
        "[default.services]\nignore = ['%s']",
        "[check.'%s']",
        "default.depends_on = %s",
    ],
    "filter": ["host=%s", "%s=1"],
    "hosts_file": ["host.a.labels = %s"],
    "status_page": ["logo = %s"],
    "checks_file": [
        "[check.a]\nurl = 'http://a.test'\nmatches = '%s'",
        "[check.a]\nurl = 'http://a.test'\njson = %s",
    ],
    "import": [
        "[BODY].%s == 1",
        "[BODY] == pat(%s)",
        "endpoints: %s",
        "modules: {a: {prober: http, http: {fail_if_body_matches_regexp: ['%s']}}}",
    ],
    "scrape": ["http://a.test#%s\na 1", "http://a.test\na%s 1"],
    "sign_in": ['{"keys":%s}\n%s'],
    "engine_response": ['{"State":%s}'],
    "disk_health": ['{"pools":%s}'],
    **{target: [MEASURE] for target in ["measure", "analysis", "alert", "earlier", "lists"]},
}


def nested_values() -> Iterator[str]:
    for depth in DEPTHS:
        for before, after in NESTINGS:
            yield before * depth + "1" + after * depth
    yield "a" * 200_000


def main() -> None:
    for target in sorted(file.stem for file in (FUZZ / "fuzz_targets").glob("*.rs")):
        corpus = FUZZ / "corpus" / target
        corpus.mkdir(parents=True, exist_ok=True)
        places = ["%s", *PLACES.get(target, [])]
        seeds = [place.replace("%s", value) for place in places for value in nested_values()]
        for number, seed in enumerate(seeds):
            (corpus / f"seed-{number}").write_text(seed)


if __name__ == "__main__":
    main()
