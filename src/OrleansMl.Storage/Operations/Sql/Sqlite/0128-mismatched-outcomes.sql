-- The reports that named another label than their prediction's.
ALTER TABLE oml_retraining ADD COLUMN mismatched_outcomes INTEGER NOT NULL DEFAULT 0;
