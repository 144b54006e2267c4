"""Waits for work that a silo does in the background."""

import time

LIMIT_SECONDS = 120


def eventually(find):
    deadline = time.monotonic() + LIMIT_SECONDS
    while not (found := find()):
        assert time.monotonic() < deadline
        time.sleep(0.2)
    return found
