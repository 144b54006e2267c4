-- Each transaction in which a silo writes leaves a receipt, even if it changes nothing else. It therefore waits for a synchronous
-- replica, and the silo can later check that the database still has it.
CREATE SEQUENCE oml_receipt_number;

-- A session overwrites its own row, so no transaction waits for another. It gets a new row every 1,000 numbers, which bounds the
-- versions of a row that a long snapshot keeps alive.
CREATE TABLE oml_receipt (
    period  bigint NOT NULL,
    session text   NOT NULL,
    number  bigint NOT NULL,
    PRIMARY KEY (period, session)
) WITH (fillfactor = 50);

CREATE FUNCTION oml_send_receipt() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    -- A warning is the only sign that the wait for the replica was canceled. INFO is sent under every setting.
    PERFORM set_config('client_min_messages', 'warning', true);
    RAISE INFO '% % %', NEW.period, NEW.session, NEW.number USING ERRCODE = 'OM002';
    RETURN NULL;
END
$$;

-- Deferred, so that a transaction that rolls back sends nothing. The name keeps silos from adding oml_check_fence to this table.
CREATE CONSTRAINT TRIGGER oml_fence AFTER INSERT OR UPDATE ON oml_receipt
    DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION oml_send_receipt();

CREATE OR REPLACE FUNCTION oml_check_fence() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    own text := right(current_setting('application_name'), 20);
    issued bigint;
BEGIN
    IF left(own, 4) <> 'oml-' THEN
        RETURN NULL;
    END IF;

    PERFORM pg_advisory_xact_lock_shared(hashtextextended(own, 0));
    IF EXISTS (SELECT 1 FROM oml_fenced_silo WHERE tag = own) THEN
        RAISE EXCEPTION 'This silo was removed from the cluster.' USING ERRCODE = 'OM001';
    END IF;

    IF current_setting('oml.has_receipt', true) = 'on' THEN
        RETURN NULL;
    END IF;

    PERFORM set_config('oml.has_receipt', 'on', true);
    issued := nextval('oml_receipt_number');
    INSERT INTO oml_receipt (period, session, number)
    VALUES (issued / 1000, pg_backend_pid() || '@' || extract(epoch FROM pg_postmaster_start_time()), issued)
    ON CONFLICT (period, session) DO UPDATE SET number = excluded.number;

    IF issued % 1000 = 0 THEN
        DELETE FROM oml_receipt
        WHERE (period, session) IN (SELECT period, session FROM oml_receipt WHERE period < issued / 1000 - 100 FOR UPDATE SKIP LOCKED);
    END IF;
    RETURN NULL;
END
$$;
