"""Real silos whose database goes back in time, whose files rot, and whose models need too much memory."""

import hashlib
import os
import subprocess
import time

import numpy as np
import onnx
import pytest
from clusters import KEY
from federated_jobs import enrolment_token
from script_tasks import until
from silos import ROOT, Silo
from test_broken_links import has_exited

import orleansml


def save(path, body, **weights):
    model = onnx.parser.parse_model(
        f'<ir_version: 8, opset_import: ["": 17]> m (float[N, 1] x) => (float[N, 1] y) {{ {body} }}'
    )
    model.graph.initializer.extend(onnx.numpy_helper.from_array(value, name) for name, value in weights.items())
    onnx.save(model, path)
    return path


def adder(folder, constant):
    return save(folder / f"{constant}.onnx", "y = Add(x, c)", c=np.float32([constant]))


def predict(silo, model, rows=1):
    tensor = {"name": "x", "datatype": "FP32", "shape": [rows, 1], "data": [0] * rows}
    status, answer = silo.http("POST", f"/v2/models/{model}/infer", {"inputs": [tensor]})
    return status, answer["outputs"][0]["data"][0] if status == 200 else answer["error"]


def enrol(silo, token, letter):
    return silo.http("POST", "/fl/v1/devices", {"secret": letter * 42 + "A"}, key=token)[1]["device"]


@pytest.fixture
def start_member(database_port, start_silo):
    def start(name, **options):
        settings = {
            "Silo:Name": name,
            "Silo:SiloPort": "0",
            "Silo:Roles": "gateway,serve",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": f"Host=127.0.0.1;Port={database_port};Database=oml;Username=oml",
            "Storage:Artifacts:Kind": "PostgreSql",
            "Telemetry:Prometheus": "true",
            "Membership:ProbeTimeoutSeconds": "10",
        }
        return start_silo(settings, key=KEY, **options)

    return start


@pytest.fixture
def with_database(database_port):
    connection = f"Host=127.0.0.1;Port={database_port};Database=oml;Username=oml"
    return lambda *command: subprocess.run(
        [ROOT / "scripts/with-database", connection, *command], check=True, capture_output=True, text=True
    ).stdout.strip()


def test_a_silo_drops_what_a_restored_backup_lacks_and_reports_the_period(start_member, with_database, tmp_path):
    def read_heartbeat():
        return with_database("psql", "-Atc", "SELECT summary FROM oml_catalogue WHERE key = 'heartbeat'")

    def await_heartbeat():
        before = read_heartbeat()
        until(lambda: read_heartbeat() != before, "a heartbeat")

    silo = start_member("only")
    token = enrolment_token(silo, "default")
    silo.oml("model", "import", "sum", adder(tmp_path, 1))
    await_heartbeat()
    with_database("pg_dump", "-Fc", "-f", tmp_path / "dump")
    with_database("createdb", "restored")
    with_database("pg_restore", "-d", "restored", tmp_path / "dump")
    silo.oml("model", "import", "sum", adder(tmp_path, 100))
    assert predict(silo, "sum/versions/2") == (200, 100)
    lost_device = enrol(silo, token, "a")
    # The second heartbeat shows that the silo has seen the first.
    await_heartbeat()
    await_heartbeat()

    with_database(
        *("psql", "-d", "postgres", "-v", "ON_ERROR_STOP=1"),
        *("-c", "DROP DATABASE oml WITH (FORCE)", "-c", "ALTER DATABASE restored RENAME TO oml"),
    )

    until(lambda: has_exited(silo.process_id), "the silo to exit")
    silo = start_member("only", data=silo.data)
    silo.oml("model", "import", "sum", adder(tmp_path, 200))
    assert predict(silo, "sum/versions/2") == (200, 200)
    assert enrol(silo, token, "b") > lost_device
    assert "The database went back in time, so changes between " in silo.oml("status").stdout
    until(lambda: "database.rollback" in str(silo.http("GET", "/api/v1/audit")[1]), "the audit entry")
    metrics = silo.http("GET", "/metrics")[1].decode().splitlines()
    assert any(line.startswith("oml_database_rollback") and "} 1" in line for line in metrics)


