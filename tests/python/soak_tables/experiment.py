"""Trains on one drawn table before and after a change, and checks the three properties."""

from functools import cached_property

import numpy as np
import pandas as pd
from silos import Silo

from . import peers, shapes
from .product import PADDING, Product, Served
from .schedule import Case
from .tolerances import MARGIN, loss_limit, score_range
from .truth import ID, TARGET, TEXT, Truth

FRESH_ROWS = 5_000
# A small table varies more between splits, and is cheaper to fit repeatedly.
PEER_ROWS = 100_000
MIN_PEER_SPLITS = 3
MAX_PEER_SPLITS = 20
MANY_IDS = 10_000
PADDING_BYTES = 72 << 20
MAX_ROWS_BEFORE_APPEND = 20_000


class Experiment:
    def __init__(self, case: Case) -> None:
        self.failures: list[str] = []
        self.remarks: list[str] = []
        self._case = case
        self._rng = rng = np.random.default_rng([case.seed, case.number, 1])
        outputs = {"regression": 1, "binary": 2, "multiclass": shapes.between(rng, 3, 6)}[case.task]
        self._layout = layout = shapes.BY_NAME[case.shape](rng, outputs)
        truth = Truth(rng, layout.columns, outputs, skewed=layout.skewed)
        self._schema = truth.schema
        self._fresh = truth.draw(rng, FRESH_ROWS)
        records = truth.draw(rng, layout.records).rows
        self.rows = records.loc[records.index.repeat(layout.copies)].reset_index(drop=True)

    def run(self, silo: Silo) -> str:
        """Fills `failures`, and returns a summary of the losses."""
        before, after = self._serve(silo)
        self.remarks = list(dict.fromkeys(before.remarks + after.remarks))
        losses_before = self._fresh.expected_losses(before.predictions)
        losses_after = self._fresh.expected_losses(after.predictions)

        self._check_peer("after", losses_after)
        if self._case.change != "more_rows":
            self._check_peer("before", losses_before)
        self._check_change(losses_before, losses_after)
        self._check_score("before", before)
        self._check_score("after", after)

        return self._summarize(losses_before.mean(), losses_after.mean())

    def _summarize(self, before: float, after: float) -> str:
        kind, peer = self._first_peer
        summary = f"{before / peer.mean():.3f}, then {after / peer.mean():.3f} times the peer's loss"
        if kind == "trees":
            summary += f", {after / self._fit_peer('stopped_trees', 0).mean():.3f} if it stops early"
        return summary

    def _serve(self, silo: Silo) -> tuple[Served, Served]:
        model = self._case.model
        fresh = self._fresh.rows
        if self._case.change == "more_rows":
            rows = self._pad(self.rows) if self._layout.padded else self.rows
            first = min(int(len(rows) * self._rng.uniform(0.5, 0.95)), MAX_ROWS_BEFORE_APPEND)
            product = Product(silo, self._schema, self._sort(rows[:first]))
            before = product.serve(model, fresh)
            product.append(self._sort(rows[first:]))
            return before, product.serve(model, fresh)

        rows = self._sort(self.rows)
        changed = self._reorder(rows) if self._case.change == "row_order" else self._add_unused_column(rows)
        before = Product(silo, self._schema, rows).serve(model, fresh)
        return before, Product(silo, self._schema, changed).serve(model, fresh)

    def _sort(self, rows: pd.DataFrame) -> pd.DataFrame:
        return rows.sort_values(self._layout.sort_by, kind="stable") if self._layout.sort_by else rows

    def _reorder(self, rows: pd.DataFrame) -> pd.DataFrame:
        shuffled = rows.sample(frac=1, random_state=self._rng)
        return shuffled if self._layout.sort_by else shuffled.sort_values(TARGET, kind="stable")

    def _add_unused_column(self, rows: pd.DataFrame) -> pd.DataFrame:
        if self._layout.padded:
            return self._pad(rows)

        serials = np.arange(len(rows))
        unused = {"id": serials, "reference": [f"R{serial:x}" for serial in serials], "source": "web"}
        name = str(self._rng.choice(list(unused)))
        return rows.assign(**{name: unused[name]})

    def _pad(self, rows: pd.DataFrame) -> pd.DataFrame:
        width = PADDING_BYTES // np.float32().nbytes // len(rows)
        return rows.assign(**{PADDING: list(self._rng.standard_normal((len(rows), width), np.float32))})

    def _fit_peer(self, kind: str, split: int) -> np.ndarray:
        return self._fresh.expected_losses(peers.predict(kind, self._schema, self.rows, self._fresh.rows, split))

    @cached_property
    def _first_peer(self) -> tuple[str, np.ndarray]:
        # LightGBM ignores categories of under ten rows, so by default it is no better than a model without the IDs.
        trees = "encoded_trees" if ID in self.rows and self.rows[ID].nunique() > MANY_IDS else "trees"
        kinds = {
            "default": ["linear"],
            "linear": ["linear"],
            "trees": [trees],
            "auto": ["linear" if TEXT in self.rows else trees],
            "search": ["linear", trees],
        }[self._case.model]
        return min(((kind, self._fit_peer(kind, 0)) for kind in kinds), key=lambda peer: peer[1].mean())

    @cached_property
    def _all_peers(self) -> np.ndarray:
        """The losses by split and fresh row. They are costly, and only a loss beyond the margin needs them."""
        kind, first = self._first_peer
        splits = np.clip(PEER_ROWS // len(self.rows), MIN_PEER_SPLITS, MAX_PEER_SPLITS)
        return np.array([first, *(self._fit_peer(kind, split) for split in range(1, splits))])

    def _split_variance(self) -> float:
        return self._all_peers.mean(axis=1).var(ddof=1)

    def _check_peer(self, when: str, losses: np.ndarray) -> None:
        kind, first = self._first_peer
        if losses.mean() <= (1 + MARGIN) * first.mean():
            return
        variance = (1 + 1 / len(self._all_peers)) * self._split_variance()
        self._check_loss(f"peer ({kind}), {when} the change", losses, self._all_peers.mean(axis=0), variance)

    def _check_change(self, before: np.ndarray, after: np.ndarray) -> None:
        if after.mean() > (1 + MARGIN) * before.mean():
            self._check_loss(self._case.change, after, before, 2 * self._split_variance())

    def _check_loss(self, name: str, losses: np.ndarray, reference: np.ndarray, split_variance: float) -> None:
        limit = loss_limit(losses, reference, split_variance)
        # The negation also rejects NaN.
        if not losses.mean() <= limit:
            self.failures.append(
                f"{name}: expected a loss near {reference.mean():.4g}, at most {limit:.4g}, got {losses.mean():.4g}"
            )

    def _check_score(self, when: str, served: Served) -> None:
        name = f"reported score, {when} the change"
        if not served.test_rows:
            self.failures.append(f"{name}: expected test rows, got none")
            return

        losses = self._fresh.possible_losses(served.predictions)
        low, high = score_range(losses, self._fresh.probabilities, served.test_rows / self._layout.copies)
        if not low <= served.test_loss <= high:
            self.failures.append(
                f"{name}: expected {low:.4g} to {high:.4g} on {served.test_rows:,} rows, got {served.test_loss:.4g}"
            )
