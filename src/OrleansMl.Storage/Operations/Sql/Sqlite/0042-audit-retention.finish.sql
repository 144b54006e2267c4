-- Retention may delete old audit entries. It inserts its cutoff here and removes it in the same transaction, so every other
-- DELETE still fails.
CREATE TABLE oml_audit_cutoff (
    before_ticks INTEGER NOT NULL
);

CREATE INDEX oml_audit_by_time ON oml_audit (at_ticks);

-- An administrator may have dropped the trigger to archive the log.
DROP TRIGGER IF EXISTS oml_audit_no_delete;

CREATE TRIGGER oml_audit_no_delete BEFORE DELETE ON oml_audit
WHEN NOT EXISTS (SELECT 1 FROM oml_audit_cutoff WHERE OLD.at_ticks < before_ticks)
BEGIN
    SELECT RAISE(ABORT, 'oml_audit is append-only');
END;
