import os
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .. import _instances, _model_files, weights
from .._bodies import Document, document_body, given, multipart
from .._transport import TRANSFER_TIMEOUT, Json, api, new_id
from .._warnings import warn, warn_of_effects
from ..dataset import Dataset
from ..errors import ConversionError, DeploymentWarning, InvalidInputError, PredictionMismatchError
from ..model_version import ModelVersion
from .datasets import dataset_id
from .models import Model, ModelCalls

if TYPE_CHECKING:
    from ..conversion.converter import Converted
    from ..conversion.torch_step import TrainingCheck


class DeploymentCalls(ModelCalls):
    def deploy(
        self,
        model: Any,
        name: str,
        sample: Any,
        *,
        target: str | None = None,
        classes: Sequence[Any] | None = None,
        positive_class: str | int | bool | None = None,
        dataset: Dataset | str | None = None,
        alias: str | None = None,
        tolerance: float = 1e-5,
        dynamic_length: bool | None = None,
        check_training: bool = True,
        tokenizer: Any = None,
        image_processor: Any = None,
        preprocessing: Document | None = None,
    ) -> ModelVersion:
        """Registers a fitted scikit-learn, LightGBM, XGBoost, CatBoost or PyTorch model as the next version of `name`.

        `sample` holds rows as the model's own predict or forward takes them, and defines the inputs. The cluster
        scores up to 2,000 of them first. If its predictions differ from the model's, PredictionMismatchError is raised
        and nothing is registered: labels must be equal, and numbers within `tolerance` times the largest one.

        `target` names the output after the ground-truth column, for evaluation and monitoring. `classes` names the
        classes in index order, and makes a PyTorch module a classifier. `dataset` is the training data, the reference
        for drift detection and explanations; `evaluate` and `promote` need a separate hold-out dataset.
        `positive_class` is the class of two that precision and recall refer to. By default, this is the class named
        true, yes, y, 1 or positive, or else the rarer class in the evaluated data.
        `alias`, such as "champion", is pointed at the new version.

        A PyTorch module can be fine-tuned on the cluster: it keeps its parameter names, `requires_grad`, dropout, batch
        normalization, `padding_idx`, `no_grad`, `detach` and `id2label`. Unless `check_training` is False, one training
        step of the module is compared with the cluster's, and a DeploymentWarning names each tensor that differs.
        The sample may also be a tuple or dict of `forward`'s arguments. `dynamic_length` lets the version accept
        sequences of any length that the module does; it is the default for a tuple, and for a dict with `input_ids`.

        A scalar that the module returns, such as the loss of a `transformers` model whose sample has `labels`, is kept
        for training with `type: loss`. The version serves the other outputs, and does not take `labels`.
        With the `tokenizer` of a `transformers` model, the version takes plain text, as after `import_model`.
        With its `image_processor`, or with `preprocessing` as for `import_model`, the version takes image files.
        """
        if not 0 <= tolerance < 1:
            raise InvalidInputError(f"tolerance: expected a number from 0 to less than 1, got {tolerance}.")
        files = {} if tokenizer is None else _model_files.of_tokenizer(model, tokenizer)
        files |= {} if image_processor is None else _model_files.of_image_processor(model, image_processor)
        files |= {} if preprocessing is None else _model_files.of_preprocessing(model, preprocessing)
        converted = _convert(model, sample, target or "prediction", classes, dynamic_length)

        fields = given(labels=converted.labels or None, sample={"instances": _instances.of(converted.inputs)})
        body = multipart(fields, {"model.onnx": converted.onnx})
        options = given(
            task=converted.task,
            source=converted.source,
            missing=_missing_option(converted),
            target=target,
            positiveClass=None if positive_class is None else str(positive_class),
            dataset=None if dataset is None else dataset_id(dataset),
        )

        checked = self._transport.send("POST", api("models", name, "import", "check"), body, **options)
        summary = _require_same_predictions(converted, checked["predictions"], tolerance)
        for caveat in converted.caveats:
            warn(caveat, DeploymentWarning)
        if (
            check_training
            and converted.training
            and (problem := self._compare_step(name, converted, converted.training))
        ):
            warn(problem, DeploymentWarning)

        if files:
            body = multipart(given(labels=converted.labels or None) | files, {"model.onnx": converted.onnx})
        registered = self._transport.send("POST", api("models", name, "import"), body, commandId=new_id(), **options)
        warn_of_effects(registered)
        version = ModelVersion(self._transport, registered, " ".join([summary, *converted.remarks]))
        if alias is not None:
            self.set_alias(version, alias, reason="deployed from Python")
        elif (champion := self.get_aliases(name).get("champion", version.version)) != version.version:
            warn(
                f"{version.id} is registered, but requests without a version still go to the champion, "
                f"{name}@{champion}. To compare them on rows that neither was trained on, store those with "
                f"import_dataset and call promote({version.id!r}, dataset=HOLDOUT, split='all'). "
                f"To switch without a comparison, call set_alias({version.id!r}).",
                DeploymentWarning,
            )
        return version

    def _compare_step(self, name: str, converted: "Converted", check: "TrainingCheck") -> str | None:
        """Returns a warning. A version is useful without fine-tuning, so nothing here prevents its registration."""
        inputs = {key: values[check.rows] for key, values in converted.inputs.items()}
        body = multipart({"sample": {"instances": _instances.of(inputs)}}, {"model.onnx": converted.onnx})
        path, query = api("models", name, "import", "training-step"), {"tensor": list(check.outputs.values())}
        try:
            step = self._transport.call(
                "POST", path, lambda response: response.read(), query=query, body=body, timeout=TRANSFER_TIMEOUT
            )
            # The response is empty for a graph that the cluster rejects for training anyway.
            return check.compare(converted.onnx, step, inputs) if step else None
        except Exception as error:  # noqa: BLE001 (a module's backward pass and ONNX Runtime raise any exception)
            return (
                f"A training step could not be compared, so fine-tuning on the cluster may differ from PyTorch: {error}"
            )

    def import_model(
        self,
        name: str,
        source: str | os.PathLike[str],
        *,
        preprocessing: Document | None = None,
        onnx_file: str | None = None,
        classes: Sequence[str] | None = None,
        target: str | None = None,
    ) -> ModelVersion:
        """Registers an ONNX file, a Hugging Face model folder or "hf://ORG/REPO[@REVISION]" as the next version.

        A folder or repository includes its preprocessing, so the version takes image files or plain text. Downloads
        use HF_ENDPOINT and HF_TOKEN. `preprocessing` describes or overrides the steps, as a dict, YAML text or path.
        `onnx_file` chooses one of a folder's ONNX files. `classes` names a classifier's classes in index order, and
        `target` its ground-truth column. Each assumption of the import is reported as a DeploymentWarning.
        """
        fields = given(labels=classes)
        if preprocessing is not None:
            fields["preprocessing"] = b"".join(document_body(preprocessing).chunks())

        with _model_files.located(os.fspath(source), onnx_file, self._transport.retries) as (path, origin):
            files, configuration = _model_files.read(path, onnx_file)
            body = multipart(fields | configuration, files)
            options = given(commandId=new_id(), source=origin, target=target)
            registered = self._transport.send("POST", api("models", name, "import"), body, **options)

        for note in registered.get("notes", []):
            if note.startswith("Assumed"):
                warn(note, DeploymentWarning)
        return ModelVersion(self._transport, registered)

    def load_weights(self, model: Model, module: Any, *, strict: bool = True) -> weights.LoadedWeights:
        """Copies a version's parameters and running statistics into a PyTorch module, by their `state_dict` names.

        The module keeps its dtype, device and mode. If a shape differs, or with `strict` a name, InvalidInputError is
        raised and the module is unchanged. If fine-tuning replaced the final layer, a warning names the tensors that
        were not loaded, and the result's `heads` holds the new layer, which computes in the target's own units.
        """
        version = self.get_model(model)
        path = api("models", version.name, "versions", version.version, "onnx")
        file = self._transport.call("GET", path, lambda response: response.read(), timeout=TRANSFER_TIMEOUT)
        try:
            return weights.load(version.id, file, module, strict)
        except ModuleNotFoundError as error:
            raise ConversionError(
                f"load_weights needs the package {error.name}. Install orleansml with the extra [torch]."
            ) from error

    def export_adapter(self, model: Model, folder: str | os.PathLike[str], *, base: Model | None = None) -> Path:
        """Saves a version's LoRA adapter in PEFT's format, for `peft.PeftModel.from_pretrained` or vLLM.

        The adapter applies to the imported model that training started from, or to the ancestor `base`. Consecutive
        LoRA runs become one adapter. InvalidInputError says why the format cannot express a version's changes.
        """
        version, target = self.get_model(model), Path(folder)
        # A numbered base need not exist in this cluster.
        if base is not None and not (isinstance(base, str) and base.partition("@")[2].isdigit()):
            base = self.get_model(base).id

        target.mkdir(parents=True, exist_ok=True)
        for file in ("adapter_model.safetensors", "adapter_config.json"):
            route = api("models", version.name, "versions", version.version, "adapter", file)
            self._transport.download(route, target / file, **given(base=base))
        return target


