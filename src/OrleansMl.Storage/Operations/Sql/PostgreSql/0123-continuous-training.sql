-- A model with continuous training stores each row as it was served, as JSON, and the application's key for it. row_state is null for
-- other models; otherwise 0 until a cycle claims the row, 1 until a dataset has it, and then 2. joined is 2 if the outcome is unobservable.
ALTER TABLE oml_quality_prediction ADD COLUMN inputs text;
ALTER TABLE oml_quality_prediction ADD COLUMN row_key text COLLATE "C";
ALTER TABLE oml_quality_prediction ADD COLUMN row_state bigint;
ALTER TABLE oml_quality_prediction ADD COLUMN claims bigint;
ALTER TABLE oml_quality_prediction ADD COLUMN is_default bigint;
CREATE INDEX oml_quality_prediction_open ON oml_quality_prediction (model, joined, predicted_at) WHERE row_state < 2;
CREATE INDEX oml_quality_prediction_key ON oml_quality_prediction (model, row_key) WHERE row_key IS NOT NULL;

-- What a model's continuous training remembers between cycles, as JSON, and how many outcomes had no stored prediction.
CREATE TABLE oml_retraining (
    model            text COLLATE "C" NOT NULL PRIMARY KEY,
    state            text NOT NULL,
    unknown_outcomes bigint NOT NULL
);
