/**
 * Relays the rows of an outbox table to a queue or topic, until Ctrl-C. Your application inserts a
 * row in the transaction of its own change, so a crash cannot separate the two. Run one relay for
 * each queue or topic. It needs the package `pg` or `mysql2`. With `npm start` running:
 *
 *     export DATABASE_URL=postgres://USER:PASSWORD@127.0.0.1/DATABASE
 *     psql $DATABASE_URL -f examples/outbox/outbox.sql
 *     psql $DATABASE_URL -c "INSERT INTO outbox (queue, payload) VALUES ('orders', '42')"
 *     ./chasqui queue create orders --dedup-window 24h
 *     node dist/examples/outbox/outbox.js [NAME] [--topic]           default: the queue orders
 *
 * For MySQL or MariaDB, use outbox-mysql.sql, and a URL that begins with mysql://. MySQL's login
 * needs TLS or a socket, so add ?ssl={} or ?socketPath=PATH to it.
 *
 * After a crash the relay sends some rows again. The queue or topic ignores them within its dedup
 * window, so make that longer than the relay or its database may be down.
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ChasquiError, connect } from 'chasqui-client';

interface Row {
  readonly position: string;
  readonly id: string;
  readonly path: string | null;
  readonly payload: string;
  readonly key: string | null;
  readonly headers: string | null;
}

interface Database {
  /** The statement that deletes rows. Its value is a JSON list of their positions. */
  readonly deleteRows: string;
  /** Runs a statement with a `?` for each value. The rows have their JSON as text. */
  run(sql: string, values: string[]): Promise<Row[]>;
  end(): Promise<void>;
}

const args = parseArgs({ options: { topic: { type: 'boolean' } }, allowPositionals: true });
const [name = 'orders'] = args.positionals;
const kind = args.values.topic ? 'topic' : 'queue';
const url = process.env.DATABASE_URL ?? '';
const batchSize = 100;
const timeoutMs = 10_000;
/** The errors that the row itself causes. Every retry would get them again. */
const faultsOfRow = [
  'payload_too_large',
  'body_too_large',
  'invalid_request',
  'invalid_json',
  'invalid_address',
];

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect({ timeoutMs });
const database = /^(mysql|mariadb):/.test(url) ? await openMysql() : await openPostgres();

while (!stop.signal.aborted) {
  const rows = await query(
    `SELECT * FROM outbox
      WHERE ${kind} = ? AND refused IS NULL ORDER BY position LIMIT ${batchSize}`,
    [name],
  );
  if ((await relay(rows)) < batchSize) {
    await pause();
  }
}
await chasqui.close();
await database.end();
console.log('stopped');

/** Sends rows, deletes the stored ones, and sets the bad ones aside. Returns how many are gone. */
async function relay(rows: readonly Row[]): Promise<number> {
  // Concurrent sends share a request, and keep their order.
  const results = await Promise.allSettled(rows.map(send));

  const stored = rows.filter((_, index) => results[index]!.status === 'fulfilled');
  if (stored.length > 0) {
    await query(database.deleteRows, [`[${stored.map((row) => row.position)}]`]);
  }

  const waiting: ChasquiError[] = [];
  for (const [index, result] of results.entries()) {
    if (result.status === 'fulfilled') {
      continue;
    }
    const { position } = rows[index]!;
    const error: ChasquiError = result.reason;
    if (faultsOfRow.includes(error.code)) {
      const reason = `${error.code}: ${error.message}`;
      await query('UPDATE outbox SET refused = ? WHERE position = ?', [reason, position]);
      console.log(`row ${position} is set aside: ${reason}`);
    } else if (error.retryable || error.status >= 500) {
      waiting.push(error);
    } else {
      throw error; // A wrong token or a missing queue is not the row's fault, so the row stays.
    }
  }

  if (waiting[0]) {
    console.log(`${waiting.length} rows wait: ${waiting[0].code}: ${waiting[0].message}`);
  }
  return rows.length - waiting.length;
}

function send({ id, path, payload, key, headers }: Row) {
  const message = {
    dedupId: id,
    payload: Buffer.from(payload), // Parsing it would round its long numbers.
    contentType: 'application/json',
    key: key ?? undefined,
    headers: JSON.parse(headers ?? 'null') ?? undefined,
  };
  return kind === 'topic'
    ? chasqui.topic(name).publish(path ?? '', message)
    : chasqui.queue(name).send(message);
}

/**
 * Runs a statement, and retries it until the relay stops. So the relay does not send a stored row
 * again and again while the database is read-only.
 */
async function query(sql: string, values: string[]): Promise<Row[]> {
  do {
    try {
      return await database.run(sql, values);
    } catch (error) {
      console.log(`the database has failed, trying again in a second: ${error}`);
      await pause();
    }
  } while (!stop.signal.aborted);
  return [];
}

function pause(): Promise<void> {
  return sleep(1_000, undefined, { signal: stop.signal }).catch(() => {});
}

async function openPostgres(): Promise<Database> {
  const { Pool, types } = await import('pg');
  types.setTypeParser(types.builtins.JSON, String);
  types.setTypeParser(types.builtins.JSONB, String);
  const pool = new Pool({
    connectionString: url,
    connectionTimeoutMillis: timeoutMs,
    query_timeout: timeoutMs,
  });
  // Without this listener, a restart of the database would end the process.
  pool.on('error', ({ message }) => console.log(`the database has disconnected: ${message}`));

  return {
    deleteRows: 'DELETE FROM outbox WHERE position IN (SELECT json_array_elements_text(?)::bigint)',
    async run(sql, values) {
      let count = 0;
      const numbered = sql.replaceAll('?', () => `$${++count}`);
      return (await pool.query<Row>(numbered, values)).rows;
    },
    end: () => pool.end(),
  };
}

async function openMysql(): Promise<Database> {
  const { createPool } = await import('mysql2/promise');
  const pool = createPool({
    uri: url,
    connectTimeout: timeoutMs,
    jsonStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
  });

  return {
    // An IN list may make the server scan the table, and then wait for each uncommitted insert.
    deleteRows: `DELETE outbox FROM JSON_TABLE(?, '$[*]' COLUMNS (sent bigint PATH '$')) AS list
      STRAIGHT_JOIN outbox FORCE INDEX (PRIMARY) ON position = sent`,
    async run(sql, values) {
      const connection = await pool.getConnection();
      try {
        const [rows] = await connection.execute({ sql, timeout: timeoutMs }, values);
        connection.release();
        return rows as Row[];
      } catch (error) {
        connection.destroy(); // The pool would keep a connection that hangs, or is read-only.
        throw error;
      }
    },
    end: () => pool.end(),
  };
}
