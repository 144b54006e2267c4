-- A reference with a first_version and no last_version is open: it reaches up to its dataset's version in this table.
-- So an append need not update the references to the files that it inherits.
CREATE TABLE oml_reference_head (
    prefix     text NOT NULL PRIMARY KEY,
    version    integer NOT NULL,
    files_hash text NOT NULL
);
