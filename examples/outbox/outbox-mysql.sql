-- The outbox for MySQL and MariaDB.
CREATE TABLE outbox (
  position bigint AUTO_INCREMENT PRIMARY KEY,
  -- The message's dedup id. Unlike the position, it does not repeat after a restore.
  id char(36) NOT NULL DEFAULT (uuid()),
  -- A row has either a queue, or a topic with an optional path such as 'eu/paid'.
  queue varchar(128),
  topic varchar(128),
  path text,
  -- JSON as text, because MySQL's type json would round long numbers.
  payload longtext NOT NULL,
  `key` text,
  -- To keep a request's trace, store the headers from OpenTelemetry's propagation.inject.
  headers json,
  -- The reason why the row is set aside. To send the row again, set it to NULL.
  refused text,
  CHECK ((queue IS NULL) <> (topic IS NULL)),
  INDEX (queue, position),
  INDEX (topic, position)
) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin; -- Names are case-sensitive.
