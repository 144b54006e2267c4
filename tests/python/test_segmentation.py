"""Semantic segmentation, compared with PyTorch, Pillow and scikit-learn."""

import base64
import copy
import io
import json
import sys
from functools import partial

import javascript_devices
import numpy as np
import pandas as pd
import pytest
import task_consumers
import task_parity as parity
import torch
import transformers
from federated_jobs import enrolment_token, submit
from PIL import Image, ImageOps
from silos import ROOT
from sklearn.metrics import jaccard_score
from task_parity import ROWS, TOLERANCE, Task
from test_federated_lora import DOTNET_APP
from test_mixed_devices import start
from torch.nn import functional

import orleansml
from orleansml.device._images import resize_mask

OUTPUT = {"name": "mask", "type": "semantic_segmentation"}
CLASSES = ["road", "tree", "sky"]
COLORS = np.array([[250, 10, 10], [10, 250, 10], [10, 10, 250]], np.uint8)
HEIGHT, WIDTH = 16, 24
PROCESSOR = transformers.SegformerImageProcessor(size={"height": HEIGHT, "width": WIDTH})
FILES = {"image": "image", "mask": "image"}


def scene(random, height=HEIGHT, width=WIDTH, classes=3):
    """Returns an image with two rectangles, whose colors are their classes, and its mask."""
    mask = np.zeros((height, width), np.uint8)
    for label in random.integers(1, classes, 2):
        top, left = random.integers(0, height // 2), random.integers(0, width // 2)
        mask[top : top + height // 2, left : left + width // 3] = label
    return Image.fromarray(COLORS[mask]), mask


def palette(mask):
    image = Image.fromarray(mask)
    image.putpalette(np.random.default_rng(0).integers(0, 256, 768, np.uint8).tobytes())
    return image


def oriented(image, orientation):
    image.getexif()[0x0112] = orientation
    return image


def save(path, image):
    path.parent.mkdir(parents=True, exist_ok=True)
    image.save(path, exif=image.getexif())
    return str(path)


def write_pairs(folder, pairs):
    return pd.DataFrame(
        {"image": save(folder / f"images/{i}.png", image), "mask": save(folder / f"masks/{i}.png", mask)}
        for i, (image, mask) in enumerate(pairs)
    )


def tensors(rows):
    images, masks = ([Image.open(path) for path in rows[column]] for column in FILES)
    labels = np.stack([mask.resize((WIDTH, HEIGHT), Image.Resampling.NEAREST) for mask in masks])
    return PROCESSOR(images, return_tensors="pt")["pixel_values"], torch.tensor(labels).long()


def classify(logits, size):
    return functional.interpolate(logits, size, mode="bilinear").argmax(1).numpy()


def scores(version, split):
    return next(each for each in version.raw["evaluations"] if each["split"] == split)


def train(client, model, dataset, start_from, trainer, **output):
    keys = {"input_features": "all", "output_features": [OUTPUT | output], "progress": False}
    return client.train(model=model, dataset=dataset, start_from=start_from, trainer=trainer, **keys)


def check_scores(version, task, module):
    pixels, labels = tensors(task.rows)
    is_labeled = labels.numpy() != 255
    actual, predicted = labels.numpy()[is_labeled], classify(module(pixels).logits, (HEIGHT, WIDTH))[is_labeled]
    expected, reported = jaccard_score(actual, predicted, average=None), scores(version, "train")["metrics"]

    assert 0.2 < reported["mean_iou"] < 0.9
    assert reported["mean_iou"] == pytest.approx(expected.mean(), abs=5e-4)
    assert [reported[f"iou_{name}"] for name in CLASSES] == pytest.approx(expected, abs=1e-3)
    assert reported["pixel_accuracy"] == pytest.approx((actual == predicted).mean(), abs=5e-4)


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def task(client, tmp_path_factory):
    """A SegFormer that keeps its layer, and a table of palette and gray masks with ignored pixels."""
    torch.manual_seed(0)
    blocks = {"depths": [1, 1], "sr_ratios": [2, 1], "hidden_sizes": [8, 8], "num_attention_heads": [1, 2]}
    config = transformers.SegformerConfig(
        num_encoder_blocks=2,
        decoder_hidden_size=8,
        classifier_dropout_prob=0,
        drop_path_rate=0,
        initializer_range=0.2,
        id2label=dict(enumerate(CLASSES)),
        **blocks | {"patch_sizes": [7, 3], "strides": [4, 2], "mlp_ratios": [1, 1]},
    )
    module = transformers.SegformerForSemanticSegmentation(config).eval()
    client.deploy(module, "masks-own", torch.randn(2, 3, HEIGHT, WIDTH), image_processor=PROCESSOR)

    # Pillow rounds differently, so the images that must be resized have one color.
    random, pairs = np.random.default_rng(0), []
    for row in range(ROWS):
        image, mask = scene(random) if row % 4 else scene(random, 23, 37)
        mask[:, : row % 7] = 255
        image = image if row % 4 else Image.new("RGB", image.size, (row, 90, 30))
        pairs.append((image, palette(mask) if row % 3 else Image.fromarray(mask)))

    def loss(model, part):
        return model(*tensors(part)).loss

    rows = write_pairs(tmp_path_factory.mktemp("scenes"), pairs)
    task = Task("masks-own", module, rows, loss, OUTPUT, ["image"], "mask")
    client.import_dataset(task.dataset, rows.assign(site=parity.SITES), kinds=FILES, validation=0, test=0)
    return task


@pytest.fixture(scope="module")
def lookup(client):
    """A plain graph that classifies each pixel by its color, and is undecided about black."""
    module = torch.nn.Conv2d(3, 3, 1, bias=False)
    module.weight.data = 20 * torch.eye(3)[:, :, None, None]
    steps = {"image": {"resize": 30}, "segmentation": True}
    return client.deploy(module, "masks-lookup", torch.rand(2, 3, HEIGHT, WIDTH), preprocessing=steps)


def test_twenty_central_steps_agree_with_pytorch_and_scikit_learn(client, task):
    version, expected = client.get_model(parity.train_centrally(client, task).model), parity.descend(task, task.rows)

    assert parity.update_error(client, version.id, task, expected) < TOLERANCE
    check_scores(version, task, expected)


def test_a_round_of_fedavg_agrees_with_pytorch_and_scikit_learn(silo, client, task, tmp_path):
    version = parity.simulate_round(silo, task, tmp_path, evaluation={"dataset": task.dataset, "split": "train"})
    expected = parity.federated_average(task)

    assert parity.update_error(client, version, task, expected) < TOLERANCE
    check_scores(client.get_model(version), task, expected)


def test_all_three_sdks_train_on_raw_masks_with_secure_aggregation(silo, client, task, tmp_path, request):
    job, token = "masks-mixed", enrolment_token(silo, "default")
    apps = [
        partial(start, tmp_path, ["dotnet", DOTNET_APP]),
        partial(start, tmp_path, [sys.executable, ROOT / "examples/federated-python/device.py"]),
        partial(javascript_devices.start_node, javascript_devices.link(tmp_path / "app")),
    ]
    secure = {"enabled": True, "ring_bits": 64, "levels": 2**24}
    submit(silo, silo.key, job, len(apps), 1, secure=secure, **parity.job_of(task, job))

    devices, parts = [], [task.rows[site:24:3] for site in range(len(apps))]
    for site, (launch, rows) in enumerate(zip(apps, parts, strict=True)):
        examples = tmp_path / f"{site}.json"
        examples.write_text(rows.map(lambda path: np.asarray(Image.open(path)).tolist()).to_json(orient="records"))
        devices.append(launch(silo.url, job, examples, tmp_path / f"{site}-store", token))
        request.addfinalizer(devices[-1].kill)

    states, expected = [parity.descend(task, rows).state_dict() for rows in parts], copy.deepcopy(task.module)
    expected.load_state_dict({name: sum(state[name] for state in states) / len(states) for name in states[0]})
    assert [device.wait(400) for device in devices] == [0, 0, 0]
    assert parity.update_error(client, f"{job}@1", task, expected) < TOLERANCE


def test_the_consumers_of_models_agree(silo, client, task, tmp_path):
    task_consumers.check(silo, client, task, tmp_path, kinds=FILES)


def test_served_masks_have_the_size_of_their_upright_images(silo, client, task, tmp_path):
    random, version = np.random.default_rng(1), client.get_model(task.start)
    images = [scene(random)[0], scene(random, 91, 50)[0], oriented(scene(random, 40, 70)[0], 6), scene(random, 3, 5)[0]]
    paths = [save(tmp_path / f"photos/{i}.png", image) for i, image in enumerate(images)]

    masks = list(version.predict(paths)["prediction"])

    for mask, image in zip(masks, map(ImageOps.exif_transpose, images), strict=True):
        logits = task.module(**PROCESSOR(image, return_tensors="pt")).logits
        assert mask.shape == image.size[::-1]
        assert (mask == classify(logits, mask.shape)[0]).mean() > 0.99
    assert len(np.unique(masks[1])) > 1

    silo.oml("predict", version.id, "--file", tmp_path / "photos", "--masks", tmp_path / "masks")
    assert all(np.array_equal(Image.open(tmp_path / f"masks/{i}.png"), mask) for i, mask in enumerate(masks))

    body = {"instances": [{"image": {"b64": base64.b64encode((tmp_path / "photos/2.png").read_bytes()).decode()}}]}
    _, response = silo.http("POST", f"/api/v1/models/{version.name}/predict", body)
    file = base64.b64decode(response["predictions"][0]["outputs"]["mask"].removeprefix("data:image/png;base64,"))
    assert np.array_equal(Image.open(io.BytesIO(file)), masks[2])


def test_every_kind_of_png_mask_is_read_and_moves_with_its_image(client, lookup, tmp_path):
    def transparent(mask):
        image = palette(mask)
        image.info["transparency"] = 0
        return image

    def two_bits(mask):
        image = Image.fromarray(mask)
        image.putpalette(COLORS.tobytes())
        return image

    kinds = [
        transparent,
        two_bits,
        lambda mask: Image.fromarray(mask.astype(np.uint16)),
        lambda mask: Image.fromarray(mask).convert("RGBA"),
        lambda mask: oriented(Image.fromarray(np.rot90(mask)), 6),
    ]
    random = np.random.default_rng(2)
    pairs = [(image, kind(mask)) for kind in kinds * 4 for image, mask in [scene(random)]]
    write_pairs(tmp_path, pairs)
    with pytest.warns(orleansml.DataWarning, match="palette .* differs"):
        client.import_dataset("masks-kinds", tmp_path, validation=0, test=0)

    def training_loss(name, **augmentation):
        moves = {"horizontal_flip": True, "crop_padding": 5, "brightness": 0.1}
        trainer = {"epochs": 1, "optimizer": {"learning_rate": 1e-6}, "augmentation": moves | augmentation}
        run = train(client, name, "masks-kinds", lookup.id, trainer)
        assert scores(client.get_model(run.model), "train")["metrics"]["mean_iou"] == 1
        return run.history().query("series == 'step'").loss.max()

    # Erased pixels keep their labels, which shows that augmentation is applied.
    assert training_loss("masks-moved") < 1e-4
    assert training_loss("masks-erased", erase=1) > 0.05


def test_a_cropping_encoder_learns_binary_masks_and_continues_on_devices(silo, client, tmp_path):
    torch.manual_seed(0)
    encoder = torch.nn.Sequential(torch.nn.Conv2d(3, 8, 3, padding=1), torch.nn.ReLU())
    client.deploy(encoder, "masks-encoder", torch.rand(2, 3, 16, 16), preprocessing={"image": {"resize": 20}})
    random = np.random.default_rng(3)
    scenes = [scene(random, 32, 64, classes=2) for _ in range(50)]
    for i, (image, mask) in enumerate(scenes):
        split = "train" if i < 40 else "test"
        save(tmp_path / f"data/{split}/images/{i}.jpg", image)
        save(tmp_path / f"data/{split}/masks/{i}_mask.png", Image.fromarray(255 * mask))
    silo.oml("dataset", "import", "masks-binary", tmp_path / "data")

    trainer = {"epochs": 20, "optimizer": {"learning_rate": 0.05}}
    version = client.get_model(train(client, "masks-new", "masks-binary", "masks-encoder", trainer).model)
    image, mask = scenes[-1]

    assert scores(version, "test")["baseline"]["mean_iou"] < 0.6
    assert scores(version, "test")["metrics"]["mean_iou"] > 0.85
    assert (version.predict([image])["prediction"][0] == 255 * mask).mean() > 0.93

    job = {"name": "masks-fl", "model": {"start": version.id, "register_as": "masks-fl"}, "stop": {"rounds": 1}}
    job |= {"cohort": {"size": 2, "quorum": 2}, "evaluation": {"dataset": "masks-binary", "split": "test"}}
    data = {"type": "dataset", "name": "masks-binary", "inputs": ["image"], "target": "mask"}
    (tmp_path / "job.yaml").write_text(json.dumps(job))
    (tmp_path / "simulation.yaml").write_text(json.dumps({"job": "job.yaml", "devices": 2, "data": data}))
    silo.oml("federated-job", "simulate", tmp_path / "simulation.yaml")
    assert scores(client.get_model("masks-fl@1"), "test")["metrics"]["mean_iou"] > 0.85


def test_other_classes_replace_the_final_layer(client, task):
    version, layer = task.start, task.module.decode_head.classifier
    for name, classes in [("masks-four", [*CLASSES, "car"]), ("masks-five", [*CLASSES, "car", "bus"])]:
        version = train(client, name, task.dataset, version, {"epochs": 1}, classes=classes).model
        with pytest.warns(orleansml.DeploymentWarning, match="new head"):
            heads = client.load_weights(version, copy.deepcopy(task.module)).heads

        assert heads["heads.mask.0.weight"].shape == (len(classes), layer.in_channels)


def test_an_import_names_each_unusable_pair(client, tmp_path):
    image, mask = scene(np.random.default_rng(4))
    gray = Image.fromarray(mask)
    pairs = [(image, gray), (image, image), (image, gray.resize((8, 8))), (oriented(image.copy(), 6), gray)]
    write_pairs(tmp_path, [*pairs, (oriented(image.copy(), 3), gray)])
    for name in ("images/lossy.png", "masks/lossy.jpg", "images/alone.png", "masks/orphan.png"):
        save(tmp_path / name, gray)

    with pytest.raises(orleansml.OrleansMlError) as error:
        client.import_dataset("masks-bad", tmp_path)

    for cause in (
        "'masks/1.png' has RGB colors",
        "'masks/2.png' has 8 × 8 pixels, expected its image's 24 × 16.",
        "expected its image's 16 × 24. The image has an EXIF rotation",
        "'masks/lossy.jpg' is a JPEG file",
        "'images/alone.png' has no mask",
        "'masks/orphan.png' has no image",
    ):
        assert cause in str(error.value)
    with pytest.warns(orleansml.DataWarning) as warnings:
        assert client.import_dataset("masks-bad", tmp_path, skip_bad_images=True).raw["rows"] == 2
    assert any("by EXIF, such as 'images/4.png'" in str(warning.message) for warning in warnings)


@pytest.mark.parametrize(
    ("name", "change", "output", "message"),
    [
        ("range", lambda mask: mask + 1, {"classes": CLASSES}, "has the value 3, expected one of 0, 1, 2, or 255"),
        ("levels", lambda mask: mask * 127, {"ignore_index": 1}, "do not look like class indices"),
        ("colors", lambda mask: COLORS[mask], {}, "holds no masks"),
        ("size", lambda mask: mask[1:], {}, "row 1 .* has 24 × 15 pixels, expected its image's 24 × 16"),
    ],
)
def test_training_rejects_masks_that_do_not_fit(client, task, tmp_path, name, change, output, message):
    random = np.random.default_rng(5)
    pairs = [(image, Image.fromarray(change(mask))) for image, mask in (scene(random) for _ in range(8))]
    client.import_dataset(f"masks-{name}", write_pairs(tmp_path, pairs), kinds=FILES, validation=0, test=0)

    with pytest.raises(orleansml.OrleansMlError, match=message):
        train(client, f"masks-{name}", f"masks-{name}", "masks-own", {"epochs": 1}, **output)


def test_a_python_device_reads_palettes_and_rejects_unknown_values():
    image, mask = scene(np.random.default_rng(6), 23, 37)
    column = {"shape": [HEIGHT, WIDTH], "maskEncoding": {"values": [2, 1, 0]}}

    expected = np.asarray(Image.fromarray(2 - mask).resize((WIDTH, HEIGHT), Image.Resampling.NEAREST))
    assert np.array_equal(resize_mask(palette(mask), image, column), expected)
    for wrong, message in [(mask + 253, "but not 253"), (image, "RGB colors"), (mask.T, "37 × 23 pixels")]:
        with pytest.raises(orleansml.InvalidInputError, match=message):
            resize_mask(wrong, image, column)
