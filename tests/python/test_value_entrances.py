"""Random values in random spellings mean the same through every entrance, as docs/reference/values.md defines it.

EntranceTests.cs adds gRPC, grain calls and C# rows. An architecture test requires each entrance's name in one of the two.
"""

import datetime
import io
import json
import random
import unicodedata
import zipfile
from xml.sax.saxutils import escape

import numpy as np
import pandas as pd
import pytest
from script_tasks import until
from silos import ROOT
from test_converters import post

import orleansml
from orleansml import SqlQuery
from orleansml.device import _values

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

VECTORS = json.loads((ROOT / "docs/reference/value-vectors.json").read_text())
CITIES = ["Zürich", "São Paulo", "Le Mans", "Oslo", "東京", "한국"]
KINDS = {"city": "category", "size": "number", "express": "binary", "at": "date"}
BOOLEANS = {True: ["true", "True", "yes", "Yes", "Y", "1"], False: ["false", "FALSE", "no", "No", "off", "0"]}
DATES = ["%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M:%S.000"]
CONTENT_TYPES = """<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
<Override PartName="/xl/workbook.xml" ContentType="{0}.sheet.main+xml"/>
<Override PartName="/xl/worksheets/sheet1.xml" ContentType="{0}.worksheet+xml"/>
</Types>""".format("application/vnd.openxmlformats-officedocument.spreadsheetml")


def draw(rng, count):
    start = pd.Timestamp("2026-01-01")
    return [
        {
            "city": rng.choice(CITIES),
            "size": rng.randrange(-80, 80) / 2,
            "express": rng.random() < 0.5,
            "at": f"{start + datetime.timedelta(minutes=rng.randrange(60 * 24 * 60)):%Y-%m-%d %H:%M:%S}",
        }
        for _ in range(count)
    ]


def price(row):
    return 20 * CITIES.index(row["city"]) + row["size"] + 30 * row["express"] + pd.Timestamp(row["at"]).hour


def respell(rng, text):
    text = unicodedata.normalize(rng.choice(["NFC", "NFD"]), text).replace(" ", rng.choice(" \u00a0\u202f"))
    return rng.choice(["", "", " ", "\u00a0"]) + text + rng.choice(["", "", " ", "\u3000"])


def spell(rng, row):
    size = rng.choice(["{:g}", "{:.1f}", "{:.3f}", "{:+g}", "{:.3e}", " {:g} "]).format(row["size"])
    return row | {
        "city": respell(rng, row["city"]),
        "size": size,
        "express": rng.choice(BOOLEANS[row["express"]]),
        "at": pd.Timestamp(row["at"]).strftime(rng.choice(DATES)),
    }


def as_csv(rows):
    return pd.DataFrame(rows).to_csv(index=False).encode()


def as_workbook(rows):
    main = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"'
    office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    relationship = (
        '<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">'
        f'<Relationship Id="r" Type="{office}/{{}}" Target="{{}}"/></Relationships>'
    )
    cell = '<c t="inlineStr"><is><t xml:space="preserve">{}</t></is></c>'
    lines = [rows[0], *(row.values() for row in rows)]
    cells = "".join(f"<row>{''.join(cell.format(escape(text)) for text in line)}</row>" for line in lines)

    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as book:
        book.writestr("[Content_Types].xml", CONTENT_TYPES)
        book.writestr("_rels/.rels", relationship.format("officeDocument", "xl/workbook.xml"))
        book.writestr("xl/_rels/workbook.xml.rels", relationship.format("worksheet", "worksheets/sheet1.xml"))
        sheets = '<sheets><sheet name="rows" sheetId="1" r:id="r"/></sheets>'
        book.writestr("xl/workbook.xml", f'<workbook {main} xmlns:r="{office}">{sheets}</workbook>')
        book.writestr("xl/worksheets/sheet1.xml", f"<worksheet {main}><sheetData>{cells}</sheetData></worksheet>")
    return buffer.getvalue()


@pytest.fixture(scope="module")
def silo(source_silo, postgres):
    return source_silo


