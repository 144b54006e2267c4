"""Image files and text get the same predictions at every entrance. ImageAndTextTests.cs adds the .NET clients."""

import base64
import io
import json
import re
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pandas as pd
import pytest
import requests
from PIL import Image
from tiny_encoders import COLORS, VECTORS, color_classifier, text_encoder

import orleansml

PHOTOS, TEXTS = "media.colors", "media.words"
PREDICT = f"/api/v1/models/{PHOTOS}/predict"


@pytest.fixture(scope="module")
def key(silo, tmp_path_factory):
    """Imports the models, and returns a key that may only predict."""
    key = silo.project_key("media", "predictor")
    folder = tmp_path_factory.mktemp("media")
    for name, model, options in [
        (PHOTOS, color_classifier(), ["--labels", ",".join(COLORS), "--target", "label"]),
        (TEXTS, text_encoder(), []),
    ]:
        (folder / "model.onnx").write_bytes(model)
        silo.oml("model", "import", name, folder / "model.onnx", *options)
    return key


@pytest.fixture(scope="module")
def post(silo, key):
    def send(path, body, content_type=None, key=key):
        headers = {"Authorization": f"Bearer {key}", "Content-Type": content_type}
        content = {"json": body} if isinstance(body, dict) else {"data": body}
        return requests.post(silo.url + path, headers=headers, timeout=300, **content)

    return send


@pytest.fixture(scope="module")
def photos(tmp_path_factory):
    """More photos than one call of the model takes, in class folders."""
    folder = tmp_path_factory.mktemp("photos")
    random = np.random.default_rng(0)
    for channel, color in enumerate(COLORS):
        (folder / color).mkdir()
        for i, extension in enumerate(["jpg", "png", "webp"] * 3):
            pixels = random.integers(0, 100, (20 + i, 30, 3), np.uint8)
            pixels[..., channel] += 30 + 10 * i
            Image.fromarray(pixels).save(folder / color / f"{i}.{extension}")
    return sorted(folder.glob("*/*"))


def encode(path):
    return base64.b64encode(path.read_bytes()).decode()


def red(response):
    assert response.ok, response.text
    return [prediction["probabilities"]["red"] for prediction in response.json()["predictions"]]


def red_of_lines(text):
    rows = sorted(map(json.loads, text.splitlines()), key=lambda row: row["values"]["image"])
    return [row["prediction"]["probabilities"]["red"] for row in rows]


