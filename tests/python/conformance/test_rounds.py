"""An SDK's arithmetic, privacy and treatment of examples, against the scripted gateway."""

import numpy as np
import pytest

from .drivers import SdkError
from .neighbors import SECURE, Neighbors
from .network import error_response
from .scripted import NUMBER_TARGET, example

WIDE = 20_000


def test_examples_are_visited_in_the_order_that_the_seed_gives(gateway, install):
    gateway.open_round(gateway.model({"w": np.zeros(5)}), work={"steps": None, "epochs": 2, "learningRate": 0.5})

    install([example(w=row) for row in np.eye(5).tolist()]).take_part()

    # Step k of 10 adds 2^k / 1024 to its example's weight.
    sums = (gateway.update["w"] * 1024).astype(int)
    assert [int(np.argmax(sums >> step & 1)) for step in range(10)] == [1, 3, 0, 2, 4, 4, 2, 3, 1, 0]
    assert (gateway.metadata["examples"], gateway.metadata["steps"]) == ("5", "10")


def test_fedprox_pulls_towards_the_base(gateway, install):
    work = {"steps": 2, "batch": 0, "learningRate": 0.5, "proximal": 0.5}
    gateway.open_round(gateway.model({"w": [1]}), work=work, strategy="fedprox", evaluate=True)

    install([example(w=7), example(w=11)]).take_part()

    assert gateway.update["w"] == pytest.approx([4 + 0.5 * (4 - 0.5 * 4)])
    assert float(gateway.metadata["loss"]) == pytest.approx((6**2 + 10**2) / 2)


def test_scaffold_keeps_its_control_variate_and_leaves_personal_weights_uncorrected(gateway, install):
    model = gateway.model({"w": [0], "b": [0], "control/w": [2]}, personal=["b"])
    phone = install([example(w=8, b=4)])

    for change, control_change, personal in [(3, -8, 2), (-1, 0, 3)]:
        gateway.open_round(model, work={"learningRate": 0.5}, strategy="scaffold", control=True)
        phone.restart().take_part()

        np.testing.assert_equal(gateway.update, {"w": [change], "control/w": [control_change]})
        assert phone.predict([example(w=0, b=0)], "current_b") == [personal]


def test_top_k_sends_its_residual_in_a_later_round(gateway, install):
    phone = install([example(w=[3, 2])])

    for expected in [{"indices": [0], "values": [3]}, {"indices": [1], "values": [4]}]:
        gateway.open_round(gateway.model({"w": [0, 0]}), update={"encoding": "topK", "share": 0.5, "seed": 0})
        phone.restart().take_part()

        np.testing.assert_equal(gateway.update, expected)


def test_a_phone_trains_and_predicts_with_the_cluster_that_fits_it(gateway, install):
    gateway.open_round(gateway.model({"w": [0], "cluster/1/w": [10]}), clusters=2)
    phone = install([example(w=8)])

    phone.take_part()

    np.testing.assert_equal(gateway.update, {"w": [0], "cluster/1/w": [-2]})
    assert phone.predict([example(w=0)], "current_w") == [10]


@pytest.mark.parametrize("secure", [None, SECURE], ids=["local", "distributed"])
def test_a_private_update_is_clipped_noisy_and_without_counts(gateway, install, secure):
    gateway.neighbors = Neighbors()
    model = gateway.model({"w": np.zeros(WIDE)}, columns={"w": [1]})
    gateway.open_round(model, privacy={"clip": 5, "noise": 0.01}, secure=secure)

    assert install([example(w=1), example(w=1), example(w="bad")]).take_part()["skipped"] == 1

    if secure:
        *levels, weight = gateway.neighbors.unmask(gateway.update["ring"])
        assert weight == 1
    values = np.array(levels) / 2**23 if secure else gateway.update["w"]
    assert [values.mean(), values.std()] == pytest.approx([5 / WIDE**0.5, 0.05], abs=0.003)
    assert gateway.metadata == ({} if secure else {"examples": "1"})


@pytest.mark.parametrize(
    "lists",
    [{"gone": [3]}, {"survivors": [3]}, {"gone": [5]}, {"remaining": [3]}],
    ids=["both secrets", "few survivors", "unlisted device", "few neighbors"],
)
def test_a_phone_reveals_nothing_that_could_unmask_an_update(gateway, install, lists):
    gateway.neighbors = Neighbors(**lists)
    gateway.open_round(gateway.model({"w": [0]}), secure=SECURE)

    assert install([example(w=1)]).take_part()["reason"]

    assert set(gateway.neighbors.messages) == {"keys", "shares"}
    assert bool(gateway.updates) == ("remaining" not in lists)


