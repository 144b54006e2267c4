"""Finds the examples that fit a model. An app's rows may date from any of its earlier versions."""

from collections.abc import Mapping, Sequence
from typing import Any

from .._transport import Json
from ._checkpoint import Checkpoint
from ._examples import ExampleEncoder, ExampleError, Examples
from ._interruption import Declined, Interruption

_ROWS_PER_CHECK = 32
_MAX_REPORTED_COLUMNS = 15
_MAX_FLAGS = 32


def find_decline(encoder: ExampleEncoder, examples: Examples, interruption: Interruption) -> Declined | None:
    """Returns why no example is usable. It stops at the first usable one, because a check-in may get no task."""
    if len(examples) == 0:
        return Declined("The device has no examples.", "no_examples")

    fault: ExampleError | None = None
    for index in range(len(examples)):
        if (error := _find_error(encoder, examples[index], index)) is None:
            return None
        if fault is None or (fault.is_absent and not error.is_absent):
            fault = error
        if (index + 1) % _ROWS_PER_CHECK == 0:
            interruption.check()

    reason = "missing_column" if fault and fault.is_absent else "invalid_examples"
    return Declined(f"None of the device's examples fits the model. {fault}", reason, fault.column if fault else None)


class UsableExamples(Sequence[Mapping[str, Any]]):
    """The examples without those that do not fit. The checkpoint records how far they have been checked."""

    def __init__(
        self, encoder: ExampleEncoder, examples: Examples, checkpoint: Checkpoint, interruption: Interruption
    ) -> None:
        count = len(examples)
        if checkpoint.progress.get("rows", {}).get("count") != count:
            absent = encoder.optional_columns
            checkpoint.progress["rows"] = {"count": count, "checked": 0, "skipped": [], "faults": {}, "absent": absent}
        self._rows: Json = checkpoint.progress["rows"]
        self._flags: dict[str, int] = self._rows.setdefault("flags", {})
        self._examples = examples

        for index in range(self._rows["checked"], count):
            self._check(encoder, index)
            if (index + 1) % _ROWS_PER_CHECK == 0:
                checkpoint.save_if_due()
                interruption.check()

        self._indices = sorted(set(range(count)) - set(self._rows["skipped"]))
        if not self._indices:
            raise Declined(f"The device has no examples that fit the model. {self._rows.get('error', '')}".strip())

    def __len__(self) -> int:
        return len(self._indices)

    def __getitem__(self, index: Any) -> Any:
        return self._examples[self._indices[index]]

    @property
    def skipped(self) -> int:
        return len(self._rows["skipped"])

    @property
    def warnings(self) -> list[str]:
        absent = [f"No example has the column {name!r}, so it counts as missing." for name in self._rows["absent"]]
        return [self._rows["error"], *absent] if self.skipped else absent

    def metadata(self, plan: Json) -> dict[str, str]:
        """Returns the counts for the job's operator. Neither noise nor masks would protect them."""
        is_private = plan.get("privacy") or plan.get("secure")
        counts = self._rows["faults"] | self._flags
        return {} if is_private else {key: str(count) for key, count in counts.items()}

    def _check(self, encoder: ExampleEncoder, index: int) -> None:
        example = self._examples[index]
        try:
            row = encoder.encode(example, index, with_targets=True)
        except ExampleError as error:
            faults = self._rows["faults"]
            key = f"skipped.{'missing' if error.is_missing else 'invalid'}.{error.column}"
            if error.column is None or (key not in faults and len(faults) >= _MAX_REPORTED_COLUMNS):
                key = "skipped.invalid"
            faults[key] = faults.get(key, 0) + 1
            self._rows["skipped"].append(index)
            self._rows.setdefault("error", str(error))
        else:
            self._rows["absent"] = [name for name in self._rows["absent"] if name not in example]
            for key in encoder.flags.find(row):
                if key in self._flags or len(self._flags) < _MAX_FLAGS:
                    self._flags[key] = self._flags.get(key, 0) + 1
        self._rows["checked"] = index + 1


def _find_error(encoder: ExampleEncoder, example: Any, index: int) -> ExampleError | None:
    try:
        encoder.encode(example, index, with_targets=True)
    except ExampleError as error:
        return error
    return None
