-- The cycles, promotions, rejections and rollbacks that the reports of continuous training count. Times are in Unix milliseconds.
CREATE TABLE oml_retraining_event (
    model       text COLLATE "C" NOT NULL,
    happened_at bigint NOT NULL,
    kind        bigint NOT NULL,
    number      bigint NOT NULL,
    PRIMARY KEY (model, happened_at, kind, number)
);

-- How many of an hour's predictions have been deleted, for those reports.
CREATE TABLE oml_expired_predictions (
    model       text COLLATE "C" NOT NULL,
    hour_begin  bigint NOT NULL,
    predictions bigint NOT NULL,
    PRIMARY KEY (model, hour_begin)
);
