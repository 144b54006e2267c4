-- When the first report of an outcome arrived, in Unix milliseconds. It is null for a default outcome, and if an earlier release stored it.
ALTER TABLE oml_quality_prediction ADD COLUMN known_at bigint;

-- Young outcomes wait uncollected. These find the new and the corrected ones among them, and a new prediction enters neither.
CREATE INDEX oml_quality_prediction_arrived ON oml_quality_prediction (model, known_at) WHERE row_state < 2 AND known_at IS NOT NULL;
CREATE INDEX oml_quality_prediction_claimed ON oml_quality_prediction (model, claims) WHERE row_state < 2 AND claims IS NOT NULL;
