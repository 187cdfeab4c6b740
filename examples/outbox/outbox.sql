CREATE TABLE outbox (
  position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  -- The message's dedup id. Unlike the position, it does not repeat after a restore.
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  queue text NOT NULL,
  payload json NOT NULL,
  key text,
  -- To keep a request's trace, store the headers from OpenTelemetry's propagation.inject.
  headers json,
  -- The reason why the row is set aside. To send the row again, set it to NULL.
  refused text
);
CREATE INDEX ON outbox (queue, position) WHERE refused IS NULL;
