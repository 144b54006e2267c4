"""An import tries again after an error that the database calls transient."""

import socketserver
import struct
import threading

import pytest

PRELOGIN, RESPONSE = 0x12, 0x04


class RejectingSqlServer(socketserver.StreamRequestHandler):
    """Answers every login with the server's `error_number`, following [MS-TDS] 2.2.6.5, 2.2.7.6 and 2.2.7.10."""

    def handle(self):
        while header := self.rfile.read(8):
            kind, _, length = struct.unpack(">BBH", header[:4])
            self.rfile.read(length - 8)
            body = self.without_encryption() if kind == PRELOGIN else self.reject()
            self.wfile.write(struct.pack(">BBHHBB", RESPONSE, 1, 8 + len(body), 0, 1, 0) + body)

    def without_encryption(self):
        return struct.pack(">BHHBHHB", 0, 11, 6, 1, 17, 1, 0xFF) + bytes([16, 0, 0, 0, 0, 0, 2])

    def reject(self):
        self.server.logins += 1
        error = struct.pack("<IBBH", self.server.error_number, 1, 17, 2) + "no".encode("utf-16-le") + bytes(6)
        return struct.pack("<BH", 0xAA, len(error)) + error + struct.pack("<BHHQ", 0xFD, 2, 0, 0)


@pytest.fixture
def sql_server():
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), RejectingSqlServer) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def import_error(silo, connection, query):
    body = {"source": {"connection": connection, "query": query}}
    return silo.http("POST", "/api/v1/datasets/transient/import-source", body)[1]["error"]


def test_an_unavailable_sql_server_database_is_tried_again(sql_server, connections, start_silo, monkeypatch):
    port = sql_server.server_address[1]
    settings = f"Server=tcp:127.0.0.1,{port};User ID=app;Encrypt=false;ConnectRetryCount=0"
    connections.add("azure", Type="SqlServer", ConnectionString=settings, Secret=f"file:{connections.secret}")
    monkeypatch.setenv("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "false")
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    silo = start_silo(connections.settings)

    for number, reason, logins in [(18456, "rejected the user name", 1), (40613, "temporarily unavailable", 3)]:
        sql_server.error_number, sql_server.logins = number, 0
        assert reason in import_error(silo, "azure", "SELECT 1 AS n")
        assert sql_server.logins == logins


def test_an_import_that_loses_a_deadlock_is_tried_again(source_silo, postgres):
    # A rollback does not remove the file.
    postgres.run("""CREATE FUNCTION victim() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
        IF pg_stat_file('lost-once', missing_ok => true) IS NULL THEN
            EXECUTE format('COPY (SELECT 1) TO %L', current_setting('data_directory') || '/lost-once');
            RAISE deadlock_detected;
        END IF;
        RETURN 1;
    END $$""")

    source_silo.oml("dataset", "import", "deadlocked", "--connection", "postgres", "--query", "SELECT victim() AS n")
