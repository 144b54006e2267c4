-- A state of up to half a page stays in its row, which makes it cheaper to write. Larger rows would waste much of their pages.
ALTER TABLE oml_learner_key SET (toast_tuple_target = 4080);

-- Lists the best and the worst keys without reading all states. Being partial, it is never chosen to look up a key.
CREATE INDEX oml_learner_key_by_gain ON oml_learner_key (topic, grp, part, gain) WHERE gain <> 0;
