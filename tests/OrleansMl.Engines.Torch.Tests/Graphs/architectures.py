"""Networks for the parity tests: each function returns a module and a function that draws a batch of its inputs."""

from collections.abc import Callable
from typing import Any

import torch
import transformers
from torch import Tensor, nn
from torch.nn import functional
from torchvision import models

Inputs = Callable[[int, int], tuple[Tensor, ...]]
Case = tuple[nn.Module, Inputs]


def images(size: int, channels: int = 3, rank: int = 2) -> Inputs:
    return lambda batch, _: (torch.randn(batch, channels, *[size] * rank),)


def steps(width: int) -> Inputs:
    return lambda batch, _: (torch.randn(batch, 6, width),)


def tokens(batch: int, length: int) -> tuple[Tensor, ...]:
    # The lowest IDs are padding tokens, whose embeddings PyTorch does not train.
    mask = torch.ones(batch, length, dtype=torch.int64)
    mask[0, -2:] = 0
    return torch.randint(4, 50, (batch, length)), mask


class Text(nn.Module):
    def __init__(self, config: Any, kind: Any = transformers.AutoModel, **options: Any) -> None:
        super().__init__()
        self.model = kind.from_config(config, **options)

    def forward(self, ids: Tensor, mask: Tensor) -> Tensor:
        return self.model(input_ids=ids, attention_mask=mask)[0]


class Recurrent(nn.Module):
    def __init__(self, kind: type[nn.RNNBase], **options: Any) -> None:
        super().__init__()
        self.rnn = kind(5, 8, batch_first=True, **options)
        self.head = nn.Linear(16 if self.rnn.bidirectional else 8, 3)

    def forward(self, x: Tensor) -> Tensor:
        return self.head(self.rnn(x)[0].mean(1))


class Packed(nn.Module):
    """An embedding and a stacked LSTM that reads each text only to its own length."""

    def __init__(self) -> None:
        super().__init__()
        self.embed, self.rnn = nn.Embedding(50, 5), nn.LSTM(5, 8, 2, bidirectional=True)
        self.head = nn.Linear(16, 3)

    def forward(self, ids: Tensor, mask: Tensor) -> Tensor:
        packed = nn.utils.rnn.pack_padded_sequence(self.embed(ids.t()), mask.sum(1), enforce_sorted=False)
        outputs, (hidden, cell) = self.rnn(packed)
        return self.head(nn.utils.rnn.pad_packed_sequence(outputs)[0].sum(0) + torch.cat([hidden[-1], cell[-2]], 1))


class Lora(nn.Module):
    def __init__(self, base: nn.Linear, rank: int = 4) -> None:
        super().__init__()
        self.base = base
        self.lora_a = nn.Linear(base.in_features, rank, bias=False)
        self.lora_b = nn.Linear(rank, base.out_features, bias=False)

    def forward(self, x: Tensor) -> Tensor:
        return self.base(x) + self.lora_b(self.lora_a(x)) * 2


class UNet(nn.Module):
    def __init__(self, width: int) -> None:
        super().__init__()
        self.down = nn.ModuleList([self.block(3, width), self.block(width, 2 * width)])
        self.middle = self.block(2 * width, 2 * width)
        self.expand = nn.ConvTranspose2d(2 * width, 2 * width, 2, stride=2)
        self.up = nn.ModuleList([self.block(4 * width, width), self.block(2 * width, width)])
        self.head = nn.Conv2d(width, 2, 1)

    @staticmethod
    def block(inputs: int, outputs: int) -> nn.Module:
        return nn.Sequential(nn.Conv2d(inputs, outputs, 3, padding=1), nn.BatchNorm2d(outputs), nn.ReLU())

    def forward(self, x: Tensor) -> Tensor:
        fine = self.down[0](x)
        coarse = self.down[1](functional.max_pool2d(fine, 2))
        x = self.expand(self.middle(functional.max_pool2d(coarse, 2)))
        x = functional.interpolate(self.up[0](torch.cat([x, coarse], 1)), scale_factor=2.0, mode="bilinear")
        return self.head(self.up[1](torch.cat([x, fine], 1)))


