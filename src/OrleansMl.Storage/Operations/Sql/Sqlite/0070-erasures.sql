-- One row for each erasure task. record holds keyed hashes, never the erased values. Tasks that apply the same record share a record_id.
-- project is empty for an erasure in all projects.
CREATE TABLE oml_erasure (
    id            TEXT    NOT NULL PRIMARY KEY,
    record_id     TEXT    NOT NULL,
    project       TEXT    NOT NULL,
    is_dry_run    INTEGER NOT NULL,
    created_ticks INTEGER NOT NULL,
    record        TEXT    NOT NULL,
    state         TEXT    NOT NULL
);

CREATE INDEX oml_erasure_created ON oml_erasure (is_dry_run, created_ticks);
