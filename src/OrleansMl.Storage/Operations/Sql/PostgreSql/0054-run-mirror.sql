-- Training runs and searches whose tracked copies are out of date. Triggers fill the queue, so an entry commits with the change
-- that caused it, even if a silo of an earlier release made that change.
CREATE TABLE oml_mirror_queue (
    kind                text   NOT NULL,
    key                 text   NOT NULL,
    created_ticks       bigint NOT NULL,
    revision            bigint NOT NULL DEFAULT 1,
    claimed_until_ticks bigint NOT NULL DEFAULT 0,
    PRIMARY KEY (kind, key)
);

CREATE FUNCTION oml_mirror_enqueue() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO oml_mirror_queue (kind, key, created_ticks) VALUES (NEW.kind, NEW.key, NEW.created_ticks)
    ON CONFLICT (kind, key) DO UPDATE SET revision = oml_mirror_queue.revision + 1;
    RETURN NULL;
END
$$;

CREATE TRIGGER oml_mirror_on_insert AFTER INSERT ON oml_catalogue FOR EACH ROW
WHEN (NEW.kind = 'training-run' OR (NEW.kind = 'work' AND NEW.summary LIKE '%"kind":"search"%'))
EXECUTE FUNCTION oml_mirror_enqueue();

-- A grain writes its row again whenever it is activated, which is no change.
CREATE TRIGGER oml_mirror_on_update AFTER UPDATE ON oml_catalogue FOR EACH ROW
WHEN ((NEW.kind = 'training-run' OR (NEW.kind = 'work' AND NEW.summary LIKE '%"kind":"search"%')) AND NEW.summary <> OLD.summary)
EXECUTE FUNCTION oml_mirror_enqueue();

-- The runs and searches that exist already.
INSERT INTO oml_mirror_queue (kind, key, created_ticks)
SELECT kind, key, created_ticks FROM oml_catalogue
WHERE (kind = 'training-run' OR (kind = 'work' AND summary LIKE '%"kind":"search"%'));
