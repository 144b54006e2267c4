"""The npm package in src/typescript: its own tests, its preprocessing against Python's, and its example apps."""

import json
import os
import runpy
import secrets
import subprocess
import unicodedata

import javascript_devices
import numpy as np
import onnx
import pytest
from silos import ROOT


def call(module, function, argument):
    """Calls a JavaScript function with a module of the package and a JSON argument."""
    script = f"""
        import * as module from "./dist/{module}.js";
        import {{ json }} from "node:stream/consumers";
        console.log(JSON.stringify(({function})(module, await json(process.stdin))));"""
    command = ["node", "--input-type=module", "--eval", script]
    output = subprocess.check_output(command, cwd=javascript_devices.build(), input=json.dumps(argument), text=True)
    return json.loads(output)


def test_the_package_passes_its_tests_with_a_silo(silo, tmp_path):
    model = onnx.parser.parse_model("""<ir_version: 8, opset_import: ["": 17]>
        linear (float[N, 90001] x) => (float[N, 3] logits) { logits = Gemm<transB = 1>(x, weight, bias) }""")
    for name, shape in [("weight", (3, 90_001)), ("bias", 3)]:
        values = np.random.default_rng(0).normal(0, 0.01, shape).astype(np.float32)
        model.graph.initializer.append(onnx.numpy_helper.from_array(values, name))
    onnx.save(model, tmp_path / "linear.onnx")
    silo.oml("model", "import", "typescript-linear", tmp_path / "linear.onnx")

    tests = javascript_devices.build().glob("test/*.test.mjs")
    command = ["node", "--test", "--test-reporter=spec", "--test-timeout=400000", *tests]
    subprocess.run(command, env={**os.environ, **silo.environment()}, check=True)


def test_token_ids_equal_those_of_hugging_face():
    reference = runpy.run_path(ROOT / "tests/OrleansMl.Engines.Torch.Tests/Tokenizers/reference_tokens.py")

    # Hugging Face's Unicode tables are older than JavaScript's.
    def is_stable(character):
        category = unicodedata.category(character)
        is_old = category == unicodedata.ucd_3_2_0.category(character)
        return category == "Lo" or character in reference["SAMPLES"] or is_old

    texts = ["".join(filter(is_stable, text)) for text in reference["generate_texts"]()[-500:]]
    encode = """({ Tokenizer }, [file, texts]) => {
        const tokenizer = new Tokenizer(JSON.parse(file));
        return texts.map((text) => tokenizer.encode(text, 32));
    }"""
    encode_pairs = """({ Tokenizer }, [file, texts, limit]) => {
        const tokenizer = new Tokenizer(JSON.parse(file));
        return texts.slice(1).map((text, i) => Object.values(tokenizer.encodePair(texts[i], text, limit)));
    }"""

    for family, tokenizer in reference["families"](texts[:400]).items():
        tokenizer.add_special_tokens([reference["AddedToken"]("<mask>", lstrip=True, rstrip=True)])
        tokenizer.add_tokens([reference["AddedToken"]("OrleansMl", single_word=True)])
        tokenizer.enable_truncation(32)

        for text, ids in zip(texts, call("text/tokenizer", encode, [tokenizer.to_str(), texts]), strict=True):
            assert ids == tokenizer.encode(text).ids, (family, ascii(text))

        pairs = call("text/tokenizer", encode_pairs, [tokenizer.to_str(), texts[:100], reference["PAIR_TOKENS"]])
        assert pairs == reference["encode_pairs"](tokenizer, texts[:100]), family


@pytest.mark.parametrize(
    ("name", "source", "result", "edge"),
    [("bilinear", "RGB", "RGB", 16), ("bicubic", "RGBA", "L", 21), ("lanczos", "L", "RGB", 60)],
)
def test_images_are_resized_as_by_pillow(name, source, result, edge):
    from PIL import Image

    image = Image.fromarray(np.random.default_rng(0).integers(60, 190, (37, 53, 4), np.uint8)).convert(source)
    on_white = Image.alpha_composite(Image.new("RGBA", image.size, "white"), image.convert("RGBA")).convert("RGB")
    resized = on_white.resize((edge * 53 // 37, edge), Image.Resampling[name.upper()])
    left, top = (resized.width - 14) // 2, (edge - 12) // 2
    expected = np.ravel(resized.crop((left, top, left + 14, top + 12)).convert(result))

    resize = {"height": 12, "width": 14, "shortestEdge": edge, "channels": len(result), "filter": name}
    function = "({ readImage, resizeImage }, [pixels, resize]) => [...resizeImage(readImage(pixels), resize)]"
    actual = call("model/images", function, [np.asarray(image).tolist(), resize])

    np.testing.assert_allclose(actual, expected, atol=1)


def test_both_example_apps_train_on_raw_rows_and_predict_as_the_cluster_does(silo, tmp_path):
    import pandas as pd

    name = f"typescript-{secrets.token_hex(4)}"
    table = pd.read_csv(ROOT / "examples/parcels.csv").head(200)
    # WebAssembly's StringNormalizer would lowercase these capitals, which the cluster's leaves unchanged.
    table["remark"] = [f"{['Ärger Über Paket', 'Всё OK'][row % 2]} {row}" for row in table.index]
    table.loc[::7, "weight_kg"] = None
    table.to_csv(tmp_path / "rows.csv", index=False)
    table.to_json(tmp_path / "rows.json", orient="records")
    silo.oml("dataset", "import", name, tmp_path / "rows.csv")

    types = {"ordered": "date", "carrier": "category", "weight_kg": "number", "express": "binary", "remark": "text"}
    training = {
        "model": name,
        "dataset": name,
        "model_type": "network",
        "input_features": [{"name": column, "type": kind} for column, kind in types.items()],
        "output_features": [{"name": "late", "type": "binary"}],
        "trainer": {"epochs": 1},
    }
    job = {
        "name": name,
        "model": {"config": json.dumps(training), "graph": True},
        # The cluster would spread out the check-ins if the devices of other tests were eligible too.
        "cohort": {"labels": {"test": [name]}, "size": 2, "quorum": 2, "overprovision": 1},
        "secure": {"enabled": False},
        "stop": {"rounds": 2},
    }
    status, response = silo.http("POST", "/api/v1/federated/jobs", job)
    assert status < 300, response

    app = javascript_devices.install(tmp_path / "app")
    token = silo.http("POST", "/api/v1/federated/enrolments", {"labels": {"test": name}})[1]["token"]
    devices = []
    try:
        for start in (javascript_devices.start_browser, javascript_devices.start_node):
            devices.append(start(app, silo.url, name, tmp_path / "rows.json", tmp_path / start.__name__, token))
        predictions = [json.loads(device.communicate(timeout=300)[0]) for device in devices]
    finally:
        for device in devices:
            device.kill()

    table.head(1).to_csv(tmp_path / "first.csv", index=False)
    silo.oml("predict", f"{name}@latest", "--file", tmp_path / "first.csv", "--output", tmp_path / "served.csv")
    served = pd.read_csv(tmp_path / "served.csv")["predicted_late_probability"][0]
    assert [prediction["late_probability"] for prediction in predictions] == pytest.approx([served] * 2, abs=1e-5)


def test_the_guide_shows_the_example_apps():
    guide = (ROOT / "docs/guides/federated/typescript-device.md").read_text()
    for path in ("federated-node/device.mjs", "federated-browser/worker.ts"):
        app = (ROOT / "examples" / path).read_text()
        assert app in guide
        assert len(app.splitlines()) <= 30
