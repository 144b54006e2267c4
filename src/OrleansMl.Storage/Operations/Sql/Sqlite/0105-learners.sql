-- A LearnerSpec as JSON, if the group is a learner.
ALTER TABLE oml_event_group ADD COLUMN learner TEXT;

-- The checkpoint of a learner's partition. It is valid while position equals the group's cursor.
CREATE TABLE oml_learner_range (
    topic    TEXT NOT NULL,
    grp      TEXT NOT NULL,
    part     INTEGER NOT NULL,
    session  TEXT NOT NULL,
    position INTEGER NOT NULL,
    state    TEXT,
    PRIMARY KEY (topic, grp, part)
);

-- arrival_ticks is 0 unless the learner is a detector.
CREATE TABLE oml_learner_key (
    topic         TEXT NOT NULL,
    grp           TEXT NOT NULL,
    part          INTEGER NOT NULL,
    entity        TEXT NOT NULL,
    events        INTEGER NOT NULL,
    gain          REAL NOT NULL,
    arrival_ticks INTEGER NOT NULL,
    state         BLOB NOT NULL,
    PRIMARY KEY (topic, grp, part, entity)
);

CREATE INDEX oml_learner_key_by_arrival ON oml_learner_key (topic, grp, part, arrival_ticks) WHERE arrival_ticks > 0;
