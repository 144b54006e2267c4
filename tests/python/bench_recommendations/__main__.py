"""`scripts/bench recommendations`: the cost and the quality of recommenders."""

import argparse
import importlib
import json
import sys

from silos import ROOT

# Each is a module with `add_options(parser)` and `measure(options)`, which returns its rows and whether its goals are met.
PARTS = ["quality", "training", "serving", "storage"]


def main() -> int:
    parts = {name: importlib.import_module(f"{__package__}.{name}") for name in PARTS}
    parser = argparse.ArgumentParser(prog="scripts/bench recommendations", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    for part in parts.values():
        part.add_options(parser)
    options = parser.parse_args()

    results = {name: parts[name].measure(options) for name in options.only}

    path = ROOT / "artifacts/bench/recommendations.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps({part: rows for part, (rows, _) in results.items()}, indent=1))
    missed = [part for part, (_, is_met) in results.items() if not is_met]
    print(f"missed: {', '.join(missed)}" if missed else "all goals met")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
