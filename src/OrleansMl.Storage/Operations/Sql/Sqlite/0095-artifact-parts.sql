-- The parts of model files that are stored split. A reference to the artifact protects its parts from garbage collection.
-- start is the part's offset in the file, or -1 for the remainder: the bytes between the other parts.
CREATE TABLE oml_artifact_part (
    artifact     TEXT NOT NULL,
    start        INTEGER NOT NULL,
    part         TEXT NOT NULL,
    bytes        INTEGER NOT NULL,
    stored_ticks INTEGER NOT NULL,
    PRIMARY KEY (artifact, start)
);

CREATE INDEX oml_artifact_part_by_part ON oml_artifact_part (part);