class Sequence(nn.Module):
    """nn.Transformer with a sinusoidal table and a causal mask, neither of which is a parameter."""

    def __init__(self) -> None:
        super().__init__()
        self.embed = nn.Linear(5, 8)
        self.transformer = nn.Transformer(8, 2, 1, 1, 16, batch_first=True)
        angles = torch.arange(6.0)[:, None] / 100 ** (torch.arange(4) / 4)
        self.register_buffer("table", torch.stack([angles.sin(), angles.cos()], 2).flatten(1))
        self.register_buffer("future", nn.Transformer.generate_square_subsequent_mask(6))

    def forward(self, x: Tensor) -> Tensor:
        x = self.embed(x) * 8**0.5 + self.table
        return self.transformer(x, x, tgt_mask=self.future, tgt_is_causal=False)


class Gated(nn.Module):
    """Standardized inputs, a chunk, a learned gain and a fixed scale."""

    def __init__(self) -> None:
        super().__init__()
        self.register_buffer("center", torch.randn(5))
        self.register_buffer("spread", torch.rand(5) + 0.5)
        self.first, self.norm, self.last = nn.Linear(5, 12), nn.LayerNorm(6), nn.Linear(6, 3, bias=False)
        self.gain = nn.Parameter(torch.ones(6))
        self.register_buffer("scale", torch.tensor(0.7))

    def forward(self, x: Tensor) -> Tensor:
        value, gate = self.first((x - self.center) / self.spread).chunk(2, -1)
        x = self.norm(value * functional.gelu(gate, approximate="tanh")) * self.gain
        return self.last(functional.normalize(x, dim=-1)) * self.scale


class Shared(nn.Module):
    """Tied embeddings, a layer that is called twice, copied layers with equal weights, and rotary tables."""

    def __init__(self) -> None:
        super().__init__()
        self.embed, self.twice, self.head = nn.Embedding(50, 8), nn.Linear(8, 8), nn.Linear(8, 50, bias=False)
        self.head.weight = self.embed.weight
        layer = nn.TransformerEncoderLayer(8, 2, 16, batch_first=True)
        # The newer exporter drops a bias of zeros.
        nn.init.normal_(layer.self_attn.out_proj.bias)
        self.copies = nn.TransformerEncoder(layer, 2, enable_nested_tensor=False)
        angles = torch.arange(16.0)[:, None] / 100 ** (torch.arange(8) / 8)
        self.register_buffer("first", angles.cos())
        self.register_buffer("second", angles.sin())

    def forward(self, ids: Tensor, mask: Tensor) -> Tensor:
        x = self.twice(self.twice(self.embed(ids)).tanh())
        x = x * self.first[: ids.shape[1]] + x.flip(-1) * self.second[: ids.shape[1]]
        return self.head(self.copies(x, src_key_padding_mask=mask == 0))


def resnet18(full: bool) -> Case:
    # Among the activations of larger images, rounding moves some across the ReLU's kink, even within PyTorch.
    if full:
        return models.resnet18(), images(64)

    block = models.resnet.BasicBlock
    shortcut = nn.Sequential(nn.Conv2d(4, 8, 1, 2, bias=False), nn.BatchNorm2d(8))
    stem = [nn.Conv2d(3, 4, 7, 2, 3, bias=False), nn.BatchNorm2d(4), nn.ReLU(), nn.MaxPool2d(3, 2, 1)]
    head = [nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(8, 3)]
    return nn.Sequential(*stem, block(4, 4), block(4, 8, 2, shortcut), *head), images(32)


def mobilenet_v3(full: bool) -> Case:
    if full:
        return models.mobilenet_v3_large(), images(224)

    block = models.mobilenetv3.InvertedResidualConfig(8, 3, 16, 8, True, "HS", 1, 1, 1)
    return models.MobileNetV3([block], 16, num_classes=3), images(16)


def efficientnet_b0(full: bool) -> Case:
    if full:
        return models.efficientnet_b0(), images(224)

    block = models.efficientnet.MBConvConfig(2, 5, 1, 8, 8, 1)
    return models.EfficientNet([block], 0.2, num_classes=3), images(16)


def convnext(full: bool) -> Case:
    if full:
        return models.convnext_tiny(), images(224)

    return models.ConvNeXt([models.convnext.CNBlockConfig(8, None, 2)], num_classes=3), images(16)


def vit(full: bool) -> Case:
    if full:
        return models.vit_b_16(), images(224)

    return models.VisionTransformer(16, 4, 1, 2, 16, 32, num_classes=3), images(16)