@pytest.mark.parametrize(
    ("examples", "manifest", "expected"),
    [
        ([example(w=1)] * 40, {}, {"reason": "missing_column", "column": "age"}),
        ([example(w=1), example(w=1, age="private")], {}, {"reason": "invalid_examples", "column": "age"}),
        ([], {}, {"reason": "no_examples"}),
        ([example(w=1, age=1)], {"format": 99}, {"reason": "unsupported_model"}),
    ],
    ids=["column", "values", "examples", "format"],
)
def test_a_phone_declines_before_it_takes_a_place(gateway, install, examples, manifest, expected):
    gateway.open_round(gateway.model({"w": [0], "age": [0]}, **manifest))

    outcome = install(examples).take_part()

    [request] = gateway.check_ins
    assert {name: value for name, value in request["declined"].items() if value} == expected
    assert "measure_only" in request["capabilities"]
    assert expected.get("column", "") in outcome["reason"]


def test_bad_rows_are_skipped_as_if_they_were_absent(gateway, install):
    good = [example(age=value) for value in range(20)]
    mixed = [*[example()] * 35, *good[:9], example(age=[1, 2]), example(age=None), *good[9:], {"age": 1, "y": "bad"}]
    updates = []

    for examples in (good, mixed):
        gateway.open_round(gateway.model({"age": [0]}), work={"steps": 9, "batch": 3, "learningRate": 0.1})
        phone = install(examples)
        outcome = phone.take_part()
        updates.append(gateway.update)

    np.testing.assert_equal(*updates)
    assert outcome["skipped"] == 38
    assert "age" in outcome["warnings"][0]
    counts = {"examples": "20", "skipped.missing.age": "36", "skipped.invalid.age": "1", "skipped.invalid.y": "1"}
    assert counts.items() <= gateway.metadata.items()
    with pytest.raises(SdkError, match="1.*age"):
        phone.predict([good[0], example(age="old")], "current_age")


@pytest.mark.parametrize(
    "protection", [{}, {"privacy": {"clip": 5, "noise": 0}}, {"secure": SECURE}], ids=["plain", "private", "secure"]
)
def test_extreme_values_and_unknown_categories_are_counted_unless_the_job_is_protected(gateway, install, protection):
    limits = {"range": {"min": -1, "max": 1}}
    columns = {
        "w": {"datatype": "FP32"} | limits,
        "price": {"datatype": "FP64"} | limits,
        "serial": {"datatype": "INT64"} | limits,
        "kind": {"datatype": "BYTES", "values": ["news"]},
        "floor": {"datatype": "INT64", "values": ["1"]},
    }
    common = {"type": "tensor", "shape": [1], "optional": True}
    inputs = [common | {"name": name, "tensor": f"column_{name}"} | fields for name, fields in columns.items()]
    gateway.neighbors = Neighbors()
    gateway.open_round(gateway.model({"w": [0]}, inputs=inputs, targets=[NUMBER_TARGET | limits]), **protection)
    usual = example(w=1, price=-1, serial=1, kind=" news", floor=1)
    extreme = {"w": 2, "price": -1.5, "serial": 2, "kind": "video", "floor": 2, "y": 3}

    outcome = install([usual, example(), extreme, extreme, extreme | {"y": "bad"}]).take_part()

    keys = ["bounded.w", "bounded.price", "bounded.serial", "bounded.y", "unknown.kind", "unknown.floor"]
    flags = {key: count for key, count in gateway.metadata.items() if key.startswith("flagged.")}
    assert flags == ({} if protection else {f"flagged.{key}": "2" for key in keys})
    assert outcome["skipped"] == 1


def test_an_absent_optional_column_is_missing_and_named(gateway, install):
    gateway.open_round(gateway.model({"w": [0], "age": [2]}, optional=["age"]))
    phone = install([example(w=1)])

    [warning] = phone.take_part()["warnings"]

    assert "age" in warning
    assert gateway.update["age"] == [-2]
    assert phone.predict([{"w": 1}], "current_age") == [2]


def test_a_job_that_ends_without_a_model_during_the_check_in_has_ended(gateway, install):
    measure = {"length": 6, "maxExamples": 9, "columns": [{"name": "w", "values": ["a"]}]}
    gateway.open_round(gateway.model({"w": [0]}), measure=measure)
    phone = install([example(w="a")])

    def ends_during_the_second_check_in(request):
        return len(gateway.check_ins) > 1 and request.route.endswith("/model") and error_response(409, "conflict")

    phone.fault = ends_during_the_second_check_in

    assert phone.call("run", seconds=60)["ended"]
