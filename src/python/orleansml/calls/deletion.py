import pandas as pd

from .._bodies import given, json_body
from .._transport import Transport, api
from ..deletion import Deletion


class DeletionCalls:
    _transport: Transport

    def delete(
        self,
        kind: str,
        name: str,
        *,
        dry_run: bool = False,
        force: bool = False,
        purge: bool = False,
        confirm: str | None = None,
    ) -> Deletion:
        """Moves a resource to the trash, for example `delete("model", "churn@3")`. The kinds are the nouns of `oml`.

        A resource in use raises `ConflictError` unless `force` is set. `purge` deletes it permanently.
        With a dry run's `confirmation` as `confirm`, it raises `ConflictError` if it would delete anything else.
        """
        path = api("resources", kind, name)
        raw = self._transport.send("DELETE", path, dryRun=dry_run, force=force, purge=purge, confirm=confirm)
        return Deletion(raw, "deleted" if raw.get("purgeAt") else "purged")

    def list_trash(self) -> pd.DataFrame:
        """Lists the deleted resources that can be restored, newest first."""
        rows = [
            entry["resource"]
            | {
                "bytes": entry["bytes"],
                "deleted_by": entry["deletedBy"],
                "deleted_at": pd.Timestamp(entry["deletedAt"]),
                "purge_at": pd.Timestamp(entry["purgeAt"]),
            }
            for entry in self._transport.send("GET", api("trash"))
        ]
        return pd.DataFrame(rows, columns=["kind", "name", "bytes", "deleted_by", "deleted_at", "purge_at"])

    def restore(self, kind: str, name: str) -> Deletion:
        """Restores a resource from the trash, with everything that was deleted with it."""
        return Deletion(self._transport.send("POST", api("trash", kind, name, "restore")), "restored")

    def purge(self, kind: str, name: str, *, dry_run: bool = False, confirm: str | None = None) -> Deletion:
        """Permanently deletes a resource that is in the trash. `dry_run` and `confirm` are as in `delete`."""
        raw = self._transport.send("DELETE", api("trash", kind, name), dryRun=dry_run or None, confirm=confirm)
        return Deletion(raw, "purged")

    def set_retention(
        self, kind: str, name: str, *, keep_last: int | None = None, keep_days: float | None = None, purge: bool = False
    ) -> None:
        """Sets the retention policy of a "project", "model", "dataset" or "flow".

        Whatever meets either condition, is in use or is pinned is kept. With `purge`, the rest skips the trash.
        """
        policy = given(keepLast=keep_last, keepDays=keep_days, purge=purge)
        self._transport.send("PUT", api("retention", kind, name), json_body(policy))

    def remove_retention(self, kind: str, name: str) -> None:
        """Removes a retention policy, if there is one."""
        self._transport.send("DELETE", api("retention", kind, name))

    def list_retention(self) -> pd.DataFrame:
        """Lists the retention policies and pins."""
        rows = [
            setting["resource"] | (setting.get("policy") or {}) | {"pinned": not setting.get("policy")}
            for setting in self._transport.send("GET", api("retention"))
        ]
        table = pd.DataFrame(rows, columns=["kind", "name", "pinned", "keepLast", "keepDays", "purge"])
        return table.rename(columns={"keepLast": "keep_last", "keepDays": "keep_days"})

    def apply_retention(self, *, dry_run: bool = False, confirm: str | None = None) -> Deletion:
        """Applies the retention policies now, as the cluster does periodically. `confirm` is as in `delete`."""
        raw = self._transport.send("POST", api("retention", "apply"), dryRun=dry_run, confirm=confirm)
        return Deletion(raw, "deleted")

    def pin(self, kind: str, name: str) -> None:
        """Protects a resource from retention policies and from deletion without `force`."""
        self._transport.send("PUT", api("pins", kind, name))

    def unpin(self, kind: str, name: str) -> None:
        """Removes a pin, if there is one."""
        self._transport.send("DELETE", api("pins", kind, name))
