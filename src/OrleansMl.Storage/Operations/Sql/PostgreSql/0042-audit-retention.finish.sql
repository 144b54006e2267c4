-- Retention may delete old audit entries. It inserts its cutoff here and removes it in the same transaction, so every other
-- DELETE still fails.
CREATE TABLE oml_audit_cutoff (
    before_ticks bigint NOT NULL
);

CREATE INDEX oml_audit_by_time ON oml_audit (at_ticks);

CREATE FUNCTION oml_audit_require_expired() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT 1 FROM oml_audit_cutoff WHERE OLD.at_ticks < before_ticks) THEN
        RAISE EXCEPTION 'oml_audit is append-only';
    END IF;
    RETURN OLD;
END
$$;

-- An administrator may have dropped the trigger to archive the log.
DROP TRIGGER IF EXISTS oml_audit_append_only ON oml_audit;

CREATE TRIGGER oml_audit_append_only BEFORE UPDATE OR TRUNCATE ON oml_audit
    FOR EACH STATEMENT EXECUTE FUNCTION oml_audit_refuse();

CREATE TRIGGER oml_audit_expired_only BEFORE DELETE ON oml_audit
    FOR EACH ROW EXECUTE FUNCTION oml_audit_require_expired();
