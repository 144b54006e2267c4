"""PyTorch's side of `scripts/bench devices`: devices_torch.py export|train cnn|bert FOLDER BATCH STEPS."""

import json
import sys
import time
from pathlib import Path

import torch
from graphs_torch import CLASSES, VOCABULARY, WARM_UP_STEPS, Bert, read_mib
from torch import Tensor, nn

# LocalStepPart.cs and BenchPackage.cs use the same sizes.
SEQUENCE_LENGTH = 64
RANK = 8


class Lora(nn.Module):
    def __init__(self, base: nn.Linear) -> None:
        super().__init__()
        self.base = base
        self.down = nn.Linear(base.in_features, RANK, bias=False)
        self.up = nn.Linear(RANK, base.out_features, bias=False)
        nn.init.zeros_(self.up.weight)

    def forward(self, x: Tensor) -> Tensor:
        return self.base(x) + self.up(self.down(x) * 2)


def build(name: str, batch: int) -> tuple[nn.Module, dict[str, Tensor]]:
    if name == "bert":
        ids = torch.randint(1, VOCABULARY, (batch, SEQUENCE_LENGTH))
        return Bert(), {"input_ids": ids, "attention_mask": torch.ones_like(ids)}

    first = [nn.Conv2d(1, 32, 3, padding=1), nn.ReLU(), nn.MaxPool2d(2)]
    second = [nn.Conv2d(32, 64, 3, padding=1), nn.ReLU(), nn.MaxPool2d(2)]
    head = [nn.Flatten(), nn.Linear(64 * 7 * 7, 128), nn.ReLU(), nn.Linear(128, CLASSES)]
    return nn.Sequential(*first, *second, *head), {"image": torch.rand(batch, 1, 28, 28)}


def export(name: str, folder: str) -> dict[str, object]:
    """Keeps dropout in the graph, so that both sides do the same work."""
    module, inputs = build(name, 2)
    axes = {0: "batch", 1: "length"} if name == "bert" else {0: "batch"}
    torch.onnx.export(
        module,
        tuple(inputs.values()),
        Path(folder, "model.onnx"),
        dynamo=False,
        opset_version=17,
        training=torch.onnx.TrainingMode.TRAINING,
        do_constant_folding=False,
        input_names=list(inputs),
        output_names=["logits"],
        dynamic_axes=dict.fromkeys(inputs, axes) | {"logits": {0: "batch"}},
    )
    return {"version": torch.__version__}


def train(name: str, batch: int, steps: int) -> dict[str, object]:
    module, inputs = build(name, batch)
    if name == "bert":
        module.requires_grad_(False)
        module.get_submodule("model.classifier").requires_grad_()
        for attention in [layer for layer in module.modules() if hasattr(layer, "query")]:
            attention.query, attention.value = Lora(attention.query), Lora(attention.value)

    trained = [parameter for parameter in module.train().parameters() if parameter.requires_grad]
    optimizer = torch.optim.SGD(trained, lr=1e-3)
    targets = torch.randint(CLASSES, (batch,))
    start = 0.0
    for step in range(WARM_UP_STEPS + steps):
        if step == WARM_UP_STEPS:
            start = time.process_time()
        nn.functional.cross_entropy(module(*inputs.values()), targets).backward()
        optimizer.step()
        optimizer.zero_grad()

    return {
        "milliseconds": 1000 * (time.process_time() - start) / steps,
        "peak": read_mib("VmHWM"),
        "parameters": sum(parameter.numel() for parameter in trained),
    }


def main(action: str, name: str, folder: str, batch: str, steps: str) -> dict[str, object]:
    torch.set_num_threads(1)
    torch.manual_seed(1)
    return export(name, folder) if action == "export" else train(name, int(batch), int(steps))


if __name__ == "__main__":
    print(json.dumps(main(*sys.argv[1:])))
