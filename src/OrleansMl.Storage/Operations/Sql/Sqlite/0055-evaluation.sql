-- The document also holds the dataset's tags and the IDs of its experiments.
CREATE TABLE oml_evaluation_dataset (
    id       TEXT NOT NULL PRIMARY KEY,
    project  TEXT NOT NULL,
    document TEXT NOT NULL
);

CREATE INDEX oml_evaluation_dataset_by_project ON oml_evaluation_dataset (project);

-- id is a hash of the record's inputs, and seq its place in the dataset.
CREATE TABLE oml_evaluation_record (
    dataset  TEXT NOT NULL,
    id       TEXT NOT NULL,
    seq      INTEGER NOT NULL,
    bytes    INTEGER NOT NULL,
    document TEXT NOT NULL,
    PRIMARY KEY (dataset, id)
);

CREATE INDEX oml_evaluation_record_in_order ON oml_evaluation_record (dataset, seq);

CREATE TABLE oml_scorer (
    experiment INTEGER NOT NULL,
    name       TEXT NOT NULL,
    version    INTEGER NOT NULL,
    id         TEXT NOT NULL,
    created_at INTEGER NOT NULL,
    definition TEXT NOT NULL,
    PRIMARY KEY (experiment, name, version)
);
