"""PyTorch's side of `scripts/bench graphs`: graphs_torch.py export|train MODEL FILE BATCH STEPS."""

import json
import re
import sys
import time
from pathlib import Path

import torch
from torch import Tensor, nn
from torchvision.models import resnet18
from transformers import BertConfig, BertForSequenceClassification

# GraphsChild.cs uses the same sizes.
CLASSES = 10
IMAGE_SIZE = 224
SEQUENCE_LENGTH = 128
VOCABULARY = 30522
WARM_UP_STEPS = 2


class Bert(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        sizes = {"num_hidden_layers": 6, "hidden_size": 384, "intermediate_size": 1536, "num_attention_heads": 12}
        self.model = BertForSequenceClassification(BertConfig(vocab_size=VOCABULARY, num_labels=CLASSES, **sizes))

    def forward(self, ids: Tensor, mask: Tensor) -> Tensor:
        return self.model(input_ids=ids, attention_mask=mask).logits


def build(name: str, batch: int) -> tuple[nn.Module, tuple[Tensor, ...]]:
    if name == "resnet":
        return resnet18(num_classes=CLASSES), (torch.randn(batch, 3, IMAGE_SIZE, IMAGE_SIZE),)

    mask = torch.ones(batch, SEQUENCE_LENGTH, dtype=torch.int64)
    mask[0, SEQUENCE_LENGTH // 2 :] = 0
    return Bert(), (torch.randint(1, VOCABULARY, mask.shape), mask)


def read_mib(field: str) -> float:
    found = re.search(rf"{field}:\s+(\d+)", Path("/proc/self/status").read_text())
    return int(found[1]) / 1024 if found else float("nan")


def export(name: str, path: str) -> dict[str, object]:
    """Keeps dropout and batch normalization in the graph, so that both sides do the same work."""
    module, inputs = build(name, 2)
    names = [f"input{i}" for i in range(len(inputs))]
    torch.onnx.export(
        module,
        inputs,
        path,
        dynamo=False,
        opset_version=17,
        training=torch.onnx.TrainingMode.TRAINING,
        do_constant_folding=False,
        input_names=names,
        dynamic_axes={each: {0: "batch"} for each in names},
    )
    return {"version": torch.__version__, "parameters": sum(each.numel() for each in module.parameters())}


def train(name: str, batch: int, steps: int) -> dict[str, object]:
    idle = read_mib("VmRSS")
    module, inputs = build(name, batch)
    targets = torch.randint(CLASSES, (batch,))
    optimizer = torch.optim.AdamW(module.train().parameters(), lr=1e-4)
    start = 0.0
    for step in range(WARM_UP_STEPS + steps):
        if step == WARM_UP_STEPS:
            start = time.process_time()
        nn.functional.cross_entropy(module(*inputs), targets).backward()
        optimizer.step()
        optimizer.zero_grad()
    speed = batch * steps / (time.process_time() - start)
    return {"speed": speed, "peak": read_mib("VmHWM"), "growth": read_mib("VmHWM") - idle}


def main(action: str, name: str, path: str, batch: str, steps: str) -> dict[str, object]:
    torch.set_num_threads(1)
    torch.manual_seed(1)
    return export(name, path) if action == "export" else train(name, int(batch), int(steps))


if __name__ == "__main__":
    print(json.dumps(main(*sys.argv[1:])))
