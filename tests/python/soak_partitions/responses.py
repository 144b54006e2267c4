"""Checks that a request that cannot be served gets 503 with Retry-After, promptly."""

import re
from collections import defaultdict

from .faults import Disturbance
from .history import Request, Verdict

# The promise is 10 s. The rest allows for a busy machine.
MAX_SECONDS = 15
MIN_REQUESTS = 100
# The rejections that the workloads provoke.
_EXPECTED = re.compile(
    "expected alias|has not been proposed|has already (approved|declined)|The privacy budget of|round_closed"
    "|plan_outdated|rate_limited"
)


def check_responses(requests: list[Request], disturbances: list[Disturbance]) -> Verdict:
    problems = defaultdict(list)
    for request in requests:
        if problem := _problem(request):
            problems[problem].append(request)
        # Submitting a private run calibrates its noise, which takes seconds of CPU time with or without a fault.
        is_timed = (request.method, request.path) != ("POST", "runs")
        if is_timed and _running_seconds(request, disturbances) > MAX_SECONDS:
            problems[f"took more than {MAX_SECONDS} s"].append(request)

    verdict = Verdict("responses")
    for problem, found in problems.items():
        # Show different routes, because they tend to have different causes.
        routes = {(request.method, re.sub(r"/.*/|\?.*|-?\d+", " ", request.path)): request for request in found[::-1]}
        verdict.violate(f"{len(found)} requests {problem}", *sorted(routes.values(), key=lambda each: each.start)[:6])
    verdict.require(len(requests), MIN_REQUESTS, "requests")
    verdict.require(sum(request.status == 503 for request in requests), 0, "with 503")
    verdict.require(sum(abs(request.skew_seconds) > 2 for request in requests), 1, "from a skewed clock")
    return verdict


def _problem(request: Request) -> str | None:
    if request.status == 503:
        return None if request.retry_after else "got 503 without Retry-After"
    # The workloads use revoked keys, and look for runs whose submission may have failed.
    if (request.status, request.path) == (401, "/v2") or (request.status == 404 and request.path.startswith("runs/")):
        return None
    if request.status >= 500 or (request.status >= 400 and not _EXPECTED.search(request.error)):
        return f"got {request.status}"
    return None


def _running_seconds(request: Request, disturbances: list[Disturbance]) -> float:
    """Returns how long the request took after the last pause of its silo."""
    pauses = [each for each in disturbances if each.kind == "pause" and request.silo in each.silos]
    return request.end - max([request.start, *(each.end for each in pauses if each.start < request.end)])