@pytest.fixture(scope="module")
def client(silo):
    client = orleansml.Client(silo.url, silo.key)
    rows = draw(random.Random(0), 500)
    table = pd.DataFrame(rows).assign(at=lambda frame: pd.to_datetime(frame["at"]), price=[*map(price, rows)])
    client.import_dataset("spellings", table)
    train(client, "spellings", model_type="trees", trees={"num_iterations": 40})
    return client


def train(client, model, **keys):
    inputs = [{"name": name, "type": kind} for name, kind in KINDS.items()]
    features = {"input_features": inputs, "output_features": [{"name": "price", "type": "number"}]}
    return client.train({"model": model, "dataset": "spellings"} | features | keys, progress=False)


def call(silo, method, path, body):
    status, response = silo.http(method, path if path.startswith("/") else f"/api/v1/{path}", body)
    if status == 400:
        raise orleansml.InvalidInputError(response["error"])
    assert status < 300, response
    return response


def predictors(client, silo, folder):
    """Returns a function for each entrance, which returns the predictions for rows or raises the rejection."""

    def send(route, body, content_type):
        status, text = post(silo, f"spellings/{route}", body, {"Content-Type": content_type})
        if status != 200:
            raise orleansml.InvalidInputError(text)
        return text

    def file(name, content):
        return pd.read_csv(io.StringIO(send(f"predict/file?name={name}", content, "text/csv")))["predicted_price"]

    def batch(source):
        name = f"spellings-{len(list(folder.iterdir()))}"
        job = {"model": "spellings", "dataset": client.import_dataset(name, source).id, "prefix": "p_"}
        (folder / name).write_text(json.dumps(job | {"output": f"{name}-scored"}))
        if "no prediction" in (report := silo.oml("job", "create", folder / name, "--follow").stdout):
            raise orleansml.InvalidInputError(report)
        return client.export_dataset(f"{name}-scored")["p_price"]

    def saved(name, content):
        (folder / name).write_bytes(content)
        return folder / name

    def query(rows):
        values = ", ".join("('" + "', '".join(row.values()) + "')" for row in rows)
        return SqlQuery("postgres", f"SELECT * FROM (VALUES {values}) AS spelled ({', '.join(KINDS)})")

    def predict(rows):
        response = call(silo, "POST", "models/spellings/predict", {"instances": rows})
        return [row["value"] for row in response["predictions"]]

    def invoke(body, content_type):
        return json.loads(send("invocations", body, content_type))["predictions"]

    def explain(rows):
        values = client.get_model("spellings").shap_values(pd.DataFrame(rows), pd.DataFrame(draw(random.Random(0), 2)))
        return values.sum(axis=1) + np.ravel(values.attrs["base_values"])

    def rank(rows):
        ranking = call(silo, "POST", "models/spellings/rank", {"candidates": rows})["ranking"]
        return [each["score"] for each in sorted(ranking, key=lambda each: each["index"])]

    return {
        "POST /models/{model}/predict": predict,
        "POST /models/{model}/rank": rank,
        "POST /models/{model}/invocations": lambda rows: invoke(
            json.dumps({"dataframe_records": rows}).encode(), "application/json"
        ),
        "CSV invocations": lambda rows: invoke(as_csv(rows), "text/csv"),
        "POST /models/{model}/shap": explain,
        "POST /models/{model}/predict/file": lambda rows: file("rows.csv", as_csv(rows)),
        "JsonTable": lambda rows: file("rows.json", json.dumps(rows).encode()),
        "ParquetTable": lambda rows: file("rows.parquet", pd.DataFrame(rows).to_parquet()),
        "Workbook": lambda rows: file("rows.xlsx", as_workbook(rows)),
        "DataFrame": lambda rows: client.predict("spellings", pd.DataFrame(rows))["prediction"],
        "list of rows": lambda rows: client.predict("spellings", rows)["prediction"],
        "TextSource": lambda rows: batch(saved("rows.csv", as_csv(rows))),
        "POST /datasets/{name}/import": lambda rows: batch(saved("rows.json", json.dumps(rows).encode())),
        "ParquetSource": lambda rows: batch(pd.DataFrame(rows)),
        "QuerySource": lambda rows: batch(query(rows)),
    }