def flip(file):
    content = bytearray(file.read_bytes())
    content[-1] ^= 1
    file.chmod(0o644)
    file.write_bytes(content)


def find_copy(silo, file):
    return next(silo.data.rglob(hashlib.sha256(file.read_bytes()).hexdigest()))


def test_verify_names_damaged_versions_and_repairs_them_from_any_intact_copy(start_member, with_database, tmp_path):
    first, second = start_member("first"), start_member("second")
    files = {name: adder(tmp_path, value) for value, name in enumerate(["stored", "cached", "lost"])}
    for name, file in files.items():
        first.oml("model", "import", name, file)
    first.oml("dataset", "import", "parcels", ROOT / "examples/parcels.csv")
    assert "damaged: 0" in second.oml("storage", "verify").stdout

    for name in ("stored", "lost"):
        upload = f"SELECT upload FROM oml_artifact WHERE artifact = '{find_copy(first, files[name]).name}'"
        with_database("psql", "-c", f"UPDATE oml_artifact_chunk SET data = set_byte(data, 3, 66) WHERE upload = ({upload})")
    flip(find_copy(first, files["cached"]))
    for silo in (first, second):
        for copy in silo.data.rglob(hashlib.sha256(files["lost"].read_bytes()).hexdigest()):
            copy.unlink()

    def verify(*options):
        done = second.oml("storage", "verify", *options, check=False)
        return done.returncode, {line.split(": ")[0]: line for line in done.stdout.splitlines()[:-1]}

    code, found = verify()
    assert (code, sorted(found)) == (1, ["model/cached@1", "model/lost@1", "model/stored@1"])
    assert "damaged on silo first. An intact copy exists" in found["model/cached@1"]
    assert "damaged in the store. An intact copy exists" in found["model/stored@1"]

    assert verify("--repair")[0] == 1
    code, found = verify()
    assert (code, list(found)) == (1, ["model/lost@1"])
    assert "No intact copy was found" in found["model/lost@1"]

    second.oml("model", "import", "again", files["lost"])
    assert verify() == (0, {})


@pytest.fixture(scope="module")
def small_silo(tmp_path_factory):
    settings = {"Silo:Roles": "gateway,serve", "Onnx:MaxMemoryBytes": str(64 << 20)}
    silo = Silo.start(tmp_path_factory.mktemp("silo") / "data", settings)
    yield silo
    silo.stop()


def test_a_request_or_model_beyond_the_memory_limit_is_rejected(small_silo, tmp_path):
    body = "t = Transpose(x) s = MatMul(x, t) p = Softmax(s) y = MatMul(p, x)"
    small_silo.oml("model", "import", "pairwise", save(tmp_path / "pairwise.onnx", body))

    status, error = predict(small_silo, "pairwise", rows=20_000)
    assert (status, "1,600,000,000 bytes for one intermediate result" in error) == (400, True)
    # Together, these would exceed the limit if each call kept its memory.
    for rows in range(2_000, 2_600, 100):
        assert predict(small_silo, "pairwise", rows) == (200, 0)

    width = 3_000
    body = "w = Cast<to = 1>(q) a = Add(x, one) b = MatMul(a, w) y = MatMul(b, mean)"
    weights = {"q": np.ones((width, width), np.int8), "one": np.ones((1, width), np.float32)}
    file = save(tmp_path / "packed.onnx", body, **weights, mean=np.ones((width, 1), np.float32))
    done = small_silo.oml("model", "import", "packed", file, check=False)
    assert (done.returncode, "Onnx:MaxMemoryBytes" in done.stderr) == (2, True)


