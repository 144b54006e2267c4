-- Silos that have left the cluster. Each silo's sessions end their application_name with its tag, which poolers preserve.
CREATE TABLE oml_fenced_silo (
    tag       text        NOT NULL PRIMARY KEY,
    fenced_at timestamptz NOT NULL DEFAULT now()
);

-- Runs before every statement that writes. The shared lock lets a fence wait for the transactions that passed the check before it.
CREATE FUNCTION oml_check_fence() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    own text := right(current_setting('application_name'), 20);
BEGIN
    IF left(own, 4) = 'oml-' THEN
        PERFORM pg_advisory_xact_lock_shared(hashtextextended(own, 0));
        IF EXISTS (SELECT 1 FROM oml_fenced_silo WHERE tag = own) THEN
            RAISE EXCEPTION 'This silo was removed from the cluster.' USING ERRCODE = 'OM001';
        END IF;
    END IF;
    RETURN NULL;
END
$$;
