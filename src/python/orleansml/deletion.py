"""The outcome of a deletion."""

from ._display import Displayed
from ._transport import Json


class Deletion(Displayed):
    """What was deleted, restored or purged; after a dry run, what would be deleted."""

    def __init__(self, raw: Json, verb: str) -> None:
        self.raw = raw
        """The result as the HTTP API returned it."""
        self._verb = "would delete" if raw["isDryRun"] else verb

    @property
    def resources(self) -> list[tuple[str, str]]:
        """The kinds and names of the first 1,000 resources."""
        return [(each["kind"], each["name"]) for each in self.raw["resources"]]

    @property
    def purged(self) -> list[tuple[str, str]]:
        """Those of `resources` that are deleted permanently, instead of being moved to the trash."""
        return [(each["kind"], each["name"]) for each in self.raw.get("purged", [])]

    @property
    def confirmation(self) -> str | None:
        """After a dry run, the value for `confirm` with which the deletion deletes nothing else."""
        return self.raw.get("confirmation")

    @property
    def dependents(self) -> list[str]:
        """What depends on the resources, starting with what blocks their deletion."""
        return [each["description"] for each in self.raw["dependents"]]

    @property
    def is_blocked(self) -> bool:
        """Whether the dry run found that the deletion would be rejected."""
        return bool(self.raw["isBlocked"])

    @property
    def bytes(self) -> int:
        """The storage that purging frees."""
        return int(self.raw["bytes"])

    @property
    def notes(self) -> list[str]:
        """Side effects and problems."""
        return list(self.raw["notes"])

    def _title(self) -> str:
        return f"{self._verb}: {self.raw['count']:,} ({self.bytes:,} bytes)"

    def _remarks(self) -> list[str]:
        purged = set(self.purged)
        listed = [" ".join(each) + (" (permanently)" if each in purged else "") for each in self.resources]
        return listed + [f"dependent: {each}" for each in self.dependents] + self.notes
