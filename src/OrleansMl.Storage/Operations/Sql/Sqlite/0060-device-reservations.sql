-- The part of a device's privacy_rho that is reserved for a round that has not been charged yet.
CREATE TABLE oml_federated_reservation (
    job    TEXT    NOT NULL,
    round  INTEGER NOT NULL,
    device INTEGER NOT NULL,
    rho    REAL    NOT NULL,
    PRIMARY KEY (job, round, device)
) WITHOUT ROWID;
