"""Exports networks to ONNX, and records what PyTorch computes for them.

Usage: export_cases.py FOLDER small|full ARCHITECTURE/EXPORTER/OPSET...

EXPORTER is script, dynamo or unoptimized. Each case gets a folder with model.onnx and expected.onnx, or with error.txt.
The initializers of expected.onnx are the inputs, the output, the output's gradient, and the gradient of each initializer
that holds parameters of the module. Its metadata names the module that each of those came from, and
counts the module's parameters.
"""

import gc
import sys
import traceback
import warnings
from itertools import pairwise
from pathlib import Path

import numpy as np
import onnx
import torch
from architectures import ARCHITECTURES, Inputs, tokens
from onnx import helper, numpy_helper
from torch import nn

# A parameter's name, value and gradient.
Source = tuple[str, np.ndarray, np.ndarray]


def randomize(module: nn.Module) -> None:
    """Makes all values distinct, so that exporters merge nothing and each initializer can be traced by its values."""
    with torch.no_grad():
        for parameter in module.parameters():
            spread = parameter.std() if parameter.numel() > 1 else 0
            parameter.add_(torch.randn_like(parameter) * (spread * 0.1 if spread > 1e-4 else 0.1))


def calibrate(module: nn.Module, inputs: Inputs) -> None:
    """Gives batch normalization realistic statistics. Without them, the signal vanishes in a deep network."""
    layers = [layer for layer in module.modules() if isinstance(layer, nn.BatchNorm2d)]
    for layer in layers:
        layer.momentum = 0.9
    if layers:
        with torch.no_grad():
            module.train()(*inputs(4, 8))


def export(module: nn.Module, inputs: Inputs, exporter: str, opset: int, path: Path) -> None:
    example = inputs(2, 7)
    names = [f"input{i}" for i in range(len(example))]
    axes = {0: "batch", 1: "length"} if inputs is tokens else {0: "batch"}
    options: dict[str, object] = {"dynamo": False, "dynamic_axes": dict.fromkeys(names, axes)}
    if exporter != "script":
        shapes = [dict.fromkeys(axes, torch.export.Dim.DYNAMIC)] * len(example)
        options = {"dynamic_shapes": shapes, "optimize": exporter == "dynamo", "external_data": False}
    torch.onnx.export(module, example, path, input_names=names, opset_version=opset, verbose=False, **options)


def differentiate(module: nn.Module, batch: tuple[torch.Tensor, ...]) -> tuple[dict[str, np.ndarray], list[Source]]:
    """Runs PyTorch. The sources include each convolution's parameters with its batch normalization folded in."""
    calls: list[nn.Module] = []
    for layer in module.modules():
        if isinstance(layer, nn.Conv2d | nn.BatchNorm2d):
            layer.register_forward_hook(lambda called, _, __: calls.append(called))
    output = module(*batch)
    seed = torch.randn_like(output)
    output.backward(seed)

    found = [(name, value, value.grad) for name, value in module.named_parameters() if value.grad is not None]
    names = {layer: name for name, layer in module.named_modules()}
    for conv, norm in pairwise(calls):
        if isinstance(conv, nn.Conv2d) and isinstance(norm, nn.BatchNorm2d) and conv.out_channels == norm.num_features:
            if conv.weight.grad is None or norm.bias.grad is None:
                continue
            scale = norm.weight / (norm.running_var + norm.eps).sqrt()
            bias = norm.bias + ((0 if conv.bias is None else conv.bias) - norm.running_mean) * scale
            factor = scale.view(-1, 1, 1, 1)
            found.append((f"{names[conv]}.weight", conv.weight * factor, conv.weight.grad / factor))
            found.append((f"{names[conv]}.bias", bias, norm.bias.grad))

    tensors = {f"input{i}": value for i, value in enumerate(batch)} | {"output": output, "seed": seed}
    arrays = {name: value.detach().numpy() for name, value in tensors.items()}
    return arrays, [(name, value.detach().numpy(), gradient.detach().numpy()) for name, value, gradient in found]


def trace(value: np.ndarray, sources: list[Source]) -> tuple[str, np.ndarray] | None:
    """Finds the parameter that an initializer came from, and arranges its gradient like the initializer."""
    for name, source, gradient in sources:
        if source.size != value.size:
            continue
        for arranged, result in ((source, gradient), (source.T, gradient.T)):
            if np.isclose(arranged.flat[-1], value.flat[-1], rtol=1e-3, atol=1e-6) and np.allclose(
                arranged.reshape(value.shape), value, rtol=1e-5, atol=1e-6
            ):
                return name, result.reshape(value.shape)

    # Exporters also split, join and reorder parameters. NaN marks the elements whose origin is ambiguous.
    traced, origin = np.full(value.shape, np.nan, np.float32), None
    covered = np.zeros(value.shape, bool)
    for name, source, gradient in (each for each in sources if each[1].size < 500_000 and value.size > 1):
        if not any(sample in source for sample in value.flat[:: max(1, value.size // 8)]):
            continue
        unique, first, counts = np.unique(source, return_index=True, return_counts=True)
        positions = np.searchsorted(unique, value).clip(max=len(unique) - 1)
        matches = unique[positions] == value
        if matches.mean() >= 0.1:
            # A table that the exporter expanded is trained as separate elements, whose gradients PyTorch does not have.
            known = matches & (counts[positions] == 1) & (matches.sum() <= source.size)
            origin = name
            covered |= matches
            traced = np.where(known, gradient.ravel()[first[positions]], traced)
    return (origin, traced) if origin and covered.all() else None


def write_case(case: str, full: bool, folder: Path) -> None:
    architecture, exporter, opset = case.split("/")
    torch.manual_seed(0)
    module, inputs = ARCHITECTURES[architecture](full)
    if architecture != "shared":
        randomize(module)
    calibrate(module, inputs)
    export(module.eval(), inputs, exporter, int(opset), folder / "model.onnx")

    # Other sizes than the example's show that the shapes are computed.
    arrays, sources = differentiate(module, inputs(3, 9))
    origins = {"elements": str(sum(parameter.numel() for parameter in module.parameters()))}
    for initializer in onnx.load(folder / "model.onnx").graph.initializer:
        value = numpy_helper.to_array(initializer)
        if value.dtype == np.float32 and value.size > 0 and (found := trace(value, sources)):
            origins[initializer.name], arrays[f"gradient:{initializer.name}"] = found

    tensors = [numpy_helper.from_array(value, name) for name, value in arrays.items()]
    expected = helper.make_model(helper.make_graph([], "expected", [], [], tensors))
    helper.set_model_props(expected, origins)
    onnx.save(expected, folder / "expected.onnx")


def main(root: str, size: str, *cases: str) -> None:
    warnings.simplefilter("ignore")
    torch.set_num_threads(1)

    # The inference fast path of nn.MultiheadAttention cannot be exported.
    torch.backends.mha.set_fastpath_enabled(False)
    for case in cases:
        # Garbage collections would otherwise keep scanning the modules and caches of earlier exports.
        gc.freeze()
        folder = Path(root, case)
        folder.mkdir(parents=True, exist_ok=True)
        try:
            write_case(case, size == "full", folder)
        except Exception:  # noqa: BLE001 (only the test of this case fails)
            (folder / "error.txt").write_text(traceback.format_exc())


if __name__ == "__main__":
    main(*sys.argv[1:])
