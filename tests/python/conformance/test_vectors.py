"""An SDK's uploads equal docs/reference/device-vectors.json."""

import json

import numpy as np
import pytest
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from silos import ROOT

from .neighbors import SECURE, Neighbors, agree, combine, derive, mask, public_key, remove_masks
from .scripted import NUMBER_TARGET, example, graph

VECTORS = json.loads((ROOT / "docs/reference/device-vectors.json").read_text())
DTYPES = {"F32": np.float32, "U8": np.uint8, "I32": np.int32}
RING_SETTINGS = ("ringBits", "levels", "valueRange")

unhex = bytes.fromhex


def test_the_scripted_neighbors_compute_the_vectors():
    for case in VECTORS["keys"]:
        assert derive(unhex(case["secret"]), case["purpose"], case["group"], case["a"], case["b"]).hex() == case["key"]
    for case in VECTORS["agreements"]:
        assert public_key(unhex(case["privateKey"])).hex() == case["publicKey"]
        assert agree(unhex(case["privateKey"]), unhex(case["peerPublicKey"])).hex() == case["secret"]
    for case in VECTORS["masks"]:
        stream = mask(unhex(case["key"]), case["ringBits"], case["offset"] + case["count"])
        assert stream[case["offset"] :].tobytes().hex() == case["mask"]
    for case in VECTORS["shares"]:
        shares = list(enumerate(map(unhex, case["shares"]), 1))
        assert combine(dict(shares[-case["threshold"] :])).hex() == case["secret"]
    for case in VECTORS["sealedShares"]:
        opened = AESGCM(unhex(case["key"])).decrypt(unhex(case["nonce"]), unhex(case["sealed"]), None)
        assert opened.hex() == case["plaintext"]

    for case in VECTORS["maskedUpdates"]:
        masked = np.frombuffer(unhex(case["ring"]), f"<i{case['ringBits'] // 8}")
        keys = {each["device"]: unhex(each["maskPublicKey"]) for each in case["neighbors"]}
        secrets = unhex(case["self"]), unhex(case["maskPrivateKey"])
        ring = remove_masks(masked, case["group"], case["device"], *secrets, keys)
        assert ring.tobytes().hex() in [each["ring"] for each in VECTORS["rings"]]


@pytest.mark.parametrize("case", VECTORS["rings"])
def test_a_secure_update_has_the_right_shares_masks_and_ring(gateway, install, case):
    gateway.neighbors = Neighbors()
    secure = SECURE | {name: case[name] for name in RING_SETTINGS}
    gateway.open_round(gateway.model({"w": np.zeros(len(case["values"]))}), secure=secure)

    assert install([example(w=case["values"])] * case["weight"]).take_part()["accepted"]

    assert gateway.neighbors.unmask(gateway.update["ring"]).tobytes().hex() == case["ring"]


@pytest.mark.parametrize("case", VECTORS["encodings"], ids=lambda case: case["update"]["encoding"])
def test_an_update_is_encoded(gateway, install, case):
    model = gateway.model({each["name"]: np.zeros(each["shape"]) for each in case["tensors"]})
    gateway.open_round(model, update=case["update"])

    assert install([example(**{each["name"]: each["values"] for each in case["tensors"]})]).take_part()["accepted"]

    actual = {name: (each.dtype, list(each.shape), each.ravel().tolist()) for name, each in gateway.update.items()}
    assert actual == {each["name"]: (DTYPES[each["dtype"]], each["shape"], each["values"]) for each in case["encoded"]}


@pytest.mark.parametrize("case", VECTORS["randomMasks"])
def test_a_random_mask_selects_the_right_weights(gateway, install, case):
    encoding = {"encoding": "randomMask", "share": case["share"], "seed": int(case["seed"])}
    gateway.open_round(gateway.model({"w": -np.arange(case["length"])}, columns={"w": [1]}), update=encoding)

    assert install([example(w=0)]).take_part()["accepted"]

    assert gateway.update["values"].tolist() == case["indices"]


@pytest.mark.parametrize("case", VECTORS["statistics"])
def test_columns_are_counted(gateway, install, case):
    gateway.open_round(gateway.model({"w": [0]}), measure=case["measure"])

    assert install(case["examples"]).take_part()["accepted"]

    assert gateway.update["measurement"] == pytest.approx(case["sums"], rel=1e-5, abs=1e-5)


@pytest.mark.parametrize("case", VECTORS["evaluations"])
def test_models_are_scored_on_the_usable_examples(gateway, install, case):
    # An example holds the outputs of both models, and the weights select one of them.
    outputs = np.stack([case["outputs"][0], case["outputs"][-1]], axis=-1)
    width = outputs.shape[1]
    inputs = ["float[2] w", f"float[N, {width}, 2] column_w"]
    inference = graph(inputs, [f"float[N, {width}] output"], "output = MatMul(column_w, w)")

    scoring = dict(case["measure"]["scoring"])
    if "compared" in scoring:
        scoring["compared"] = gateway.add_weights({"w": [0, 1]})
    classes = scoring["classes"]
    targets = [NUMBER_TARGET | {"classes": classes or None}]
    model = gateway.model({"w": [1, 0]}, columns={"w": [width, 2]}, graphs={"inference": inference}, targets=targets)
    gateway.open_round(model, measure=case["measure"] | {"scoring": scoring})

    labels = [classes[target] if classes else target for target in case["targets"]]
    held_out = [{"w": values, "y": label} for values, label in zip(outputs.tolist(), labels, strict=True)]
    outcome = install(heldOutExamples=[{"y": labels[0]}, *held_out]).take_part()

    assert (outcome["accepted"], outcome["skipped"]) == (True, 1), outcome
    assert gateway.update["measurement"] == pytest.approx(case["sums"], rel=1e-5, abs=1e-5)
    assert gateway.metadata == {"examples": "1", "skipped.missing.w": "1"}
