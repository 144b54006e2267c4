-- The query that an outcome named, and the window in which it was counted, so that a query or series can be completed later.
ALTER TABLE oml_quality_prediction ADD COLUMN query_name text;
ALTER TABLE oml_quality_prediction ADD COLUMN window_begin bigint;
ALTER TABLE oml_quality_prediction ADD COLUMN window_seconds bigint;

-- The statistics of ground truth by traffic experiment; tally is JSON, as in oml_quality_window.
CREATE TABLE oml_quality_experiment (
    model      text COLLATE "C" NOT NULL,
    experiment bigint NOT NULL,
    version    bigint NOT NULL,
    tally      text NOT NULL,
    PRIMARY KEY (model, experiment, version)
);
