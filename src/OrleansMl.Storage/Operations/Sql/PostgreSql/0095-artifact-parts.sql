-- The parts of model files that are stored split. A reference to the artifact protects its parts from garbage collection.
-- start is the part's offset in the file, or -1 for the remainder: the bytes between the other parts.
CREATE TABLE oml_artifact_part (
    artifact     text NOT NULL,
    start        bigint NOT NULL,
    part         text NOT NULL,
    bytes        bigint NOT NULL,
    stored_ticks bigint NOT NULL,
    PRIMARY KEY (artifact, start)
);

CREATE INDEX oml_artifact_part_by_part ON oml_artifact_part (part);
