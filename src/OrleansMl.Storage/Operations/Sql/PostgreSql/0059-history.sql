-- The last batch of each silo process, so that a repeated batch is not added twice. Times are .NET ticks.
CREATE TABLE oml_history_writers (
    writer       text COLLATE "C" NOT NULL PRIMARY KEY,
    sequence     bigint NOT NULL,
    stored_ticks bigint NOT NULL
);

-- Every batch locks this row first, so batches are added one at a time.
INSERT INTO oml_history_writers (writer, sequence, stored_ticks) VALUES ('', 0, 0);

-- The models, silos and projects that have a history. The generation distinguishes one from a deleted one of the same name.
CREATE TABLE oml_history_subjects (
    scope        integer NOT NULL,
    name         text COLLATE "C" NOT NULL,
    generation   bigint NOT NULL,
    stored_ticks bigint NOT NULL,
    PRIMARY KEY (scope, name)
);

-- A ring buffer for each subject and resolution: a step overwrites the expired step in its slot.
CREATE TABLE oml_history (
    scope       integer NOT NULL,
    resolution  integer NOT NULL,
    name        text COLLATE "C" NOT NULL,
    slot        integer NOT NULL,
    generation  bigint NOT NULL,
    step        bigint NOT NULL,
    until_ticks bigint NOT NULL,
    data        bytea NOT NULL,
    PRIMARY KEY (scope, resolution, name, slot)
);
