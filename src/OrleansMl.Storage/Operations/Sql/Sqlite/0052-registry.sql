-- Named files of runs, logged models and registered versions. The owner is that of the row's artifact reference.
CREATE TABLE oml_tracked_file (
    root     TEXT NOT NULL,
    path     TEXT NOT NULL,
    artifact TEXT NOT NULL,
    bytes    INTEGER NOT NULL,
    owner    TEXT NOT NULL,
    PRIMARY KEY (root, path)
);

CREATE TABLE oml_logged_model (
    id            TEXT NOT NULL PRIMARY KEY,
    experiment_id INTEGER NOT NULL,
    document      TEXT NOT NULL
);

CREATE INDEX oml_logged_model_by_experiment ON oml_logged_model (experiment_id);

-- MLflow's names, tags, descriptions and stages. A model or version that MLflow's client never changed has no row.
CREATE TABLE oml_registered_model (
    model    TEXT NOT NULL PRIMARY KEY,
    name     TEXT NOT NULL UNIQUE,
    document TEXT NOT NULL
);

CREATE TABLE oml_registered_version (
    model    TEXT NOT NULL,
    version  INTEGER NOT NULL,
    document TEXT NOT NULL,
    PRIMARY KEY (model, version)
);
