-- The newest revision of each labeling's manual labels. deleted_at is the revision at which they were last deleted.
CREATE TABLE oml_label_heads (
    labeling   text COLLATE "C" NOT NULL PRIMARY KEY,
    revision   bigint NOT NULL,
    deleted_at bigint NOT NULL,
    edit_count bigint NOT NULL
);

-- One row per command, with its edits in binary form; stored_at in milliseconds since 1970, UTC.
CREATE TABLE oml_label_log (
    labeling    text COLLATE "C" NOT NULL,
    revision    bigint NOT NULL,
    caller      text COLLATE "C" NOT NULL,
    command_id  text COLLATE "C" NOT NULL,
    fingerprint bigint NOT NULL,
    stored_at   bigint NOT NULL,
    edit_count  bigint NOT NULL,
    notes       text NOT NULL,
    edits       bytea NOT NULL,
    PRIMARY KEY (labeling, revision)
);
CREATE UNIQUE INDEX oml_label_log_command ON oml_label_log (labeling, caller, command_id);
