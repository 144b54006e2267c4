"""Finds the files that an import needs, in a model folder or on the Hugging Face Hub."""

import hashlib
import http.client
import json
import os
import re
import tempfile
import urllib.error
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from pathlib import Path
from posixpath import basename, dirname
from typing import Any
from urllib.parse import quote

from ._bodies import Document, document_body
from ._hub import Hub
from .errors import InvalidInputError, UnavailableError

_CONFIGURATION = re.compile(
    r"(added_tokens|config|config_sentence_transformers|modules|preprocessor_config|sentence_bert_config"
    r"|special_tokens_map|tokenizer|tokenizer_config|.*_Pooling/config)\.json|vocab\.txt|chat_template\.jinja"
)
_ADDRESS = re.compile(r"hf://(?:models/)?(\w[\w.-]*/\w[\w.-]*)/?(?:@(\w\S*))?")
# No segment starts with a dot, so a listed file cannot be written outside the folder.
_RELATIVE_PATH = re.compile(r"\w[\w .+-]*(/\w[\w .+-]*)*")
_MAX_BYTES = 2**31


@contextmanager
def located(source: str, onnx_file: str | None, retries: int) -> Iterator[tuple[Path, str]]:
    """Yields a model's local path and its origin. A download is deleted afterwards."""
    if not source.startswith("hf://"):
        yield Path(source), Path(source).absolute().name
        return
    with tempfile.TemporaryDirectory(prefix="oml-model-") as folder:
        try:
            origin = _download(Hub(retries), source, onnx_file, Path(folder))
        except (OSError, http.client.HTTPException, json.JSONDecodeError, KeyError) as error:
            if isinstance(error, urllib.error.HTTPError) and error.code in (401, 403, 404):
                raise InvalidInputError(
                    f"{source} was not found or is not accessible (HTTP {error.code}). Check the name and revision. "
                    "For a private or gated model, run 'hf auth login' or set HF_TOKEN to a token that can read it."
                ) from error
            raise UnavailableError(
                f"{source} could not be downloaded: {error}. "
                "Try again, set HF_ENDPOINT to a mirror, or import a local copy of the folder."
            ) from error
        yield Path(folder), origin


def read(path: Path, onnx_file: str | None) -> tuple[dict[str, Path], dict[str, bytes]]:
    """Returns the graph's files and the contents of the configuration files, by the names of their parts."""
    if path.is_dir():
        names = [file.relative_to(path).as_posix() for depth in ("*", "*/*", "*/*/*") for file in path.glob(depth)]
        graph, configuration = _select(str(path), names, onnx_file)
        contents = {part: (path / name).read_bytes() for part, name in configuration.items()}
        return {basename(name): path / name for name in graph}, contents
    if onnx_file is not None or not path.is_file():
        raise InvalidInputError(f"'{path}' is not a {'file or ' if onnx_file is None else ''}folder.")
    return {name: path.parent / name for name in _with_weights(path.name, os.listdir(path.parent))}, {}


def of_tokenizer(model: Any, tokenizer: Any) -> dict[str, bytes]:
    """Returns the configuration files that the folder of a `transformers` model and its tokenizer would have."""
    if not hasattr(model, "config") or not getattr(tokenizer, "is_fast", False):
        raise InvalidInputError(
            "tokenizer: expected a transformers model and its fast tokenizer, "
            f"got {type(model).__name__} and {type(tokenizer).__name__}."
        )

    with tempfile.TemporaryDirectory(prefix="oml-tokenizer-") as folder:
        tokenizer.save_pretrained(folder)
        files = {file.name: file.read_bytes() for file in Path(folder).iterdir() if _CONFIGURATION.fullmatch(file.name)}
    return files | _config_of(model)


def of_image_processor(model: Any, processor: Any) -> dict[str, bytes]:
    """Returns the configuration files that the folder of a model and its image processor would have."""
    if not hasattr(processor, "to_json_string"):
        raise InvalidInputError(
            f"image_processor: expected an image processor of transformers, got {type(processor).__name__}."
        )
    return {"preprocessor_config.json": processor.to_json_string().encode()} | _config_of(model)


def of_preprocessing(model: Any, preprocessing: Document) -> dict[str, bytes]:
    return {"preprocessing": b"".join(document_body(preprocessing).chunks())} | _config_of(model)


def _config_of(model: Any) -> dict[str, bytes]:
    if not hasattr(getattr(model, "config", None), "to_json_string"):
        return {}
    config = json.loads(model.config.to_json_string(use_diff=False)) | {"architectures": [type(model).__name__]}
    return {"config.json": json.dumps(config).encode()}


def _with_weights(graph: str, names: Collection[str]) -> list[str]:
    return [graph, *(name for name in names if name != graph and name.startswith(graph))]


def _select(source: str, names: Collection[str], graph: str | None) -> tuple[list[str], dict[str, str]]:
    graphs = sorted(name for name in names if name.lower().endswith(".onnx"))
    if not graphs:
        raise InvalidInputError(
            f"{source} has no ONNX file; safetensors hold weights without a graph. Convert the model with 'optimum-cli "
            f"export onnx --model {source.removeprefix('hf://')} FOLDER' "
            '(pip install "optimum-onnx[onnxruntime]"), and import FOLDER.'
        )
    usual = "onnx/model.onnx" if "onnx/model.onnx" in graphs else "model.onnx"
    graph = graph or (graphs[0] if len(graphs) == 1 else usual)
    if graph not in graphs:
        raise InvalidInputError(f"{source} has no {graph}. Choose one with onnx_file: {', '.join(graphs[:20])}.")

    # Some repositories keep the tokenizer only next to the graph.
    parts = {basename(name): name for name in names if dirname(name) == dirname(graph)} | {name: name for name in names}
    return _with_weights(graph, names), {part: name for part, name in parts.items() if _CONFIGURATION.fullmatch(part)}


def _download(hub: Hub, source: str, onnx_file: str | None, folder: Path) -> str:
    if (address := _ADDRESS.fullmatch(source)) is None:
        raise InvalidInputError(f"Expected hf://ORG/REPO or hf://ORG/REPO@REVISION, got '{source}'.")

    repository, revision = quote(address[1]), quote(address[2] or "main", safe="")
    listing = hub.read_json(f"api/models/{repository}/revision/{revision}?blobs=true")
    files = {file["rfilename"]: file for file in listing["siblings"] if _RELATIVE_PATH.fullmatch(file["rfilename"])}
    graph, configuration = _select(f"hf://{repository}", files, onnx_file)
    needed = [*configuration.values(), *graph]
    if sum(files[name].get("size", 0) for name in needed) >= _MAX_BYTES:
        raise InvalidInputError(f"{source}: {graph[0]} exceeds 2 GiB. Choose a smaller variant with onnx_file.")

    for name in needed:
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        hub.download(f"{repository}/resolve/{quote(listing['sha'])}/{quote(name)}", files[name].get("size"), path)
        if not _is_intact(path, files[name]):
            raise OSError(f"{name} does not match its listed size or SHA-256")
    return f"hf://{repository}@{listing['sha']}"


def _is_intact(path: Path, listed: dict[str, Any]) -> bool:
    with path.open("rb") as file:
        digest = hashlib.file_digest(file, "sha256").hexdigest()
    expected = (listed.get("lfs") or {}).get("sha256")
    return listed.get("size") in (None, path.stat().st_size) and expected in (None, digest)
