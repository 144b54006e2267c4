-- Orleans stores the grain keys 7 and 007 in the same row. owners lists the spellings that use that row, separated by spaces.
CREATE TABLE oml_numeric_key (
    kind   text NOT NULL,
    number text NOT NULL,
    owners text NOT NULL,
    PRIMARY KEY (kind, number)
);
