-- Creates the tables in an empty database or schema, and rejects one that belongs to another application.
DO $$
BEGIN
    -- Two brokers may start concurrently. The number is "kfkb" in ASCII.
    PERFORM pg_advisory_xact_lock(1801874274);

    IF EXISTS (SELECT FROM pg_tables WHERE schemaname = 'kafka' AND tablename = 'format') THEN
        IF (SELECT version FROM kafka.format) IS DISTINCT FROM 1 THEN
            RAISE 'the database has format %, but this broker supports only format 1', (SELECT version FROM kafka.format);
        END IF;
    ELSE
        -- An empty schema with this name is meant for the broker, whatever else the database contains.
        IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('kafka')) OR (
            to_regnamespace('kafka') IS NULL
            AND EXISTS (SELECT FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema'))
        ) THEN
            RAISE 'the database contains unrelated tables; give the broker an empty database, or an empty schema "kafka"';
        END IF;
        IF getdatabaseencoding() <> 'UTF8' THEN
            RAISE 'the database has the encoding %; create it with UTF8', getdatabaseencoding();
        END IF;

        -- `CREATE SCHEMA IF NOT EXISTS` requires the CREATE privilege even if the schema exists.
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

        -- Records copied from JSON topics. A recreated topic has a new id, and its offsets restart at 0.
        CREATE TABLE kafka.records (
            topic text NOT NULL,
            topic_id uuid NOT NULL,
            partition integer NOT NULL,
            record_offset bigint NOT NULL,
            timestamp_ms bigint NOT NULL,
            key bytea,
            -- Unlike jsonb, json accepts all valid JSON, including \u0000.
            value json,
            -- A value that is not a JSON object, because it was written before sql.json was enabled.
            other_value bytea,
            PRIMARY KEY (topic_id, partition, record_offset)
        );
    END IF;

    -- How far each partition has been copied to kafka.records. A database from release 0.1.15 does not have this table.
    IF to_regclass('kafka.positions') IS NULL THEN
        CREATE TABLE kafka.positions (
            topic_id uuid NOT NULL,
            partition integer NOT NULL,
            -- NULL until the first chunk is copied.
            next_offset bigint,
            leader_epoch integer NOT NULL,
            PRIMARY KEY (topic_id, partition)
        );
    END IF;
END
$$
