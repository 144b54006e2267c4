-- Compressing a key costs more than learning ten of its events, and saves only a third of its size. Stored rows are not rewritten.
ALTER TABLE oml_learner_key ALTER COLUMN state SET STORAGE EXTERNAL;
