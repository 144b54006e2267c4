-- Statistics of outcomes that the previous release does not keep; tally is JSON, as in oml_quality_window. By kind, period and part are
-- the start and length of the window in which the predictions were made, or a canary's experiment and step.
CREATE TABLE oml_quality_sums (
    model   TEXT NOT NULL,
    kind    TEXT NOT NULL,
    period  INTEGER NOT NULL,
    part    INTEGER NOT NULL,
    version INTEGER NOT NULL,
    tally   TEXT NOT NULL,
    PRIMARY KEY (model, kind, period, part, version)
) WITHOUT ROWID;

-- in_sums is 1 if the outcome counts there. forecast_unit names the series and origin of a forecast that has an outcome.
ALTER TABLE oml_quality_prediction ADD COLUMN in_sums INTEGER;
ALTER TABLE oml_quality_prediction ADD COLUMN forecast_unit TEXT;
CREATE INDEX oml_quality_prediction_unit ON oml_quality_prediction (model, forecast_unit) WHERE forecast_unit IS NOT NULL;

-- The step of the canary in which a value counts, so that it can be corrected there.
ALTER TABLE oml_feedback ADD COLUMN canary_step INTEGER;