def test_the_python_sdk_passes_the_vectors():
    for vector in VECTORS["values"]:
        raw = vector["raw"]
        integer, date = _values.to_integer(raw), _values.to_date(raw)
        read = {
            "raw": raw,
            "normalized": _values.normalize(raw),
            "key": _values.to_key(raw),
            "number": _values.to_number(raw),
            "integer": None if integer is None else str(integer),
            "boolean": _values.to_boolean(raw),
            "date": date and _values.format_date(date),
        }
        assert {key: value for key, value in read.items() if value is not None} == vector

    for vector in VECTORS["categories"]:
        index = _values.Vocabulary(vector["known"]).index(vector["raw"])
        assert (-1 if index is None else index) == vector["index"], vector


@pytest.mark.parametrize("seed", [1, 2])
def test_spelled_rows_get_the_predictions_of_plain_ones(client, silo, tmp_path, seed):
    rng = random.Random(seed)
    rows, entrances = draw(rng, 60), predictors(client, silo, tmp_path)
    expected = entrances["POST /models/{model}/predict"](rows)
    assert len(set(expected)) > 30

    for name, predict in entrances.items():
        predictions = predict([spell(rng, row) for row in rows])
        np.testing.assert_allclose(predictions, expected, rtol=0, atol=1e-2, err_msg=name)


def test_every_entrance_rejects_an_unreadable_value(client, silo, tmp_path):
    rng = random.Random(3)
    for name, predict in predictors(client, silo, tmp_path).items():
        rows = [spell(rng, row) for row in draw(rng, 20)]
        column, value = rng.choice([("size", "heavy"), ("express", "maybe"), ("at", "2026-02-30")])
        rows[7][column] = value

        try:
            outcome = predict(rows)[7]
        except orleansml.InvalidInputError as error:
            outcome = str(error)
        # A table loses only that row.
        assert column in outcome if isinstance(outcome, str) else np.isnan(outcome), (name, value, outcome)


