-- Set for a file that is stored as its difference from another: the whole file's size.
-- The row with start 0 then names the other file, and the row with start -1 the difference.
ALTER TABLE oml_artifact_part ADD COLUMN patched_bytes INTEGER;
