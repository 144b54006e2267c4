"""Exits with 0 if every check passes, 1 if one fails or is inconclusive, and 2 if the test could not run."""

import argparse
import io
import json
import os
import signal
import sys
import tempfile
from pathlib import Path

from .history import Request, SetupError, Verdict, clock, now
from .links import Links
from .soak import Soak
from .switchovers import Switchovers

ROOT = Path(__file__).resolve().parents[3]
SHOWN_VIOLATIONS = 4


def describe(verdict: Verdict, limit: int | None = None) -> str:
    outcome = "VIOLATED" if verdict.violations else "INCONCLUSIVE" if verdict.inconclusive else "ok"
    lines = [f"{verdict.name}: {outcome} ({verdict.summary})", *verdict.inconclusive, *verdict.violations[:limit]]
    if limit and len(verdict.violations) > limit:
        lines.append(f"{len(verdict.violations) - limit} more in report.txt")
    return "\n  ".join(lines)


def save_history(path: Path, requests: list[Request]) -> None:
    with path.open("w") as file:
        for request in sorted(requests, key=lambda each: each.start):
            file.write(json.dumps({"at": clock(request.start)} | vars(request), default=repr) + "\n")


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/soak", description=__doc__)
    parser.add_argument("test", choices=["partitions", "links", "patroni"])
    parser.add_argument("--seed", type=int, required=True)
    parser.add_argument("--minutes", type=int, default=3)
    parser.add_argument("--checkout", type=Path, default=ROOT)
    parser.add_argument("silo_arguments", nargs="*")
    options = parser.parse_args()
    if os.geteuid() != 0 and options.test != "patroni":
        parser.error("only root can create network namespaces")
    if options.minutes < 2:
        parser.error("--minutes: expected at least 2")

    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    (ROOT / "artifacts/soak").mkdir(parents=True, exist_ok=True)
    folder = Path(tempfile.mkdtemp(prefix=f"{options.test}-{options.seed}-", dir=ROOT / "artifacts/soak"))
    print(f"{clock(now())} UTC: seed {options.seed}; logs and history in {folder}")

    setup = options.checkout.resolve(), folder, options.silo_arguments
    soak: Soak | Links | Switchovers
    if options.test == "partitions":
        soak = Soak(options.seed, options.minutes, *setup)
    else:
        soak = Links(*setup) if options.test == "links" else Switchovers(*setup)
    try:
        verdicts = soak.run()
    finally:
        save_history(folder / "history.jsonl", soak.api.requests)

    (folder / "report.txt").write_text("".join(f"{describe(verdict)}\n" for verdict in verdicts))
    print(*(describe(verdict, SHOWN_VIOLATIONS) for verdict in verdicts), sep="\n")
    failed = [verdict.name for verdict in verdicts if not verdict.passed]
    outcome = f"FAILED: {', '.join(failed)}" if failed else "passed"
    print(f"{clock(now())} seed {options.seed} {outcome} (load average {os.getloadavg()[1]:.0f})")
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except SetupError as error:
        print(f"soak: {error}", file=sys.stderr)
        sys.exit(2)
