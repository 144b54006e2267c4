-- The part of a device's privacy_rho that is reserved for a round that has not been charged yet.
CREATE TABLE oml_federated_reservation (
    job    text COLLATE "C" NOT NULL,
    round  integer          NOT NULL,
    device bigint           NOT NULL,
    rho    double precision NOT NULL,
    PRIMARY KEY (job, round, device)
);
