-- The query that an outcome named, and the window in which it was counted, so that a query or series can be completed later.
ALTER TABLE oml_quality_prediction ADD COLUMN query_name TEXT;
ALTER TABLE oml_quality_prediction ADD COLUMN window_begin INTEGER;
ALTER TABLE oml_quality_prediction ADD COLUMN window_seconds INTEGER;

-- The statistics of ground truth by traffic experiment; tally is JSON, as in oml_quality_window.
CREATE TABLE oml_quality_experiment (
    model      TEXT NOT NULL,
    experiment INTEGER NOT NULL,
    version    INTEGER NOT NULL,
    tally      TEXT NOT NULL,
    PRIMARY KEY (model, experiment, version)
) WITHOUT ROWID;
