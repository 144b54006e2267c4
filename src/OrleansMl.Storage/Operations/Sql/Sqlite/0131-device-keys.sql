-- The keys of devices' tokens, which outlast the cluster keys that they were derived from: an enrolment token is valid for up to a year.
CREATE TABLE oml_device_key (
    secret     TEXT NOT NULL PRIMARY KEY,
    kept_ticks INTEGER NOT NULL
);
