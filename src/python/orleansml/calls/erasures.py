from collections.abc import Iterable, Sequence
from numbers import Integral
from typing import Literal

from .._bodies import given, json_body, listed
from .._transport import Json, Transport, api, new_id
from ..erasure import ErasureReceipt
from ..errors import InvalidInputError
from ..task import Task


class ErasureCalls:
    _transport: Transport

    def erase(
        self,
        column: str | Sequence[str],
        values: str | int | Iterable[str | int],
        *,
        project: str | None = None,
        match: Literal["auto", "columns", "everywhere"] = "auto",
        dry_run: bool = False,
        retrain: bool = False,
        delete_models: bool = False,
        erasure_id: str | None = None,
        retired_silos: Sequence[str] = (),
        unrelated: Sequence[str] = (),
    ) -> ErasureReceipt:
        """Permanently erases the rows with some identifiers, as `oml erasure create` does, and waits for the receipt.

        Check the receipt's `complete`: affected models stay unless you pass `retrain` and `delete_models`.
        A stopped silo keeps it incomplete until the silo returns, unless it is in `retired_silos`.
        So does a match outside the named columns, unless its resource is in `unrelated` or `match` is "everywhere".
        """
        identifiers = [values] if isinstance(values, str | bytes) or not isinstance(values, Iterable) else list(values)
        for value in identifiers:
            # The text of 42.0 or None would match nothing, or something else.
            if not isinstance(value, str | Integral):
                raise InvalidInputError(f"values: expected strings or integers, got {type(value).__name__}.")

        texts = [str(value) for value in identifiers]
        subject = given(id=erasure_id, columns=listed(column), values=texts, project=project, match=match)
        options = given(dryRun=dry_run, retrain=retrain, deleteModels=delete_models)
        return self._erase(retired_silos, unrelated, **subject, **options)

    def apply_erasure(
        self,
        record: Json,
        *,
        match: Literal["auto", "everywhere"] = "auto",
        dry_run: bool = False,
        retrain: bool = False,
        delete_models: bool = False,
        retired_silos: Sequence[str] = (),
        unrelated: Sequence[str] = (),
    ) -> ErasureReceipt:
        """Applies a record from `list_erasures` again, for example to a restored backup, and returns its updated receipt."""
        options = given(match=match, dryRun=dry_run, retrain=retrain, deleteModels=delete_models)
        return self._erase(retired_silos, unrelated, record=record, **options)

    def list_erasures(self) -> list[Json]:
        """Returns the keyed hashes of all erasures, in the format of `oml erasure export`."""
        return list(self._transport.get(api("erasures")))

    def get_erasure(self, erasure_id: str) -> ErasureReceipt:
        return ErasureReceipt(self._transport.get(api("erasures", erasure_id)))

    def revoke_erasure(self, erasure_id: str) -> None:
        """Deletes an erasure's hashes and receipts, so that its values can be imported again."""
        self._transport.send("DELETE", api("erasures", erasure_id))

    def _erase(self, retired_silos: Sequence[str], unrelated: Sequence[str], **request: object) -> ErasureReceipt:
        if retired_silos:
            request["retiredSilos"] = listed(retired_silos)
        if unrelated:
            request["unrelated"] = listed(unrelated)
        receipt = self._transport.send("POST", api("erasures"), json_body({"id": f"erasure-{new_id()}", **request}))
        Task(self._transport, self._transport.get(api("work", receipt["id"]))).wait()
        return self.get_erasure(receipt["id"])
