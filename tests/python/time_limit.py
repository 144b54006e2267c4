"""A pytest plugin that fails a test that exceeds its time limit, with the stacks of all threads."""

import faulthandler
import os
import signal
import sys
import traceback

import pytest

VARIABLE = "OML_TEST_LIMIT_SECONDS"
LIMIT = float(os.environ.get(VARIABLE, "900"))
GRACE = min(60, LIMIT)
_STDERR = pytest.StashKey[int]()


def pytest_configure(config):
    # While a test runs, pytest redirects the original descriptor.
    config.stash[_STDERR] = os.dup(sys.__stderr__.fileno())


def _fail(_signal, _frame):
    stacks = "\n".join(
        f"Thread {thread}:\n{''.join(traceback.format_stack(frame))}" for thread, frame in sys._current_frames().items()
    )
    pytest.fail(f"The test exceeded its time limit of {LIMIT:g} s ({VARIABLE}).\n{stacks}", pytrace=False)


@pytest.hookimpl(hookwrapper=True)
def _limit(item):
    previous = signal.signal(signal.SIGALRM, _fail)
    signal.setitimer(signal.ITIMER_REAL, LIMIT)
    # Python cannot run the handler while the test is stuck in native code, so the process then exits.
    faulthandler.dump_traceback_later(LIMIT + GRACE, exit=True, file=item.config.stash[_STDERR])
    try:
        yield
    finally:
        faulthandler.cancel_dump_traceback_later()
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, previous)


pytest_runtest_setup = pytest_runtest_call = pytest_runtest_teardown = _limit
