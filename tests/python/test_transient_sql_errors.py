"""An import tries again after an error that the database calls transient."""


def import_error(silo, connection, query):
    body = {"source": {"connection": connection, "query": query}}
    return silo.http("POST", "/api/v1/datasets/transient/import-source", body)[1]["error"]


def test_an_unavailable_sql_server_database_is_tried_again(sql_server, connections, start_silo):
    port = sql_server.server_address[1]
    settings = f"Server=tcp:127.0.0.1,{port};User ID=app;Encrypt=false;ConnectRetryCount=0"
    connections.add("azure", Type="SqlServer", ConnectionString=settings, Secret=f"file:{connections.secret}")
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
