"""Uses one customer's ID in every capability that stores data."""

import gzip
import json
import os
import time
from pathlib import Path

import federated_jobs
import nbformat
import numpy as np
import pandas as pd
from PIL import Image
from tiny_encoders import text_encoder

PLANTED = "zq7731905xk"
NEIGHBOUR = "zq7731906xk"
CONFIG = {
    "model": "churn",
    "dataset": "orders",
    "input_features": [{"name": "customer", "type": "category"}, {"name": "amount", "type": "number"}],
    "output_features": [{"name": "left", "type": "binary"}],
    "promotion": {"when": ["accuracy >= 0.7"]},
}


def orders(first, count):
    ids = np.arange(first, first + count)
    customers = np.array([PLANTED, NEIGHBOUR, *(f"c{i}" for i in range(8))])[ids % 10]
    amounts = np.random.default_rng(first).normal(size=count).round(3)
    notes = np.where(ids == 3, f"referred by {PLANTED}.", "regular order")
    return pd.DataFrame({"order": ids, "customer": customers, "amount": amounts, "note": notes, "left": amounts > 0})


def call(silo, method, path, body=None):
    status, response = silo.http(method, path if path.startswith("/") else f"/api/v1/{path}", body)
    assert status < 300, response
    return response


def wait_until(condition):
    while not condition():
        time.sleep(0.02)


def publish(silo, *customers, amount=1.5):
    events = [{"id": os.urandom(8).hex(), "key": c, "data": {"customer": c, "amount": amount}} for c in customers]
    return call(silo, "POST", "topics/visits/events", {"events": events})


def plant_data(silo, client):
    client.import_dataset("orders", orders(0, 300))
    client.append_dataset("orders", orders(300, 100))
    Path("expected.yaml").write_text(json.dumps({"columns": {"customer": {"values": [PLANTED, NEIGHBOUR]}}}))
    silo.oml("dataset", "expect", "orders", "--set", "expected.yaml")
    client.import_dataset("hashed", orders(10, 30), personal_columns={"customer": "pseudonymize"})
    client.import_dataset("trashed", orders(10, 20).rename(columns={"customer": "buyer"}))
    call(silo, "DELETE", "resources/dataset/trashed")

    for seed, name in enumerate([PLANTED, NEIGHBOUR]):
        Image.fromarray(np.random.default_rng(seed).integers(256, size=(8, 8, 3), dtype=np.uint8)).save(f"{name}.png")
    Path("photos.csv").write_text(f"customer,photo\n{PLANTED},{PLANTED}.png\n{NEIGHBOUR},{NEIGHBOUR}.png\n")
    silo.oml("dataset", "import", "photos", "photos.csv", "--column", "photo=image")

    function = {"name": "large", "sql": "amount > 0", "vote": "high"}
    labeling = {"dataset": "orders", "classes": ["low", "high"], "key": ["order"], "functions": [function]}
    client.save_labeling("size", labeling)
    client.import_labels("size", pd.DataFrame({"order": [0, 1, 10], "label": "low"}))
    client.analyze_labeling("size")
    client.apply_labeling("size")

    client.import_dataset("people", orders(10, 10)[["customer", "amount"]].rename(columns={"amount": "credit"}))
    client.save_feature_view("credit", {"dataset": "people", "keys": ["customer"]})
    client.submit("training-set", {"dataset": "orders", "features": ["credit"], "output": "joined"}).wait()


def plant_models(silo, client):
    client.train(CONFIG)
    client.train({**CONFIG, "start_from": "churn@1"})
    client.model_report("churn@2")
    client.submit("screen", {"dataset": "orders", "target": "left", "save_as": "cleaned"}).wait()
    for output, keep in [("scored", "customer"), ("anonymous", "order")]:
        job = {"model": "churn", "dataset": "orders", "keep": [keep], "prefix": "p_", "output": output}
        Path("job.json").write_text(json.dumps(job))
        silo.oml("job", "create", "job.json", "--follow")

    watch = {"payloads": {"sample": 1, "flushRows": 1}}
    call(silo, "PUT", "models/churn/serving", {"policy": {"watch": watch}})
    client.predict("churn", orders(0, 10)[["customer", "amount"]])


def plant_events(silo, client):
    for topic in ("visits", "scores"):
        call(silo, "PUT", f"topics/{topic}", {"partitions": 1})
    subscription = {"model": "churn", "output": "scores", "start": "earliest"}
    call(silo, "PUT", "topics/visits/subscriptions/score", subscription)
    call(silo, "PUT", "topics/visits/groups/late", {"start": "earliest"})

    call(silo, "PUT", "topics/trashed", {"partitions": 1})
    call(silo, "POST", "topics/trashed/events", {"events": [{"id": PLANTED, "data": {}}]})
    call(silo, "DELETE", "resources/topic/trashed")

    publish(silo, PLANTED, NEIGHBOUR, PLANTED, "c1")
    client.save_feature_view("recent", {"topic": "visits", "keys": ["customer"], "features": ["amount"]})
    publish(silo, PLANTED, amount=[])
    publish(silo, PLANTED)
    assert client.read_features("recent", pd.DataFrame({"customer": [PLANTED]})).notna().all(axis=None)


