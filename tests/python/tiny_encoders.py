"""Models with preprocessing whose outputs are easy to compute. Run this file to write their copies for the C# tests."""

import json

import numpy as np
import onnx
from silos import ROOT

COLORS = ["red", "green", "blue"]
VECTORS = np.arange(12, dtype=np.float32).reshape(4, 3)


def color_classifier():
    """Returns the softmax of an image's mean color, divided by 64."""
    graph = """colors (float[N, 8, 8, 3] pixels) => (float[N, 3] probabilities) <float scale = {64}> {
        mean = ReduceMean<axes = [1, 2], keepdims = 0>(pixels)
        scores = Div(mean, scale)
        probabilities = Softmax(scores)
    }"""
    return _build(graph, {"type": "image", "name": "image", "tensor": "pixels", "resize": {"height": 8, "width": 8}})


def color_encoder():
    """Returns a projection of an image's mean color."""
    graph = """vision (float[N, 8, 8, 3] pixels) => (float[N, 2] embedding)
        <float[3, 2] weight = {0.01, 0, 0, 0.01, -0.01, -0.01}> {
        mean = ReduceMean<axes = [1, 2], keepdims = 0>(pixels)
        embedding = MatMul(mean, weight)
    }"""
    return _build(graph, {"type": "image", "name": "image", "tensor": "pixels", "resize": {"height": 8, "width": 8}})


def exported_color_encoder():
    """Returns an image's mean color, from a graph without preprocessing, as Hugging Face exports it."""
    graph = """vision (float[N, 3, 8, 8] pixel_values) => (float[N, 3] pooler_output) {
        pooler_output = ReduceMean<axes = [2, 3], keepdims = 0>(pixel_values)
    }"""
    return _parse(graph).SerializeToString()


def text_encoder():
    """Returns the sum of the tokens' rows in VECTORS."""
    graph = """words (int64[N, T] ids, float[N, T] mask) => (float[N, 3] embedding)
        <float[4, 3] vectors = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}, int64[1] one = {1}, int64[1] two = {2}> {
        tokens = Gather(vectors, ids)
        weights = Unsqueeze(mask, two)
        masked = Mul(tokens, weights)
        embedding = ReduceSum<keepdims = 0>(masked, one)
    }"""
    model = {"type": "WordPiece", "unk_token": "[UNK]", "vocab": {"[PAD]": 0, "[UNK]": 1, "good": 2, "bad": 3}}
    tokenizer = json.dumps({"pre_tokenizer": {"type": "BertPreTokenizer"}, "model": model})
    step = {"type": "text", "name": "text", "tokenizer": tokenizer, "maxTokens": 128, "ids": "ids", "mask": "mask"}
    return _build(graph, step)


def _parse(graph):
    return onnx.parser.parse_model('<ir_version: 8, opset_import: ["": 17]>' + graph)


def _build(graph, step):
    model = _parse(graph)
    onnx.helper.set_model_props(model, {"orleansml.preprocessing": json.dumps({"inputs": [step]})})
    return model.SerializeToString()


if __name__ == "__main__":
    folder = ROOT / "tests/OrleansMl.Cases.Tests/Cases/preprocessing"
    folder.mkdir(exist_ok=True)
    (folder / "colors.onnx").write_bytes(color_classifier())
    (folder / "words.onnx").write_bytes(text_encoder())
    (ROOT / "tests/OrleansMl.Console.Tests/ActionForms/color-encoder.onnx").write_bytes(exported_color_encoder())
