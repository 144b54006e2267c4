"""The photo tutorial and the README's example work as printed, on generated photos and a mock of Hugging Face."""

import functools
import json
import threading
from http.server import HTTPServer, SimpleHTTPRequestHandler

import numpy as np
import pytest
import torch
import transformers
from manual_runner import read_blocks
from PIL import Image
from silos import ROOT
from test_manual import run

COLORS = {"daisy": (200, 200, 200), "roses": (190, 20, 20), "sunflowers": (200, 190, 0), "tulips": (40, 20, 200)}
REPOSITORY, COMMIT = "Xenova/resnet-50", "a" * 40

pytestmark = pytest.mark.filterwarnings("ignore::DeprecationWarning", "ignore::torch.jit.TracerWarning")


@pytest.fixture(scope="module")
def hub(tmp_path_factory):
    root = tmp_path_factory.mktemp("hub")
    files = root / REPOSITORY / "resolve" / COMMIT
    (files / "onnx").mkdir(parents=True)

    torch.manual_seed(0)
    config = transformers.ResNetConfig(embedding_size=8, hidden_sizes=[16, 32], depths=[1, 1], num_labels=10)
    config.save_pretrained(files)
    transformers.ConvNextImageProcessor(size={"shortest_edge": 32}, crop_pct=0.875).save_pretrained(files)
    torch.onnx.export(
        transformers.ResNetForImageClassification(config).eval(),
        torch.zeros(2, 3, 32, 32),
        files / "onnx" / "model.onnx",
        input_names=["pixel_values"],
        output_names=["logits"],
        dynamic_axes={"pixel_values": dict(enumerate(["batch_size", "num_channels", "height", "width"]))},
        dynamo=False,
    )

    listing = root / "api" / "models" / REPOSITORY / "revision" / "main"
    listing.parent.mkdir(parents=True)
    siblings = [{"rfilename": str(file.relative_to(files))} for file in files.rglob("*.*")]
    listing.write_text(json.dumps({"sha": COMMIT, "siblings": siblings}))

    with HTTPServer(("127.0.0.1", 0), functools.partial(SimpleHTTPRequestHandler, directory=root)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def folder(tmp_path):
    random = np.random.default_rng(0)

    def save(path, label):
        path.parent.mkdir(parents=True, exist_ok=True)
        pixels = random.integers(0, 30, (*random.integers(40, 90, 2), 3)) + random.integers(0, 25, 3) + COLORS[label]
        Image.fromarray(pixels.astype(np.uint8)).save(path)

    for label in COLORS:
        for i in range(30):
            save(tmp_path / ("more-photos" if label == "tulips" else "photos") / label / f"{i}.jpg", label)
    save(tmp_path / "rose.jpg", "roses")
    save(tmp_path / "tulip.jpg", "tulips")
    return tmp_path


def test_the_tutorial_and_the_readme_classify_photos(start_silo, hub, folder):
    [example] = [block.text for block in read_blocks(ROOT / "README.md") if "photos/" in block.text]
    tutorial = (ROOT / "docs" / "tutorials" / "photos.md").read_text()
    page = folder / "page.md"
    page.write_text(f"{tutorial}\n```sh\n{example}```\n```sample\n0 roses 0.9\n```\n")

    # On the shared silo, `oml auto` in other tests would pick up the encoder.
    code, printed = run(page, folder, {**start_silo().environment(), "HF_ENDPOINT": hub})

    assert code == 0, printed