def test_every_entry_point_scores_photos_as_pillow_does(silo, key, post, photos, tmp_path):
    folder = photos[0].parents[1]
    served = [red(post(PREDICT, path.read_bytes(), "image/jpeg"))[0] for path in photos]
    scores = np.exp([np.mean(Image.open(path).resize((8, 8), Image.BILINEAR), (0, 1)) / 64 for path in photos])
    assert served == pytest.approx(scores[:, 0] / scores.sum(1), abs=0.005)

    silo.oml("dataset", "import", PHOTOS, folder)
    pd.DataFrame({"image": photos, "id": 1}).to_csv(tmp_path / "paths.csv", index=False)
    pipeline = {"steps": [{"name": "a", "model": PHOTOS}], "outputs": {"probabilities": "a.probabilities"}}
    assert silo.http("PUT", "/api/v1/pipelines/media.pipeline", pipeline)[0] < 300
    admin, predictor = orleansml.Client(silo.url, key=silo.key), orleansml.Client(silo.url, key=key)
    files = [encode(path) for path in photos]
    tensor = {"name": "image", "datatype": "BYTES", "shape": [len(files), 1], "data": files}
    lines = {"Authorization": f"Bearer {silo.key}", "Accept": "application/x-ndjson"}

    entrances = {
        "no content type": [red(post(PREDICT, path.read_bytes()))[0] for path in photos],
        "base64": red(post(PREDICT, {"instances": files})),
        "data URL": red(post(PREDICT, {"instances": [{"image": f"data:image/png;base64,{f}"} for f in files]})),
        "pipeline": red(post("/api/v1/models/media.pipeline/predict", {"instances": [[{"b64": f}] for f in files]})),
        "tensor": post(f"/v2/models/{PHOTOS}/infer", {"inputs": [tensor]}).json()["outputs"][0]["data"][::3],
        "folder": red_of_lines(silo.oml("predict", PHOTOS, "--file", folder, "--json", key=key).stdout),
        "table": red_of_lines(silo.oml("predict", PHOTOS, "--file", tmp_path / "paths.csv", "--json", key=key).stdout),
        "dataset": red_of_lines(
            requests.post(f"{silo.url}{PREDICT}/dataset?dataset={PHOTOS}", headers=lines, timeout=300).text
        ),
        "paths": predictor.predict(PHOTOS, photos).probability_red,
        "DataFrame": admin.predict(PHOTOS, pd.read_csv(tmp_path / "paths.csv")).probability_red,
    }
    for name, values in entrances.items():
        assert list(values) == pytest.approx(served, abs=1e-6), name

    pillow = predictor.predict(PHOTOS, [Image.open(photos[1])])
    row = json.loads(silo.oml("predict", PHOTOS, "--row", f"image=@{photos[1]}", "--json", key=key).stdout)
    assert [pillow.probability_red[0], row["predictions"][0]["probabilities"]["red"]] == pytest.approx([served[1]] * 2)

    silo.oml("model", "evaluate", PHOTOS, folder, "--min-accuracy", "1")
    (tmp_path / "compare.yaml").write_text(json.dumps({"model": PHOTOS, "dataset": PHOTOS, "split": "all"}))
    compared = json.loads(
        silo.oml("task", "create", "evaluate", tmp_path / "compare.yaml", "--follow", "--json").stdout
    )
    whole = compared["result"]["slices"][0]
    assert (whole["rows"], whole["metrics"]["accuracy"]) == (len(photos), 1)

    job = {"model": PHOTOS, "dataset": PHOTOS, "output": "media.scored", "keep": ["image"]}
    (tmp_path / "job.yaml").write_text(json.dumps(job))
    silo.oml("job", "create", tmp_path / "job.yaml", "--follow")
    silo.oml("dataset", "export", "media.scored", tmp_path / "scored.parquet")
    scored = pd.read_parquet(tmp_path / "scored.parquet")
    by_content = {image["bytes"]: p[0] for image, p in zip(scored.image, scored.probabilities, strict=True)}
    assert [by_content[path.read_bytes()] for path in photos] == pytest.approx(served, abs=1e-6)


def test_a_broken_photo_fails_only_its_own_request_or_row(silo, post, photos, tmp_path):
    good = photos[0].read_bytes()
    broken = good[:-60]
    model = "media.batched"
    (tmp_path / "model.onnx").write_bytes(color_classifier())
    silo.oml("model", "import", model, tmp_path / "model.onnx")
    # The batch closes only when all four requests are in it.
    (tmp_path / "policy.json").write_text('{"batching": {"maxBatchSize": 4, "maxQueueDelayMicroseconds": 10000000}}')
    silo.oml("model", "serving", model, tmp_path / "policy.json")

    with ThreadPoolExecutor(4) as callers:
        responses = list(callers.map(lambda f: post(f"/v2/models/{model}/infer", f), [good, broken, good, good]))
    assert [response.status_code for response in responses] == [200, 400, 200, 200]
    assert "truncated or damaged JPEG" in responses[1].text
    (statistics,) = silo.http("GET", f"/v2/models/{model}/stats")[1]["model_stats"]
    assert [statistics["inference_stats"][outcome]["count"] for outcome in ("success", "fail")] == [3, 0]

    (tmp_path / "broken.jpg").write_bytes(broken)
    paths = [tmp_path / "broken.jpg", photos[0], tmp_path / "absent.jpg"]
    (tmp_path / "paths.csv").write_text(f"image\nbroken.jpg\n{photos[0]}\nabsent.jpg\n")
    table = pd.read_csv(io.StringIO(silo.oml("predict", PHOTOS, "--file", tmp_path / "paths.csv").stdout))
    assert list(table.note.notna()) == [True, False, True]
    assert "damaged" in table.note[0]
    assert "absent.jpg" in table.note[2]

    with pytest.warns(orleansml.DataWarning, match="2 row"):
        frame = orleansml.Client(silo.url, key=silo.key).predict(PHOTOS, paths, errors="coerce")
    assert list(frame.prediction.isna()) == [True, False, True]


