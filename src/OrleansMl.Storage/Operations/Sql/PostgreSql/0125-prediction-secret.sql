-- The one secret that signs prediction IDs. Unlike the cluster's keys, it is never replaced, because outcomes can arrive months later.
CREATE TABLE oml_prediction_secret (
    id     bigint NOT NULL PRIMARY KEY,
    secret text NOT NULL
);
