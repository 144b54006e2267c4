-- Named files of runs, logged models and registered versions. The owner is that of the row's artifact reference.
CREATE TABLE oml_tracked_file (
    root     text COLLATE "C" NOT NULL,
    path     text COLLATE "C" NOT NULL,
    artifact text COLLATE "C" NOT NULL,
    bytes    bigint NOT NULL,
    owner    text COLLATE "C" NOT NULL,
    PRIMARY KEY (root, path)
);

CREATE TABLE oml_logged_model (
    id            text COLLATE "C" NOT NULL PRIMARY KEY,
    experiment_id bigint NOT NULL,
    document      text NOT NULL
);

CREATE INDEX oml_logged_model_by_experiment ON oml_logged_model (experiment_id);

-- MLflow's names, tags, descriptions and stages. A model or version that MLflow's client never changed has no row.
CREATE TABLE oml_registered_model (
    model    text COLLATE "C" NOT NULL PRIMARY KEY,
    name     text COLLATE "C" NOT NULL UNIQUE,
    document text NOT NULL
);

CREATE TABLE oml_registered_version (
    model    text COLLATE "C" NOT NULL,
    version  bigint NOT NULL,
    document text NOT NULL,
    PRIMARY KEY (model, version)
);
