-- Creates the tables in an empty database or schema, and refuses any other that this broker has not set up.
DO $$
BEGIN
    -- Two brokers may start at once. The number is "kfkb" in ASCII.
    PERFORM pg_advisory_xact_lock(1801874274);

    IF EXISTS (SELECT FROM pg_tables WHERE schemaname = 'kafka' AND tablename = 'format') THEN
        IF (SELECT version FROM kafka.format) IS DISTINCT FROM 1 THEN
            RAISE 'the database has format %, and this broker reads 1', (SELECT version FROM kafka.format);
        END IF;
        RETURN;
    END IF;

    -- An empty schema with this name is meant for the broker, whatever else the database has.
    IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('kafka')) OR (
        to_regnamespace('kafka') IS NULL
        AND EXISTS (SELECT FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema'))
    ) THEN
        RAISE 'the database has tables of something else; give the broker an empty database, or an empty schema "kafka"';
    END IF;
    IF getdatabaseencoding() <> 'UTF8' THEN
        RAISE 'the database has the encoding %; create it with UTF8', getdatabaseencoding();
    END IF;

    -- `CREATE SCHEMA IF NOT EXISTS` needs the right to create one, even if it exists.
    IF to_regnamespace('kafka') IS NULL THEN
        CREATE SCHEMA kafka;
    END IF;
    CREATE TABLE kafka.format AS SELECT 1 AS version;

    CREATE TABLE kafka.logs (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        name text NOT NULL UNIQUE,
        epoch bigint NOT NULL,
        -- How often the log was opened. Only the handle with this number can write.
        opening bigint NOT NULL DEFAULT 0,
        end_offset bigint NOT NULL DEFAULT 0
    );
    CREATE TABLE kafka.blocks (
        log bigint NOT NULL REFERENCES kafka.logs ON DELETE CASCADE,
        start_offset bigint NOT NULL,
        end_offset bigint NOT NULL,
        bytes bytea NOT NULL,
        PRIMARY KEY (log, end_offset)
    );
    -- Producers decide whether to compress.
    ALTER TABLE kafka.blocks ALTER bytes SET STORAGE EXTERNAL;

    -- The copies. A topic that is created again has another id, and its offsets start again.
    CREATE TABLE kafka.records (
        topic text NOT NULL,
        topic_id uuid NOT NULL,
        partition integer NOT NULL,
        record_offset bigint NOT NULL,
        timestamp_ms bigint NOT NULL,
        key bytea,
        -- Unlike jsonb, json takes every valid text, also one with \u0000.
        value json,
        -- The value of a record that is no JSON object, because it is older than the topic's config.
        other_value bytea,
        PRIMARY KEY (topic_id, partition, record_offset)
    );
END
$$