def _convert(
    model: Any, sample: Any, target: str, classes: Sequence[Any] | None, dynamic_length: bool | None
) -> "Converted":
    try:
        from ..conversion.converter import convert

        return convert(model, sample, target, classes, dynamic_length)
    except ModuleNotFoundError as error:
        extra = "torch" if error.name == "onnxscript" else "deploy"
        raise ConversionError(
            f"deploy needs the package {error.name}. Install it, or install orleansml with the extra [{extra}]."
        ) from error


def _missing_option(converted: "Converted") -> list[str]:
    """Hundreds of names would not fit into a URL."""
    candidates = [name for name, values in converted.inputs.items() if values.dtype != bool]
    return ["all"] if candidates and set(converted.missing) == set(candidates) else converted.missing


def _require_same_predictions(converted: "Converted", served: Sequence[Json], tolerance: float) -> str:
    from ..conversion.comparison import Comparison

    comparison = Comparison(converted, served, tolerance)
    if comparison.differences:
        advice = "If the differences are only rounding errors, pass a larger tolerance."
        lines = ["Nothing was registered, because the cluster's predictions differ from the model's."]
        raise PredictionMismatchError("\n".join([*lines, *comparison.differences, advice]))

    if comparison.ties:
        warn(
            f"{comparison.ties} row(s) of the sample get another label, because two classes are equally likely.",
            DeploymentWarning,
        )
    return (
        f"Matches the original on {len(served):,} rows; the largest difference is {comparison.largest_difference:.1g}."
    )
