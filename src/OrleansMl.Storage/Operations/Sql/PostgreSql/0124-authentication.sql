-- Has its one row while the cluster requires authentication. Backups contain it, unlike the configuration.
CREATE TABLE oml_authentication (
    required bigint NOT NULL PRIMARY KEY
);

-- Earlier releases left no such record. They required authentication if a caller with credentials created an API key,
-- and no caller without credentials has changed anything since.
INSERT INTO oml_authentication (required)
SELECT 1 WHERE EXISTS (
    SELECT 1 FROM oml_audit
    WHERE action = 'key.create' AND outcome = 'Done'
        AND id > COALESCE((SELECT max(id) FROM oml_audit WHERE actor = 'local'), 0)
);