def plant_tracking(silo, client):
    from mlflow import MlflowClient

    mlflow = MlflowClient(silo.url)
    run = mlflow.create_run("0", tags={"about": f"customer {PLANTED}"}).info.run_id
    mlflow.log_param(run, "customer", PLANTED)
    Path("logged").mkdir()
    orders(0, 20).to_parquet("logged/rows.parquet", compression="zstd")
    Path("logged/rows.csv.gz").write_bytes(gzip.compress(orders(0, 20).to_csv().encode()))
    mlflow.log_artifacts(run, "logged")
    mlflow.delete_run(run)

    Path("code").mkdir()
    Path("code/show.py").write_text(f"print({PLANTED[::-1]!r}[::-1])")
    client.run_script("code/show.py")


def brief_training(model, **keys):
    shared = {key: CONFIG[key] for key in ("dataset", "input_features", "output_features")}
    return shared | {"model": model, "trainer": {"epochs": 1}} | keys


def plant_evaluation_records(silo, client):
    from mlflow import MlflowClient

    mlflow = MlflowClient(silo.url)
    dataset = mlflow.create_dataset("questions", experiment_id="0")
    records = [{"inputs": {"question": f"Will {customer} leave?"}} for customer in (PLANTED, NEIGHBOUR)]
    call(silo, "POST", f"/api/3.0/mlflow/datasets/{dataset.dataset_id}/records", {"records": json.dumps(records)})


def plant_notebook_in_flow(silo, client):
    Path("notebook").mkdir()
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("print(who)")]), "notebook/show.ipynb")
    step = {"do": "notebook", "with": {"code": "notebook/show.ipynb", "parameters": {"who": "${parameters.who}"}}}
    Path("flow.yaml").write_text(json.dumps({"parameters": {"who": "nobody"}, "steps": {"show": step}}))
    silo.oml("flow", "create", "lookup", "flow.yaml")
    silo.oml("flow", "run", "lookup", "--parameter", f"who={PLANTED}")


def plant_search(silo, client):
    trainer = {"epochs": 1, "batch_size": {"choices": [32, 64]}}
    training = brief_training("tuned", trainer=trainer, cross_validation=2)
    client.submit("search", {"trials": 1, "ensemble": 1, "training": training}, task_id="tuning").wait()


def plant_federated_job(silo, client):
    federated_jobs.submit(silo, silo.key, "phones", devices=2, rounds=1, model={"start": "churn@1"})


def plant_online_training(silo, client):
    call(silo, "PUT", "topics/outcomes", {"partitions": 1})
    rows = orders(0, 10).to_dict("records")
    call(silo, "POST", "topics/outcomes/events", {"events": [{"id": f"e{r['order']}", "data": r} for r in rows]})

    config = brief_training("live", online={"topic": "outcomes", "version_every": len(rows)}, trainer={})
    run = client.train(config, run_id="online", wait=False)
    wait_until(lambda: silo.http("GET", "/api/v1/models/live/versions/1")[0] == 200)
    run.cancel()
    wait_until(lambda: call(silo, "GET", "runs/online")["phase"] == "cancelled")


def plant_copies(silo, client):
    client.copy_model("churn@1", "copied")
    steps = [{"name": "a", "model": "copied@1"}]
    pipeline = {"description": f"Requested by {PLANTED}", "steps": steps, "outputs": {"left": "a.left"}}
    call(silo, "PUT", "pipelines/chain", pipeline)
    client.predict("chain", orders(0, 10)[["customer", "amount"]])


def plant_private_dataset(silo, client):
    client.import_dataset("private", orders(10, 20))
    client.set_dataset_privacy("private", 3, columns={"customer": {"values": [PLANTED, NEIGHBOUR]}})


def plant_embeddings(silo, client):
    Path("words.onnx").write_bytes(text_encoder())
    client.import_model("words", "words.onnx")
    note = {"name": "note", "type": "text", "encoder": {"type": "pretrained", "model": "words"}}
    client.train(brief_training("reader", input_features=[note]))


def plant_everywhere(silo, client):
    plant_data(silo, client)
    plant_models(silo, client)
    plant_events(silo, client)
    plant_tracking(silo, client)
    plant_evaluation_records(silo, client)
    plant_notebook_in_flow(silo, client)
    plant_search(silo, client)
    plant_federated_job(silo, client)
    plant_online_training(silo, client)
    plant_copies(silo, client)
    plant_private_dataset(silo, client)
    plant_embeddings(silo, client)
    wait_until(lambda: silo.http("GET", "/api/v1/datasets/churn-payloads")[0] == 200)
