-- Runs a statement on the first blocks of a log that are not on a corrupt page.
--
-- A corrupt page hides the offsets of its rows, but the primary key index still has them: a range of keys
-- fails only if it includes such a row. Bisecting the failing ranges therefore isolates each corrupt row
-- in a logarithmic number of steps. This runs on the server to save a round trip per step.
DO $$
DECLARE
    low bigint := {after};
    -- A stack of upper bounds. The next range is (low, highs[1]].
    highs bigint[] := ARRAY(SELECT least(end_offset, {until}) FROM kafka.logs WHERE id = {log});
    -- A corrupt index has the same error code, so only the file name in the message tells them apart.
    table_files text[] := ARRAY(
        SELECT '\m' || pg_relation_filepath(unnest(ARRAY[oid, reltoastrelid])) || '\M'
        FROM pg_class WHERE oid = 'kafka.blocks'::regclass
    );
    direction text := 'ASC';
    result bigint;
BEGIN
    -- Warnings could fill the socket of a frozen client while this holds locks.
    SET LOCAL client_min_messages = error;

    WHILE result IS NULL AND low < highs[1] LOOP
        BEGIN
            EXECUTE format($statement${statement}$statement$, direction) INTO result USING {log}, low, highs[1];
        EXCEPTION WHEN data_corrupted THEN
            IF NOT SQLERRM ~ ANY(table_files) THEN
                RAISE;
            ELSIF highs[1] - low > 1 THEN
                highs := (low + (highs[1] - low) / 2) || highs;
                CONTINUE;
            ELSIF direction = 'ASC' THEN
                -- The corrupt row may be a dead version of a readable row with the same key.
                direction := 'DESC';
                CONTINUE;
            END IF;
        END;
        low := highs[1];
        highs := highs[2:];
        direction := 'ASC';
    END LOOP;

    -- A DO block cannot return a value.
    PERFORM set_config('kafka.result', concat(result), true);
END
$$;
SELECT nullif(current_setting('kafka.result'), '')