def test_the_console_and_the_api_take_a_large_photo(silo, post):
    file = io.BytesIO()
    pixels = np.random.default_rng(0).integers(0, [100, 256, 100], (3000, 4000, 3), np.uint8)
    Image.fromarray(pixels).save(file, "JPEG", quality=95)
    photo = file.getvalue()
    assert len(photo) > 8 << 20
    response = post(PREDICT, {"instances": [base64.b64encode(photo).decode()]})
    assert response.json()["predictions"][0]["label"] == "green"

    with requests.Session() as browser:
        browser.headers["Authorization"] = f"Bearer {silo.key}"
        address = f"{silo.url}/console/models/{PHOTOS}/versions/1/try"
        form = browser.get(address).text
        assert 'enctype="multipart/form-data"' in form
        hidden = dict(re.findall(r'type="hidden" name="([^"]+)" value="([^"]+)"', form))
        page = browser.post(address, hidden, files={"in.image": ("lawn.jpg", photo)}).text

    assert "<strong>green</strong>" in page
    assert "@lawn.jpg" in page
    assert len(page) < 1 << 20


def test_embeddings_have_the_format_of_openai(silo, post, tmp_path):
    request = {"model": TEXTS, "input": ["good bad good", "bad", "@good"]}
    expected = np.array([VECTORS[ids].sum(0) for ids in ([2, 3, 2], [3], [1, 2])])
    units = [pytest.approx(list(row / np.linalg.norm(row))) for row in expected]

    assert post("/v1/embeddings", request).json() == {
        "object": "list",
        "data": [{"object": "embedding", "index": i, "embedding": unit} for i, unit in enumerate(units)],
        "model": f"{TEXTS}@1",
        "usage": {"prompt_tokens": 6, "total_tokens": 6},
    }

    short = {"model": f"{TEXTS}@1", "input": "bad", "encoding_format": "base64", "dimensions": 2, "user": "u"}
    vector = np.frombuffer(base64.b64decode(post("/v1/embeddings", short).json()["data"][0]["embedding"]), "<f4")
    assert vector == pytest.approx(expected[1, :2] / np.linalg.norm(expected[1, :2]))

    (tmp_path / "good").write_text("bad")
    row = json.loads(silo.oml("predict", TEXTS, "--row", "text=@good", "--json", cwd=tmp_path).stdout)
    plain = post(f"/api/v1/models/{TEXTS}/predict", b"@good", "text/plain; charset=utf-8").json()
    assert [r["predictions"][0]["outputs"]["embedding"] for r in (row, plain)] == [list(expected[2])] * 2

    frame = orleansml.Client(silo.url, key=silo.key).predict(TEXTS, request["input"])
    assert np.array_equal(np.stack(frame.prediction), expected)
    assert silo.http("GET", f"/api/v1/models/{TEXTS}/versions/1")[1].get("unbatched", "") == ""