def swin(full: bool) -> Case:
    if full:
        return models.swin_t(), images(224)

    return models.SwinTransformer([2, 2], 8, [2], [2], [4, 4], num_classes=3), images(16)


def densenet(full: bool) -> Case:
    if full:
        return models.densenet121(), images(64)

    return models.DenseNet(4, (1, 1), 8, 2, num_classes=3), images(32)


def shufflenet(full: bool) -> Case:
    if full:
        return models.shufflenet_v2_x0_5(), images(64)

    block = models.shufflenetv2.InvertedResidual
    return nn.Sequential(block(3, 8, 2), block(8, 8, 1)), images(8)


def encoder(config: Any, full: bool, **small: Any) -> Case:
    sizes = {"vocab_size": 50, "hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2}
    options = {} if full else sizes | small
    return Text(config(**options), transformers.AutoModelForSequenceClassification), tokens


def bert(full: bool) -> Case:
    return encoder(transformers.BertConfig, full, intermediate_size=32, max_position_embeddings=16)


def bert_lora(full: bool) -> Case:
    sizes = {"intermediate_size": 32, "max_position_embeddings": 16, "num_hidden_layers": 2}
    module, inputs = encoder(transformers.BertConfig, full, **sizes)
    for attention in [layer for layer in module.modules() if hasattr(layer, "query")]:
        attention.query, attention.value = Lora(attention.query), Lora(attention.value)
    return module, inputs


def distilbert(full: bool) -> Case:
    return encoder(transformers.DistilBertConfig, full, hidden_dim=32, max_position_embeddings=16)


def decoder(config: Any, **options: Any) -> Case:
    sizes = {"vocab_size": 50, "hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 4, "use_cache": False}
    settings = config(**sizes, bos_token_id=1, eos_token_id=2, max_position_embeddings=16, **options)
    return Text(settings, transformers.AutoModelForCausalLM), tokens


def signal(_: bool) -> Case:
    layers = [
        nn.Conv1d(3, 4, 4, padding="same", dilation=3),
        nn.PReLU(4),
        nn.MaxPool1d(3, 2, ceil_mode=True),
        nn.ConvTranspose1d(4, 4, 3, 2, 1, 1, groups=2),
        nn.GroupNorm(2, 4),
        nn.Conv1d(4, 2, 3, padding=1, padding_mode="reflect"),
        nn.AvgPool1d(3, 2, 1),
    ]
    return nn.Sequential(*layers), images(16, rank=1)


def volume(_: bool) -> Case:
    layers = [
        nn.Conv3d(3, 4, 3, padding=1, bias=False),
        nn.InstanceNorm3d(4, affine=True),
        nn.LeakyReLU(),
        nn.MaxPool3d(2),
        nn.Upsample(scale_factor=2.0, mode="trilinear"),
        nn.ConvTranspose3d(4, 2, 2, 2),
        nn.AvgPool3d(2),
    ]
    return nn.Sequential(*layers), images(6, rank=3)


# Each takes whether to build the published size.
ARCHITECTURES: dict[str, Callable[[bool], Case]] = {
    "resnet18": resnet18,
    "mobilenet_v3": mobilenet_v3,
    "efficientnet_b0": efficientnet_b0,
    "convnext": convnext,
    "vit": vit,
    "swin": swin,
    "densenet": densenet,
    "shufflenet": shufflenet,
    "unet": lambda full: (UNet(32 if full else 4), images(64 if full else 8)),
    "bert": bert,
    "bert_lora": bert_lora,
    "distilbert": distilbert,
    "gpt2": lambda _: decoder(transformers.GPT2Config),
    "llama": lambda _: decoder(transformers.LlamaConfig, intermediate_size=32, num_key_value_heads=2),
    "transformer": lambda _: (Sequence(), steps(5)),
    "lstm": lambda _: (Recurrent(nn.LSTM, bidirectional=True), steps(5)),
    "gru": lambda _: (Recurrent(nn.GRU), steps(5)),
    "packed": lambda _: (Packed(), tokens),
    "gated": lambda _: (Gated(), steps(5)),
    # The TorchScript exporter fixes the length in nn.MultiheadAttention.
    "shared": lambda _: (Shared(), lambda batch, _: tokens(batch, 6)),
    "signal": signal,
    "volume": volume,
}
