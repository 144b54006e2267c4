"""A wall clock that skips, for the phones and, through libfaketime, for the silo."""

import time
from pathlib import Path

from soak_lifecycle.api import require


class Clock:
    def __init__(self, file: Path) -> None:
        self._file = file
        self._offset = 0
        file.write_text("+0\n")

    def environment(self) -> dict[str, str]:
        """Returns the variables with which a process follows this clock. Its timers and timeouts keep the real time."""
        library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
        require(library, "libfaketime is not installed")
        return {
            "LD_PRELOAD": str(library),
            "FAKETIME_TIMESTAMP_FILE": str(self._file),
            "FAKETIME_CACHE_DURATION": "0",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
        }

    def now(self) -> float:
        return time.time() + self._offset

    def skip_to(self, moment: float) -> None:
        offset = self._offset + max(0, int(moment - self.now()))
        draft = self._file.with_suffix(".new")
        draft.write_text(f"+{offset}\n")
        draft.replace(self._file)

        # libfaketime reads the file once in each second, and no phone may be ahead of the silo.
        time.sleep(1.05 - time.time() % 1)
        self._offset = offset
