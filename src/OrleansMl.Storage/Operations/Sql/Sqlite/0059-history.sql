-- The last batch of each silo process, so that a repeated batch is not added twice. Times are .NET ticks.
CREATE TABLE oml_history_writers (
    writer       TEXT NOT NULL PRIMARY KEY,
    sequence     INTEGER NOT NULL,
    stored_ticks INTEGER NOT NULL
);

-- Every batch locks this row first, so batches are added one at a time.
INSERT INTO oml_history_writers (writer, sequence, stored_ticks) VALUES ('', 0, 0);

-- The models, silos and projects that have a history. The generation distinguishes one from a deleted one of the same name.
CREATE TABLE oml_history_subjects (
    scope        INTEGER NOT NULL,
    name         TEXT NOT NULL,
    generation   INTEGER NOT NULL,
    stored_ticks INTEGER NOT NULL,
    PRIMARY KEY (scope, name)
);

-- A ring buffer for each subject and resolution: a step overwrites the expired step in its slot.
CREATE TABLE oml_history (
    scope       INTEGER NOT NULL,
    resolution  INTEGER NOT NULL,
    name        TEXT NOT NULL,
    slot        INTEGER NOT NULL,
    generation  INTEGER NOT NULL,
    step        INTEGER NOT NULL,
    until_ticks INTEGER NOT NULL,
    data        BLOB NOT NULL,
    PRIMARY KEY (scope, resolution, name, slot)
);