def test_a_spelled_request_gets_the_forecast_of_a_plain_one(client, silo):
    """The entrance "POST /models/{model}/forecast"."""
    rng = random.Random(7)
    rows = [row | {"at": step // 6, "city": CITIES[step % 6]} for step, row in enumerate(draw(rng, 600))]
    client.import_dataset("spelled-series", pd.DataFrame(rows).assign(price=[*map(price, rows)]))
    output = {"name": "price", "type": "forecast", "time": "at", "series": ["city"], "known": ["size", "express"]}
    keys = {"input_features": "all", "output_features": [output | {"horizon": 2}], "trees": {"num_iterations": 30}}
    client.train(model="spelled-series", dataset="spelled-series", progress=False, **keys)

    def forecast(row):
        body = {"series": {"city": row["city"]}, "known": [{name: row[name] for name in output["known"]}]}
        return call(silo, "POST", "models/spelled-series/forecast", body)

    for row in draw(rng, 20):
        assert "note" not in forecast(row)
        assert forecast(spell(rng, row)) == forecast(row)


def publish(silo, topic, rows):
    """The entrance "POST /topics/{topic}/events"."""
    call(silo, "PUT", f"topics/{topic}", {"partitions": 1})
    call(silo, "POST", f"topics/{topic}/events", {"events": [{"data": row} for row in rows]})


def test_spelled_events_train_the_same_model(client, silo):
    rng = random.Random(4)
    rows = [row | {"price": price(row)} for row in draw(rng, 600)]
    for name, events in {"plain-events": rows, "spelled-events": [spell(rng, row) for row in rows]}.items():
        publish(silo, name, events)
        train(client, name, online={"topic": name, "events": len(rows)})

    plain, spelled = (client.predict(name, draw(random.Random(5), 30)) for name in ("plain-events", "spelled-events"))
    assert plain["prediction"].nunique() == 30
    pd.testing.assert_series_equal(spelled["prediction"], plain["prediction"])


def test_spelled_events_teach_the_same_keys(client):
    """The entrances "POST /topics/{topic}/learners/{learner}/learn", "POST /topics/{topic}/learners/{learner}/predict"
    and "POST /topics/{topic}/learners/{learner}/reset".
    """
    rng = random.Random(9)
    train(client, "spelled-shared")
    rows = [(rng.choice(CITIES), row | {"price": price(row) + 5}) for row in draw(rng, 40)]
    definition = {"model": "spelled-shared", "online": {"per_key": "town"}}
    plain, spelled = (client.save_learner(topic, "own", definition) for topic in ("plain-keys", "spelled-keys"))
    for town, row in rows:
        plain.learn(town, row)
        spelled.learn(respell(rng, town), spell(rng, row))
    plain.reset(CITIES[0])
    spelled.reset(respell(rng, CITIES[0]))

    for town in CITIES:
        row = draw(rng, 1)[0]
        expected = plain.predict(town, pd.DataFrame([row]))
        assert (expected.events[0] > 0) == (town != CITIES[0])
        pd.testing.assert_frame_equal(spelled.predict(respell(rng, town), pd.DataFrame([spell(rng, row)])), expected)


def test_spelled_keys_name_one_entity_until_it_is_erased(client, silo):
    rng = random.Random(6)
    sales = [{"town": respell(rng, town), "day": "2026-01-01", "amount": 1} for town in CITIES * 3]
    client.import_dataset("spelled-sales", pd.DataFrame(sales).assign(day=pd.Timestamp("2026-01-01")))
    publish(silo, "spelled-sales", [{"town": respell(rng, t), "day": "2026-01-02", "amount": "2.5"} for t in CITIES])
    view = {"dataset": "spelled-sales", "topic": "spelled-sales", "keys": ["town"], "time": "day"}
    total = {"name": "total", "value": "amount", "aggregation": "sum"}
    client.save_feature_view("spelled-sales", view | {"available_at": "day", "features": [total]})

    def read():
        silo.oml("feature-view", "publish", "spelled-sales")
        towns = [respell(rng, town) for town in CITIES]
        own = call(silo, "POST", "features/read", {"features": ["spelled-sales"], "rows": [{"town": t} for t in towns]})
        feast = call(
            silo, "POST", "/get-online-features", {"features": ["spelled-sales:total"], "entities": {"town": towns}}
        )
        return {
            "POST /features/read": [row["total"] for row in own["rows"]],
            "POST /get-online-features": feast["results"][1]["values"],
        }

    for name, totals in read().items():
        assert totals == [5.5] * len(CITIES), name

    # The entrance "POST /erasures".
    silo.oml("erasure", "create", "--column", "town", "Zu\u0308rich ", "Le\u00a0Mans")
    for name, totals in read().items():
        assert [total or 0 for total in totals] == [0, 5.5, 0, 5.5, 5.5, 5.5], name


@pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning")
def test_spelled_ground_truth_names_its_class(client, silo):
    """The entrance "POST /models/{model}/feedback"."""
    rng = random.Random(7)
    client.import_dataset(
        "spelled-classes", pd.DataFrame({"code": [f"c{i}" for i in range(6)] * 30, "city": CITIES * 30})
    )
    features = {
        "input_features": [{"name": "code", "type": "category"}],
        "output_features": [{"name": "city", "type": "category"}],
    }
    client.train({"model": "spelled-classes", "dataset": "spelled-classes"} | features, progress=False)
    call(silo, "PUT", "models/spelled-classes/serving", {"policy": {"traffic": {}, "watch": {"quality": {}}}})

    scored = client.predict("spelled-classes", [{"code": f"c{i}"} for i in range(6)] * 5, ids=True)

    client.report_outcomes("spelled-classes", scored, label=[respell(rng, city) for city in scored["prediction"]])

    report = until(
        lambda: (out := silo.oml("model", "monitoring", "spelled-classes").stdout).count("Accuracy") and out, ""
    )
    assert "Accuracy 1 (" in report


def test_a_unit_that_training_lacked_is_never_scored(client, silo):
    rows = draw(random.Random(8), 3)
    rows[1]["size"] = "12 kg"

    with pytest.raises(orleansml.InvalidInputError, match="Row 1 has no prediction.*12 kg"):
        client.predict("spellings", pd.DataFrame(rows).astype(str))
    with pytest.raises(orleansml.InvalidInputError, match="12 kg"):
        call(silo, "POST", "models/spellings/predict", {"instances": rows})
