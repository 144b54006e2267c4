-- A LearnerSpec as JSON, if the group is a learner.
ALTER TABLE oml_event_group ADD COLUMN learner text;

-- The checkpoint of a learner's partition. It is valid while position equals the group's cursor.
CREATE TABLE oml_learner_range (
    topic    text NOT NULL,
    grp      text NOT NULL,
    part     integer NOT NULL,
    session  text NOT NULL,
    position bigint NOT NULL,
    state    text,
    PRIMARY KEY (topic, grp, part)
);

-- arrival_ticks is 0 unless the learner is a detector.
CREATE TABLE oml_learner_key (
    topic         text NOT NULL,
    grp           text NOT NULL,
    part          integer NOT NULL,
    entity        text NOT NULL,
    events        bigint NOT NULL,
    gain          double precision NOT NULL,
    arrival_ticks bigint NOT NULL,
    state         bytea NOT NULL,
    PRIMARY KEY (topic, grp, part, entity)
);

CREATE INDEX oml_learner_key_by_arrival ON oml_learner_key (topic, grp, part, arrival_ticks) WHERE arrival_ticks > 0;
