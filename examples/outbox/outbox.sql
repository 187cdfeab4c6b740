-- The outbox for PostgreSQL.
CREATE TABLE outbox (
  position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  -- The message's dedup id. Unlike the position, it does not repeat after a restore.
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  -- A row has either a queue, or a topic with an optional path such as 'eu/paid'.
  queue text,
  topic text,
  path text,
  payload json NOT NULL,
  key text,
  -- To keep a request's trace, store the headers from OpenTelemetry's propagation.inject.
  headers json,
  -- The reason why the row is set aside. To send the row again, set it to NULL.
  refused text,
  CHECK ((queue IS NULL) <> (topic IS NULL))
);
CREATE INDEX ON outbox (queue, position) WHERE refused IS NULL;
CREATE INDEX ON outbox (topic, position) WHERE refused IS NULL;
