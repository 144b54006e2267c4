-- One row stands for the consecutive versions of a dataset that contain a file. Its owner is the first of them.
ALTER TABLE oml_artifact_reference ADD COLUMN first_version integer;
ALTER TABLE oml_artifact_reference ADD COLUMN last_version integer;
