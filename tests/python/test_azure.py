"""Silos and connections that sign in with Entra tokens: to Azurite, and to real databases whose password is the token."""

import os
import signal
from pathlib import Path

import pandas as pd
import pytest
from databases import Database
from script_tasks import until
from test_shared_base import BASE_BYTES, TEXTS, check_encoder, import_encoder, predict
from test_transient_sql_errors import import_error

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore")

OPEN_SOURCE_SCOPE = "https://ossrdbms-aad.database.windows.net/.default"


def require_password(server, role, password):
    """Creates a role that sends its password in clear text, as Azure has it for tokens."""
    server.run(f"CREATE USER {role} SUPERUSER PASSWORD '{password}'")
    rules = Path(server.run("SHOW hba_file")[0][0])
    rules.write_text(f"host all {role} 127.0.0.1/32 password\n{rules.read_text()}")
    server.run("SELECT pg_reload_conf()")


def test_a_cluster_on_azure_survives_a_kill_and_an_expired_token(
    entra, database_port, start_silo, tmp_path, monkeypatch
):
    server = Database("postgres", database_port)
    entra.secrets["silo"], entra.database_token = "service-account", "first"
    require_password(server, "silo", "first")
    entra.storage("PUT", "artifacts?restype=container")
    (tmp_path / "token").write_text("service-account")
    monkeypatch.setenv("AZURE_FEDERATED_TOKEN_FILE", str(tmp_path / "token"))
    settings = {
        "Silo:Slots": "cpu:0",
        "Storage:Database:Provider": "PostgreSql",
        "Storage:Database:ConnectionString": f"Host=127.0.0.1;Port={server.port};Database=oml;Username=silo;SslMode=Disable",
        "Storage:Database:UseEntra": "true",
        "Storage:Artifacts:Kind": "AzureBlob",
        "Storage:Artifacts:AzureBlob:Endpoint": entra.account,
        "Storage:Artifacts:AzureBlob:Container": "artifacts",
        # Tolerates a crowded test machine.
        "Membership:ProbeTimeoutSeconds": "5",
    } | {f"Storage:Entra:{key}": value for key, value in entra.identity("WorkloadIdentity", "silo").items()}

    # The first silo is alone while it stores and trains, so only Blob Storage can give the second one its files.
    first = start_silo(settings | {"Silo:Name": "first"})
    client = orleansml.Client(first.url, first.key)
    import_encoder(first, "words", tmp_path)
    client.import_dataset("rows", pd.DataFrame({"text": TEXTS * 30, "label": ["a", "b"] * 30}))
    run = client.train(
        model="head",
        dataset="rows",
        input_features=[{"name": "text", "type": "text", "encoder": {"type": "pretrained", "model": "words"}}],
        output_features=[{"name": "label", "type": "category"}],
        trainer={"epochs": 1},
    )
    expected = predict(first, "head", 1)
    assert BASE_BYTES < sum(entra.blob_sizes("artifacts")) < 1.2 * BASE_BYTES, run.raw
    second = start_silo(settings | {"Silo:Name": "second"}, key=first.key)

    def listeners():
        return {pid for [pid] in server.run("SELECT pid FROM pg_stat_activity WHERE query = 'LISTEN oml_events'")}

    until(lambda: len(listeners()) == 2, "two listeners")
    old = listeners()
    with entra.issuing:
        server.run("ALTER USER silo PASSWORD 'second'")
        entra.database_token = "second"
    server.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'silo'")
    until(lambda: len(listeners() - old) == 2, "two new listeners")
    import_encoder(first, "words", tmp_path, seed=1)

    os.kill(first.process_id, signal.SIGKILL)
    until(lambda: server.run("SELECT 1 FROM oml_fenced_silo"), "the first silo's removal")

    assert predict(second, "head", 1) == expected
    check_encoder(second, "words", 2, seed=1)
    client = orleansml.Client(second.url, second.key)
    client.append_dataset("rows", pd.DataFrame({"text": TEXTS, "label": ["a", "b"]}))
    assert len(client.export_dataset("rows")) == 62


def test_connections_sign_in_with_their_own_identities(
    postgres, mariadb, sql_server, entra, connections, start_silo, tmp_path, monkeypatch
):
    entra.secrets, entra.database_token = {"shop": "shop-secret", "silo": "silo-secret"}, "first"
    (tmp_path / "secret").write_text("shop-secret")
    own = {"Entra": entra.identity("ClientSecret", "shop"), "Secret": f"file:{tmp_path / 'secret'}"}
    require_password(postgres, "entra", "first")
    mariadb.run("GRANT ALL ON *.* TO entra@'127.0.0.1' IDENTIFIED BY 'first'")
    entra.storage("PUT", "lake?restype=container")
    entra.storage("PUT", "lake/rows/a.csv", b"n\n1\n2\n")

    lake = {"Type": "AzureBlob", "Endpoint": entra.account, "Container": "lake"}
    connections.add("entra-lake", **lake, **own)
    connections.add("entra-wrong", **lake, **own | {"Secret": f"file:{connections.secret}"})
    connections.add("entra-lent", **lake, Entra={"Credential": "Silo"})
    for server, mode in [(postgres, "Disable"), (mariadb, "None")]:
        address = f"Host=127.0.0.1;Port={server.port};Database=oml;Username=entra"
        connections.add(
            f"entra-{server.name}",
            server,
            ConnectionString=f"{address};SslMode={mode}",
            **own,
        )
        connections.add(f"strict-{server.name}", server, ConnectionString=address, **own)
    address = f"Server=tcp:127.0.0.1,{sql_server.server_address[1]};Encrypt=false;ConnectRetryCount=0"
    connections.add("entra-sql", Type="SqlServer", ConnectionString=address, **own)
    connections.add(
        "ambient", Type="SqlServer", ConnectionString=f"{address};Authentication=Active Directory Interactive"
    )

    monkeypatch.setenv("AZURE_CLIENT_SECRET", "silo-secret")
    identity = {f"Storage:Entra:{key}": value for key, value in entra.identity("ClientSecret", "silo").items()}
    silo = start_silo(connections.settings | identity)
    assert "Azure." not in Path(f"/proc/{silo.process_id}/maps").read_text()

    def connect(name):
        status, body = silo.http("POST", f"/api/v1/connections/{name}/test")
        return "" if status == 200 else body["error"]

    client = orleansml.Client(silo.url, silo.key)
    assert client.import_dataset("blobs", orleansml.S3Prefix("entra-lake", "rows")).to_pandas()["n"].tolist() == [1, 2]
    assert "got no token" in connect("entra-wrong")
    until(lambda: any("The secret is wrong." in log.read_text() for log in silo.data.rglob("*.log")), "the reason")
    assert connect("entra-postgres") == connect("entra-mariadb") == ""
    assert "failed" in connect("strict-postgres")
    assert "failed" in connect("strict-mariadb")

    entra.database_token = "second"
    assert "rejected" in connect("entra-postgres")
    postgres.run("ALTER USER entra PASSWORD 'second'")
    silo.oml("dataset", "import", "signed-in", "--connection", "entra-postgres", "--query", "SELECT 1 AS n")

    assert "rejected" in import_error(silo, "entra-sql", "SELECT 1 AS n")
    assert "second".encode("utf-16-le") in sql_server.login
    assert "can sign in as the silo" in connect("ambient")

    assert {name for name, _ in entra.requests} == {"shop"}
    assert {OPEN_SOURCE_SCOPE, "https://database.windows.net/.default"} < {scope for _, scope in entra.requests}
    assert connect("entra-lent") == ""
    assert entra.requests[-1][0] == "silo"
