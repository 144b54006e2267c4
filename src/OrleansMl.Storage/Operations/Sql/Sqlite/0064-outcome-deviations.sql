-- The sum of squared deviations from the mean. The previous release updates only count, so the value is current only while
-- deviations_count equals count.
ALTER TABLE oml_feedback_tally ADD COLUMN squared_deviations REAL NOT NULL DEFAULT 0;
ALTER TABLE oml_feedback_tally ADD COLUMN deviations_count INTEGER NOT NULL DEFAULT 0;
