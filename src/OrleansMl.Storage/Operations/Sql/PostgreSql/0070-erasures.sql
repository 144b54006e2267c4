-- One row for each erasure task. record holds keyed hashes, never the erased values. Tasks that apply the same record share a record_id.
-- project is empty for an erasure in all projects.
CREATE TABLE oml_erasure (
    id            text   NOT NULL PRIMARY KEY,
    record_id     text   NOT NULL,
    project       text   NOT NULL,
    is_dry_run    bigint NOT NULL,
    created_ticks bigint NOT NULL,
    record        text   NOT NULL,
    state         text   NOT NULL
);

CREATE INDEX oml_erasure_created ON oml_erasure (is_dry_run, created_ticks);
