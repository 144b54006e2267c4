-- The document also holds the dataset's tags and the IDs of its experiments.
CREATE TABLE oml_evaluation_dataset (
    id       text COLLATE "C" NOT NULL PRIMARY KEY,
    project  text COLLATE "C" NOT NULL,
    document text NOT NULL
);

CREATE INDEX oml_evaluation_dataset_by_project ON oml_evaluation_dataset (project);

-- id is a hash of the record's inputs, and seq its place in the dataset.
CREATE TABLE oml_evaluation_record (
    dataset  text COLLATE "C" NOT NULL,
    id       text COLLATE "C" NOT NULL,
    seq      bigint NOT NULL,
    bytes    bigint NOT NULL,
    document text NOT NULL,
    PRIMARY KEY (dataset, id)
);

CREATE INDEX oml_evaluation_record_in_order ON oml_evaluation_record (dataset, seq);

CREATE TABLE oml_scorer (
    experiment bigint NOT NULL,
    name       text COLLATE "C" NOT NULL,
    version    bigint NOT NULL,
    id         text COLLATE "C" NOT NULL,
    created_at bigint NOT NULL,
    definition text NOT NULL,
    PRIMARY KEY (experiment, name, version)
);
