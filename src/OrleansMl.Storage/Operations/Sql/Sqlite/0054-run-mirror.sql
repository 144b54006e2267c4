-- Training runs and searches whose tracked copies are out of date. Triggers fill the queue, so an entry commits with the change
-- that caused it, even if a silo of an earlier release made that change.
CREATE TABLE oml_mirror_queue (
    kind                TEXT    NOT NULL,
    key                 TEXT    NOT NULL,
    created_ticks       INTEGER NOT NULL,
    revision            INTEGER NOT NULL DEFAULT 1,
    claimed_until_ticks INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (kind, key)
);

CREATE TRIGGER oml_mirror_on_insert AFTER INSERT ON oml_catalogue
WHEN (NEW.kind = 'training-run' OR (NEW.kind = 'work' AND NEW.summary LIKE '%"kind":"search"%'))
BEGIN
    INSERT INTO oml_mirror_queue (kind, key, created_ticks) VALUES (NEW.kind, NEW.key, NEW.created_ticks)
    ON CONFLICT (kind, key) DO UPDATE SET revision = oml_mirror_queue.revision + 1;
END;

-- A grain writes its row again whenever it is activated, which is no change.
CREATE TRIGGER oml_mirror_on_update AFTER UPDATE ON oml_catalogue
WHEN (NEW.kind = 'training-run' OR (NEW.kind = 'work' AND NEW.summary LIKE '%"kind":"search"%')) AND NEW.summary <> OLD.summary
BEGIN
    INSERT INTO oml_mirror_queue (kind, key, created_ticks) VALUES (NEW.kind, NEW.key, NEW.created_ticks)
    ON CONFLICT (kind, key) DO UPDATE SET revision = oml_mirror_queue.revision + 1;
END;

-- The runs and searches that exist already.
INSERT INTO oml_mirror_queue (kind, key, created_ticks)
SELECT kind, key, created_ticks FROM oml_catalogue
WHERE (kind = 'training-run' OR (kind = 'work' AND summary LIKE '%"kind":"search"%'));
