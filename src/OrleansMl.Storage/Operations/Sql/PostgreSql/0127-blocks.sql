-- A stream's row is its writers' lock, and holds its next position. Topics use oml_event_partition for that.
CREATE TABLE oml_stream (
    stream text COLLATE "C" NOT NULL PRIMARY KEY,
    next   bigint NOT NULL
);

-- The items of one commit, from the position first on. The stream's owner defines the unit of the times, and the formats of head and body.
CREATE TABLE oml_block (
    stream   text COLLATE "C" NOT NULL,
    part     integer NOT NULL,
    first    bigint  NOT NULL,
    count    integer NOT NULL,
    min_time bigint  NOT NULL,
    max_time bigint  NOT NULL,
    head     bytea   NOT NULL,
    body     bytea   NOT NULL,
    PRIMARY KEY (stream, part, first)
);
ALTER TABLE oml_block ALTER COLUMN head SET STORAGE EXTERNAL;
ALTER TABLE oml_block ALTER COLUMN body SET STORAGE EXTERNAL;

-- Finds blocks by the hashes of what they hold. scope is the hash of a stream's name.
CREATE TABLE oml_block_index (
    scope    bigint NOT NULL,
    hash     bigint NOT NULL,
    position bigint NOT NULL,
    PRIMARY KEY (scope, hash, position)
);

-- The outcomes of one block of predictions, and what cycles have done with them. Times are in Unix milliseconds. kinds has a bit for each
-- kind of row in the block: 1 open, 2 with an outcome that awaits a cycle, 4 claimed before, 8 not for training, 16 collected,
-- 32 unobservable and awaiting a cycle. Indexed columns change rarely, so that most updates stay in their page.
CREATE TABLE oml_outcome_block (
    first        bigint  NOT NULL,
    min_time     bigint  NOT NULL,
    max_time     bigint  NOT NULL,
    min_known    bigint  NOT NULL,
    max_known    bigint  NOT NULL,
    known_minute bigint  NOT NULL,
    kinds        integer NOT NULL,
    items        integer NOT NULL,
    open_items   integer NOT NULL,
    joined_items integer NOT NULL,
    stream       text COLLATE "C" NOT NULL,
    outcomes     bytea   NOT NULL,
    PRIMARY KEY (first, stream)
) WITH (fillfactor = 80);
ALTER TABLE oml_outcome_block ALTER COLUMN outcomes SET STORAGE EXTERNAL;

-- All are partial, and the primary key does not begin with the stream. A query can thus use few of them, whatever the statistics say.
CREATE INDEX oml_outcome_block_all ON oml_outcome_block (stream, min_time, first) WHERE kinds > 0;
CREATE INDEX oml_outcome_block_open ON oml_outcome_block (stream, min_time, first) WHERE (kinds & 1) > 0;
CREATE INDEX oml_outcome_block_waiting ON oml_outcome_block (stream, min_time, first) WHERE (kinds & 34) > 0;
CREATE INDEX oml_outcome_block_arrived ON oml_outcome_block (stream, known_minute, first) WHERE (kinds & 2) > 0;
CREATE INDEX oml_outcome_block_claimed ON oml_outcome_block (stream, min_time, first) WHERE (kinds & 4) > 0;
CREATE INDEX oml_outcome_block_untracked ON oml_outcome_block (stream, min_time, first) WHERE (kinds & 8) > 0;

-- How many reports without an ID were taken for repetitions, although their key had a new prediction.
ALTER TABLE oml_retraining ADD COLUMN ambiguous_outcomes bigint NOT NULL DEFAULT 0;
