"""Finds what a module does in training mode, of which the exporter sees nothing in evaluation mode."""

import contextlib
import random
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Any

import numpy as np
import torch
from torch.nn import functional

from .torch_marks import Layers, observe

# The position and name of the rate, for each function whose dropout the exporter can represent.
_RATES: dict[Any, tuple[int, str]] = {
    functional.dropout: (1, "p"),
    torch.dropout: (1, "p"),
    functional.scaled_dot_product_attention: (4, "dropout_p"),
    functional.multi_head_attention_forward: (10, "dropout_p"),
}
_BATCH_NORM = torch.nn.modules.batchnorm._BatchNorm
_NAMES_SHOWN = 3


def find_trained(module: Any) -> set[Any]:
    """Returns the submodules that `train()` switches, which a module can override. Leaves it in evaluation mode."""
    module.train()
    trained = {child for child in module.modules() if child.training}
    module.eval()
    return trained


def is_batch_norm(module: Any) -> bool:
    return isinstance(module, _BATCH_NORM) or "BatchNorm" in getattr(module, "original_name", "")


def find_layers(module: Any, run: Callable[[], Sequence[Any]], trained: Collection[Any], caveats: list[str]) -> Layers:
    """Observes a call in which batch normalization is in the mode that it has in training."""
    for child in filter(is_batch_norm, trained):
        child.training = not isinstance(child, torch.jit.ScriptModule)
    layers = observe(module, run)
    module.eval()

    if frozen := list(dict.fromkeys(layers.frozen)):
        caveats.append(
            f"Fine-tuning on the cluster runs {_quote(frozen)} in evaluation mode, because their parameters are "
            "frozen. In training mode, PyTorch would still use and record each batch's statistics."
        )
    return layers


def enable_dropout(module: Any, run: Callable[[], Sequence[Any]], trained: Collection[Any]) -> list[str]:
    """Switches to training mode each class of submodules in which that changes nothing but dropout.

    `run` calls the module. Returns a sentence for each behavior that training on the cluster will lack.
    """
    if isinstance(module, torch.jit.ScriptModule):
        has_dropout = any("Dropout" in getattr(child, "original_name", "") for child in module.modules())
        return ["A TorchScript module is fine-tuned without its dropout. Deploy the original module."] * has_dropout

    by_class: dict[type, dict[str, Any]] = {}
    for name, child in module.named_modules():
        # The graph's BatchNormalization nodes already describe both modes.
        if child in trained and not isinstance(child, _BATCH_NORM):
            by_class.setdefault(type(child), {})[name] = child
        # The exporter spells out dropout in place as random numbers, which serving would draw too.
        if isinstance(child, torch.nn.Dropout):
            child.inplace = False

    expected = _run_without_dropout(module, run)
    if expected is None:
        # The module is random even in evaluation mode, which the comparison of predictions reports.
        return []

    lost = _switch(list(by_class), by_class, lambda: _are_equal(expected, _run_without_dropout(module, run)))
    caveats = [
        f"Fine-tuning on the cluster runs {kind.__name__} ({_quote(list(by_class[kind]))}) in evaluation mode, "
        "because ONNX cannot represent what it does in training mode, such as dropping layers or channels."
        for kind in lost
    ]

    if averaging := [n for n, m in module.named_modules() if isinstance(m, _BATCH_NORM) and m.momentum is None]:
        caveats.append(f"Fine-tuning on the cluster keeps the statistics of {_quote(averaging)}: momentum is None.")
    return caveats


def _switch(kinds: list[type], by_class: dict[type, dict[str, Any]], is_unchanged: Callable[[], bool]) -> list[type]:
    """Returns the classes that must stay in evaluation mode. Bisection saves forward passes."""
    children = [child for kind in kinds for child in by_class[kind].values()]
    for child in children:
        child.training = True
    if is_unchanged():
        return []

    for child in children:
        child.training = False
    if len(kinds) <= 1:
        return kinds
    half = len(kinds) // 2
    return _switch(kinds[:half], by_class, is_unchanged) + _switch(kinds[half:], by_class, is_unchanged)


class WithoutDropout(torch.overrides.TorchFunctionMode):  # type: ignore[misc]
    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        args, kwargs = list(args), dict(kwargs or {})
        if func in _RATES:
            position, name = _RATES[func]
            if position < len(args):
                args[position] = 0.0
            else:
                kwargs[name] = 0.0
        return func(*args, **kwargs)


def _run_without_dropout(module: Any, run: Callable[[], Sequence[Any]]) -> Sequence[Any] | None:
    """Returns the outputs; None if the module fails, draws random numbers or changes a buffer."""
    saved = [buffer.clone() for buffer in module.buffers()]
    with torch.no_grad(), restoring_generators():
        before = _generator_states()
        try:
            with WithoutDropout():
                outputs = run()
        except Exception:  # noqa: BLE001 (in training mode, a module may need other arguments, such as targets)
            outputs = None

        is_pure = before == _generator_states() and _are_equal(saved, list(module.buffers()))
        for buffer, values in zip(module.buffers(), saved, strict=False):
            buffer.data = values
    return outputs if is_pure else None


def _generator_states() -> object:
    return torch.get_rng_state().tolist(), random.getstate(), repr(np.random.get_state()[1:])


@contextlib.contextmanager
def restoring_generators() -> Iterator[None]:
    python, numpy = random.getstate(), np.random.get_state()
    try:
        with torch.random.fork_rng(devices=[]):
            yield
    finally:
        random.setstate(python)
        np.random.set_state(numpy)


def _are_equal(first: Sequence[Any], second: Sequence[Any] | None) -> bool:
    if second is None or [tensor.shape for tensor in first] != [tensor.shape for tensor in second]:
        return False
    return all(torch.allclose(a, b.to(a.dtype), 1e-5, 1e-6, equal_nan=True) for a, b in zip(first, second, strict=True))


def _quote(names: list[str]) -> str:
    shown = ", ".join(repr(name) if name else "the module itself" for name in names[:_NAMES_SHOWN])
    return shown + (f" and {len(names) - _NAMES_SHOWN} more" if len(names) > _NAMES_SHOWN else "")
