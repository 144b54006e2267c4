import re
from collections.abc import Mapping, Sequence
from typing import Any, overload

import pandas as pd

from .. import _references
from .._bodies import Document, document_body, given, listed
from .._transport import api, new_id
from ..dataset import Dataset
from ..errors import InvalidInputError
from ..evaluation import Evaluation
from ..model_version import ModelVersion
from ..quantization import Quantization
from ..run import Run
from ..screening import Screening
from ..search import Search
from .datasets import DatasetCalls, dataset_id
from .models import model_id


class TrainingCalls(DatasetCalls):
    def train(
        self,
        config: Document | None = None,
        /,
        *,
        run_id: str | None = None,
        sanity: bool = False,
        wait: bool = True,
        progress: bool | None = None,
        **keys: Any,
    ) -> Run:
        """Trains a model on the cluster and registers it. Ctrl+C cancels the run.

        The training configuration is a dict, YAML text, the path of a file, or keyword arguments:
        `train(model="churn", dataset="customers", input_features="all", output_features=[...])`.
        With `sanity`, the run first fits a handful of rows, and fails if the configuration cannot.
        """
        if config is None or isinstance(config, Mapping):
            config = {**(config or {}), **keys}
            if "dataset" in config:
                config["dataset"] = dataset_id(config["dataset"])
        elif keys:
            raise InvalidInputError(f"Keyword arguments ({', '.join(keys)}) can be added to a dict, but not to YAML.")

        query = given(runId=run_id or new_id(), sanity=sanity or None)
        submitted = self._transport.send("POST", api("runs"), document_body(config), **query)
        run = Run(self._transport, submitted)
        return run.wait(progress=progress) if wait else run

    def screen(
        self,
        dataset: Dataset | str,
        target: str,
        *,
        exclude: str | Sequence[str] | None = None,
        encoder: str | None = None,
        min_score: float | None = None,
        save_as: str | None = None,
        wait: bool = True,
        progress: bool | None = None,
    ) -> Screening:
        """Ranks a dataset's rows by how likely their class label is wrong or their image has a backdoor trigger.

        `encoder` names a registered pretrained encoder, which is recommended for photos.
        `save_as` names a new dataset without the poisoned rows and without the flagged rows of the training split.
        """
        document = given(
            dataset=dataset_id(dataset),
            target=target,
            encoder=encoder,
            min_score=min_score,
            save_as=save_as,
            **{"except": listed(exclude) or None},
        )
        screening = Screening(self._transport, self._submit("screen", document))
        return screening.wait(progress=progress) if wait else screening

    def get_run(self, run_id: str) -> Run:
        return Run(self._transport, self._transport.get(api("runs", run_id)))

    @overload
    def auto(
        self,
        data: pd.DataFrame | Dataset | str,
        target: str | Sequence[str],
        *,
        model: str | None = None,
        budget: str | float = "5m",
        exclude: str | Sequence[str] | None = None,
        time: str | None = None,
        known_at: str | None = None,
        group: str | None = None,
        features: str | Sequence[str] | None = None,
        optimize: str | Sequence[str] | None = None,
        wait: bool = True,
        progress: bool | None = None,
        horizon: None = None,
        **keys: Any,
    ) -> Search: ...

    @overload
    def auto(
        self, data: pd.DataFrame | Dataset | str, target: str | Sequence[str], *, horizon: int, **keys: Any
    ) -> Run: ...

    def auto(
        self,
        data: pd.DataFrame | Dataset | str,
        target: str | Sequence[str],
        *,
        model: str | None = None,
        budget: str | float = "5m",
        exclude: str | Sequence[str] | None = None,
        time: str | Sequence[str] | None = None,
        known_at: str | None = None,
        horizon: int | None = None,
        group: str | None = None,
        features: str | Sequence[str] | None = None,
        optimize: str | Sequence[str] | None = None,
        wait: bool = True,
        progress: bool | None = None,
        **keys: Any,
    ) -> Search | Run:
        """Finds the best model for a table within a time budget, and registers it. Ctrl+C cancels the search.

        A DataFrame is first imported as the dataset `MODEL-data`, without held-out rows: the search cross-validates.
        `budget` is a duration such as "90s", or seconds. `exclude` lists columns that are not inputs.
        `known_at` names the column with the time at which each label became known.
        Other keys of a search document, such as `seed` or `threshold`, can be passed as keyword arguments.

        With `horizon`, it trains a forecast and returns the run. `time` may then name several columns, several targets
        are forecast as one series each, and the keyword arguments are a forecast's keys, such as `series` or `step`.
        """
        if isinstance(data, pd.DataFrame) and model is None:
            raise InvalidInputError("Name the model that is trained on this DataFrame: auto(..., model='churn').")
        if horizon is not None:
            if unused := given(exclude=exclude, known_at=known_at, group=group, features=features, optimize=optimize):
                raise InvalidInputError(f"A forecast does not use {', '.join(unused)}. Remove that, or `horizon`.")
            settings = given(time=listed(time), horizon=horizon, **keys)
            config = self._prepare_forecast(data, listed(target) or [], model, settings)
            return self.train(config, wait=wait, progress=progress)

        if not isinstance(time, str | None):
            raise InvalidInputError("Only a forecast's `time` can name several columns. Add `horizon`.")
        if isinstance(data, pd.DataFrame):
            data = self.import_dataset(f"{model}-data", data, time=time, group=group, validation=0, test=0)

        document = given(
            dataset=dataset_id(data),
            targets=listed(target),
            model=model,
            budget=budget if isinstance(budget, str) else f"{round(budget)}s",
            time=time,
            outcomes=given(known_at=known_at) or None,
            group=group,
            features=listed(features),
            optimize=listed(optimize),
            **{"except": listed(exclude) or None},
        )
        search = Search(self._transport, self._submit("search", document | keys, again=True))
        return search.wait(progress=progress) if wait else search

    def _prepare_forecast(
        self, data: pd.DataFrame | Dataset | str, targets: list[str], model: str | None, settings: dict[str, Any]
    ) -> dict[str, Any]:
        if not targets or "time" not in settings:
            raise InvalidInputError("A forecast needs `target` and `time`.")

        wide = targets if len(targets) > 1 else None
        if isinstance(data, pd.DataFrame):
            data = self.import_dataset(f"{model}-data", data, validation=0, test=0, unpivot=wide)
        elif wide:
            raise InvalidInputError("Several targets are reshaped during the import, so pass a DataFrame.")

        column = "value" if wide else targets[0]
        name = re.sub(r"\W+", "_", column, flags=re.ASCII).lstrip("_0123456789").rstrip("_") or "value"
        series = listed(settings.pop("series", None)) or []
        if wide and "series" not in (*settings["time"], *series):
            series.append("series")
        known = listed(settings.pop("known", None))
        trainer = given(seed=settings.pop("seed", None))
        return given(
            model=model or f"{_references.split(dataset_id(data))[0]}-{name.lower()}",
            dataset=data,
            input_features="all",
            output_features=[given(name=name, column=column, type="forecast", series=series, known=known) | settings],
            trainer=trainer or None,
        )

    def evaluate(
        self,
        model: ModelVersion | Run | Search | str,
        data: pd.DataFrame | Dataset | str | None = None,
        *,
        split: str | None = None,
        against: ModelVersion | str | None = None,
        slices: Mapping[str, str] | None = None,
        accelerator: str | None = None,
        wait: bool = True,
        progress: bool | None = None,
    ) -> Evaluation:
        """Scores a version on labeled rows, and compares it with `against`, by default the champion.

        Of a dataset, by default the model's training dataset, the test split is scored unless `split` names another
        or "all". A DataFrame is first imported as the dataset `MODEL-evaluation`, and all its rows are scored.
        `slices` maps names to SQL conditions or columns. With `accelerator` ("auto", "cpu" or "cuda"), the models run
        on a compute slot instead of the serving silos.
        """
        version = _references.find_version(self._transport, *_references.split(model_id(model)))["id"]
        if isinstance(data, pd.DataFrame):
            data = self.import_dataset(f"{_references.split(version)[0]}-evaluation", data, validation=0, test=0)
            split = split or "all"

        document = given(
            model=version,
            dataset=None if data is None else dataset_id(data),
            split=split,
            against=None if against is None else model_id(against),
            slices=slices,
            compute=None if accelerator is None else {"accelerator": accelerator},
        )
        evaluation = Evaluation(self._transport, self._submit("evaluate", document))
        return evaluation.wait(progress=progress) if wait else evaluation

    def quantize(
        self,
        model: ModelVersion | str,
        data: Dataset | str | None = None,
        *,
        split: str | None = None,
        when: Sequence[str] | str | None = None,
        wait: bool = True,
        progress: bool | None = None,
    ) -> Quantization:
        """Registers an INT8 version, and compares its size, speed and scores with the original's.

        Both are scored on the test split of `data`, by default the training dataset. The INT8 version becomes the
        champion only if it meets the promotion rules in `when`, such as "accuracy >= champion.accuracy - 0.01".
        """
        document = given(
            model=model_id(model),
            dataset=None if data is None else dataset_id(data),
            split=split,
            when=listed(when) if when else None,
        )
        quantization = Quantization(self._transport, self._submit("quantize", document))
        return quantization.wait(progress=progress) if wait else quantization
