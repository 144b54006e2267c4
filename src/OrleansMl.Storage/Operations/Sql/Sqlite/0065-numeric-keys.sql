-- Orleans stores the grain keys 7 and 007 in the same row. owners lists the spellings that use that row, separated by spaces.
CREATE TABLE oml_numeric_key (
    kind   TEXT NOT NULL,
    number TEXT NOT NULL,
    owners TEXT NOT NULL,
    PRIMARY KEY (kind, number)
);
