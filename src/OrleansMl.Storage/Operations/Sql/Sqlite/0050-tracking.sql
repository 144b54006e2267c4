-- Times are milliseconds since the Unix epoch. deleted_at is null while a row is active, and 0 once its purge has begun.
-- name includes the project's prefix; tags is a JSON object. A null artifact_location means the cluster's own store.
CREATE TABLE oml_experiment (
    id                INTEGER PRIMARY KEY AUTOINCREMENT,
    project           TEXT NOT NULL,
    name              TEXT NOT NULL UNIQUE,
    artifact_location TEXT,
    is_default        INTEGER NOT NULL,
    tags              TEXT NOT NULL,
    created_at        INTEGER NOT NULL,
    updated_at        INTEGER NOT NULL,
    deleted_at        INTEGER
);
CREATE UNIQUE INDEX oml_experiment_default ON oml_experiment (project) WHERE is_default = 1;
INSERT INTO oml_experiment (id, project, name, is_default, tags, created_at, updated_at)
VALUES (0, 'default', 'Default', 1, '{}', unixepoch() * 1000, unixepoch() * 1000);

-- The other tables refer to a run by seq.
CREATE TABLE oml_tracked_run (
    seq          INTEGER PRIMARY KEY AUTOINCREMENT,
    id           TEXT NOT NULL UNIQUE,
    experiment   INTEGER NOT NULL,
    name         TEXT NOT NULL,
    user_id      TEXT NOT NULL,
    status       TEXT NOT NULL,
    artifact_uri TEXT NOT NULL,
    start_time   INTEGER NOT NULL,
    end_time     INTEGER,
    deleted_at   INTEGER
);
CREATE INDEX oml_tracked_run_newest ON oml_tracked_run (experiment, start_time DESC, id);
CREATE INDEX oml_tracked_run_deleted ON oml_tracked_run (deleted_at) WHERE deleted_at IS NOT NULL;

-- Parameters (kind 0) and tags (kind 1). The index holds only the start of a value, since PostgreSQL limits the size of an entry.
CREATE TABLE oml_run_value (
    run        INTEGER NOT NULL,
    kind       INTEGER NOT NULL,
    key        TEXT NOT NULL,
    experiment INTEGER NOT NULL,
    value      TEXT NOT NULL,
    PRIMARY KEY (run, kind, key)
) WITHOUT ROWID;
CREATE INDEX oml_run_value_search ON oml_run_value (experiment, kind, key, substr(value, 1, 200));

-- Every point of every metric. The whole point is the key, so logging it again changes nothing.
-- Metric values are integers that sort like the doubles they encode (MetricValue), because SQLite cannot store NaN.
CREATE TABLE oml_run_point (
    run            INTEGER NOT NULL,
    key            TEXT NOT NULL,
    logged_at      INTEGER NOT NULL,
    step           INTEGER NOT NULL,
    value          INTEGER NOT NULL,
    dataset_name   TEXT,
    dataset_digest TEXT,
    PRIMARY KEY (run, key, logged_at, step, value)
) WITHOUT ROWID;

-- The latest point of each metric, which searches compare.
CREATE TABLE oml_run_metric (
    run            INTEGER NOT NULL,
    key            TEXT NOT NULL,
    logged_at      INTEGER NOT NULL,
    step           INTEGER NOT NULL,
    value          INTEGER NOT NULL,
    dataset_name   TEXT,
    dataset_digest TEXT,
    experiment     INTEGER NOT NULL,
    PRIMARY KEY (run, key)
) WITHOUT ROWID;
CREATE INDEX oml_run_metric_search ON oml_run_metric (experiment, key, value);

-- The points that name a logged model. They outlive their run, and are purged with its experiment.
CREATE TABLE oml_model_point (
    model          TEXT NOT NULL,
    key            TEXT NOT NULL,
    logged_at      INTEGER NOT NULL,
    step           INTEGER NOT NULL,
    value          INTEGER NOT NULL,
    run_id         TEXT NOT NULL,
    dataset_digest TEXT NOT NULL,
    dataset_name   TEXT,
    experiment     INTEGER NOT NULL,
    PRIMARY KEY (model, key, logged_at, step, value, run_id, dataset_digest)
) WITHOUT ROWID;
CREATE INDEX oml_model_point_experiment ON oml_model_point (experiment);

-- body is the DatasetInput as JSON. seq keeps the order of logging.
CREATE TABLE oml_run_dataset (
    seq        INTEGER PRIMARY KEY AUTOINCREMENT,
    run        INTEGER NOT NULL,
    name       TEXT NOT NULL,
    digest     TEXT NOT NULL,
    context    TEXT,
    experiment INTEGER NOT NULL,
    body       TEXT NOT NULL,
    UNIQUE (run, name, digest)
);
CREATE INDEX oml_run_dataset_experiment ON oml_run_dataset (experiment);

CREATE TABLE oml_run_model (
    seq       INTEGER PRIMARY KEY AUTOINCREMENT,
    run       INTEGER NOT NULL,
    model     TEXT NOT NULL,
    is_output INTEGER NOT NULL,
    step      INTEGER NOT NULL,
    UNIQUE (run, model, is_output, step)
);
