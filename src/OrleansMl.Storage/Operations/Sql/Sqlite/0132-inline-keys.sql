-- Lists the best and the worst keys without reading all states.
CREATE INDEX oml_learner_key_by_gain ON oml_learner_key (topic, grp, part, gain) WHERE gain <> 0;
