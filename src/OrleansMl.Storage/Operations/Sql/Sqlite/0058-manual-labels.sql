-- The newest revision of each labeling's manual labels. deleted_at is the revision at which they were last deleted.
CREATE TABLE oml_label_heads (
    labeling   TEXT NOT NULL PRIMARY KEY,
    revision   INTEGER NOT NULL,
    deleted_at INTEGER NOT NULL,
    edit_count INTEGER NOT NULL
);

-- One row per command, with its edits in binary form; stored_at in milliseconds since 1970, UTC.
CREATE TABLE oml_label_log (
    labeling    TEXT NOT NULL,
    revision    INTEGER NOT NULL,
    caller      TEXT NOT NULL,
    command_id  TEXT NOT NULL,
    fingerprint INTEGER NOT NULL,
    stored_at   INTEGER NOT NULL,
    edit_count  INTEGER NOT NULL,
    notes       TEXT NOT NULL,
    edits       BLOB NOT NULL,
    PRIMARY KEY (labeling, revision)
);
CREATE UNIQUE INDEX oml_label_log_command ON oml_label_log (labeling, caller, command_id);
