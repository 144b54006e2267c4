-- Days since 1970 of a forgotten device's erasure or latest request. 0 if it is not forgotten, or its hash has expired.
ALTER TABLE oml_federated_device ADD COLUMN forgotten_day smallint NOT NULL DEFAULT 0;

-- The status that a forgotten device gets if it rejoins.
ALTER TABLE oml_federated_device ADD COLUMN kept_status smallint NOT NULL DEFAULT 0;

CREATE INDEX oml_federated_device_forgotten ON oml_federated_device (forgotten_day, kept_status, number) WHERE forgotten_day > 0;
