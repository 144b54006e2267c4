-- The cycles, promotions, rejections and rollbacks that the reports of continuous training count. Times are in Unix milliseconds.
CREATE TABLE oml_retraining_event (
    model       TEXT NOT NULL,
    happened_at INTEGER NOT NULL,
    kind        INTEGER NOT NULL,
    number      INTEGER NOT NULL,
    PRIMARY KEY (model, happened_at, kind, number)
) WITHOUT ROWID;

-- How many of an hour's predictions have been deleted, for those reports.
CREATE TABLE oml_expired_predictions (
    model       TEXT NOT NULL,
    hour_begin  INTEGER NOT NULL,
    predictions INTEGER NOT NULL,
    PRIMARY KEY (model, hour_begin)
) WITHOUT ROWID;