@pytest.mark.parametrize(
    ("change", "status", "message"),
    [
        ({"input": []}, 400, "1 to 2048"),
        ({"input": None}, 400, "expected a string"),
        ({"input": ["good", ""]}, 400, "input[1]"),
        ({"input": [[1, 2]]}, 400, "Token IDs"),
        ({"input": "\ud800"}, 400, "Unicode"),
        ({"dimensions": 4}, 400, "1 to 3"),
        ({"dimension": 2}, 400, "dimension"),
        ({"encoding_format": "int8"}, 400, "float or base64"),
        ({"model": None}, 400, "model"),
        ({"model": PHOTOS}, 400, "not an encoder"),
        ({"model": "media.absent"}, 404, "media.absent"),
        ({"model": "outside"}, 403, ""),
    ],
)
def test_embedding_errors_have_the_format_of_openai(post, change, status, message):
    response = post("/v1/embeddings", {"model": TEXTS, "input": "good"} | change)

    assert response.status_code == status, response.text
    assert response.json()["error"].keys() == {"message", "type", "param", "code"}
    assert message in response.json()["error"]["message"]


def test_the_list_of_models_has_the_encoders_that_a_key_may_use(silo, key):
    def listed(key):
        return requests.get(f"{silo.url}/v1/models", headers={"Authorization": f"Bearer {key}"}, timeout=300).json()

    roles = {"roles": [], "projectRoles": {"media": ["predictor"]}}
    restricted = silo.http("POST", "/api/v1/keys", {"name": "media.lister", "models": [PHOTOS], **roles})[1]["secret"]

    [model] = listed(key)["data"]
    assert model.pop("created") > 1e9
    assert model == {"id": TEXTS, "object": "model", "owned_by": "orleansml"}
    assert listed(restricted) == {"object": "list", "data": []}
    assert TEXTS not in str(listed(silo.project_key("media-other", "predictor")))
    assert listed("wrong")["error"]["code"] == "invalid_api_key"


def test_embeddings_follow_the_models_and_limits_of_a_key(silo, post):
    def code(key):
        return post("/v1/embeddings", {"model": TEXTS, "input": "good"}, key=key).json().get("error", {}).get("code")

    def create(name, **settings):
        roles = {"roles": [], "projectRoles": {"media": ["predictor"]}}
        status, created = silo.http("POST", "/api/v1/keys", {"name": name, **roles, **settings})
        assert status < 300, created
        return created["secret"]

    assert code("wrong") == "invalid_api_key"
    assert code(create("media.photos", models=[PHOTOS])) == "forbidden"
    limited = create("media.limited", limits={"requestsPerSecond": 0.01, "requestBurst": 1})
    assert [code(limited), code(limited)] == [None, "rate_limit_exceeded"]


@pytest.mark.parametrize(
    ("model", "body", "content_type", "status", "message"),
    [
        (PHOTOS, {"instances": ["photo.jpg"]}, None, 400, "does not open paths"),
        (PHOTOS, b"\0\0\0\x18ftypheic\0\0\0\0mif1heic", "image/heic", 400, "HEIC"),
        (PHOTOS, b"", "image/png", 400, "empty"),
        (PHOTOS, b"good", "text/plain", 415, "only input is text"),
        (TEXTS, b"\xff\xd8\xff", "image/jpeg", 415, "only input is an image"),
        (TEXTS, {"instances": [{"text": {"b64": "AAAA"}}]}, None, 400, "got a file"),
        (TEXTS, b'{"instances": ["good"]}', "text/plain", 415, "JSON request"),
        (TEXTS, b"caf\xe9", "text/plain", 400, "UTF-8"),
        (TEXTS, b"g\0", "text/plain; charset=utf-16", 415, "charset=utf-8"),
    ],
)
def test_a_body_of_the_wrong_kind_is_rejected(post, model, body, content_type, status, message):
    response = post(f"/api/v1/models/{model}/predict", body, content_type)

    assert response.status_code == status, response.text
    assert message in response.text


@pytest.mark.usefixtures("key", "silo_environment")
def test_exports_say_that_the_file_takes_tensors(oml):
    import mlflow

    assert "token IDs, not text" in oml("model", "export", TEXTS, "words.onnx").stderr
    with pytest.raises(NotImplementedError, match="preprocessed tensors"):
        mlflow.pyfunc.load_model(f"models:/{TEXTS}/1")