def test_growing_batches_do_not_exhaust_the_memory_limit(small_silo, tmp_path):
    body = "s = Mul(x, w) y = ReduceMax<axes = [1]>(s)"
    small_silo.oml("model", "import", "scorer", save(tmp_path / "scorer.onnx", body, w=np.ones((1, 8_000), np.float32)))

    # The last request fits only without the free blocks that the small ones leave.
    for rows in [*range(1, 200), *range(1, 12), 2_080]:
        assert predict(small_silo, "scorer", rows) == (200, 0), rows


def test_results_that_fit_only_separately_are_rejected(small_silo, tmp_path):
    body = "t = Transpose(x) s = MatMul(x, t) p = Softmax(s) r = Add(s, p) y = MatMul(r, x)"
    small_silo.oml("model", "import", "residual", save(tmp_path / "residual.onnx", body))

    status, error = predict(small_silo, "residual", rows=3_500)
    assert (status, "Onnx:MaxMemoryBytes" in error) == (400, True)
    assert predict(small_silo, "residual", rows=2_000) == (200, 0)


def test_peers_serve_a_quarantined_version_until_the_quarantine_expires(start_member, tmp_path):
    def interrupt(silo, model, loads, minutes_ago):
        marks = tmp_path / silo / "loads" / hashlib.sha256(f"{model}@1".encode()).hexdigest()
        marks.parent.mkdir(parents=True, exist_ok=True)
        marks.write_text("!" * loads)
        marks.with_suffix(".name").write_text(f"{model}@1")
        os.utime(marks, (time.time() - 60 * minutes_ago,) * 2)
        return marks

    expired = interrupt("first", "expired", loads=2, minutes_ago=6)
    held = [interrupt(silo, "held", loads=4, minutes_ago=6) for silo in ("first", "second")]
    first, second = (start_member(name, data=tmp_path / name) for name in ("first", "second"))
    problem = until(lambda: first.http("GET", "/health")[1]["problems"].get("quarantine"), "the health check")
    assert ("held@1" in problem, "expired@1" in problem) == (True, False)

    for model in ("expired", "held"):
        first.oml("model", "import", model, adder(tmp_path, 7))
    assert predict(first, "expired") == (200, 7)
    assert not expired.exists()
    assert predict(first, "held")[0] == 503

    start_member("third")
    for silo in (first, second):
        until(lambda silo=silo: predict(silo, "held") == (200, 7), "a prediction by the third silo")
    assert all(marks.exists() for marks in held)


def test_a_version_whose_loads_were_interrupted_is_quarantined_until_it_is_unloaded(small_silo, tmp_path):
    small_silo.oml("model", "import", "poison", adder(tmp_path, 7))
    marks = small_silo.data / "loads" / hashlib.sha256(b"poison@1").hexdigest()
    marks.parent.mkdir(exist_ok=True)
    marks.write_text("!!")

    status, error = predict(small_silo, "poison")
    assert (status, "is quarantined on this silo" in error) == (503, True)
    assert "quarantined" in str(small_silo.http("POST", "/v2/repository/index", {})[1])

    small_silo.oml("model", "unload", "poison@1")
    small_silo.oml("model", "load", "poison@1")
    assert predict(small_silo, "poison") == (200, 7)
    assert not marks.exists()


def test_verify_pages_through_a_single_silos_files(small_silo, tmp_path):
    files = [adder(tmp_path, 1000 + index) for index in range(110)]
    client = orleansml.Client(small_silo.url, small_silo.key)
    for file in files:
        client.import_model("many", file)
    flip(find_copy(small_silo, files[0]))
    find_copy(small_silo, files[1]).unlink()

    done = small_silo.oml("storage", "verify", "--repair", check=False)

    assert done.returncode == 1
    assert int(done.stdout.split("files checked: ")[1].split(",")[0]) >= len(files)
    assert "damaged: 2, repaired: 0" in done.stdout
    assert "is on no running silo. No intact copy" in done.stdout
