import type { Socket } from 'node:net';
import type { Client } from 'pg';
import type { SqlRow, SqlValue } from '../../queries/query.ts';
import { ServerConnection } from '../server/database-server.ts';
import { hasKind, ServerError } from '../server/server-errors.ts';

/** Drops query plans. Plans from when the tables were short would scan whole tables later. */
export const discardPlansSql = 'discard plans';
const planAgainMs = 10_000;
/** The longest time for a vacuum of the log's table. */
const vacuumMs = 3_600_000;
/** The longest time that a timer allows. The driver cannot turn off the deadline of one query. */
const timerMsMax = 2 ** 31 - 1;

/** Parsers by PostgreSQL type id. All other types are read as text. */
const parsers: Readonly<Record<number, (text: string) => SqlValue>> = {
  17: (text) => new Uint8Array(Buffer.from(text.slice(2), 'hex')), // bytea, as `\x…`
  20: Number, // bigint
  21: Number, // smallint
  23: Number, // integer
};
export const typeParsers = { getTypeParser: (type: number) => parsers[type] ?? String };

/** A session with PostgreSQL. The driver pipelines its statements. */
export class PostgresConnection extends ServerConnection {
  /** The id of the backend process. `setUp` reads it. */
  session = 0;
  readonly #client: Client;

  readonly #prepared = new Map<string, { readonly name: string; readonly text: string }>();
  #isGathering = false;
  #plannedAt = performance.now();
  /** The number of commits that have stopped waiting for the synchronous replicas. */
  #cancelledWaits = 0;
  /** The address (`ctid`) at which the last guard has left its row. */
  #guardedAt: string | undefined;

  /**
   * Wraps a connected PostgreSQL client in pipeline mode. `location` names the database in errors.
   */
  constructor(client: Client, location: string) {
    super(client, postgresSocketOf(client), location);
    this.#client = client;
    client.on('notice', ({ routine }) => {
      // The warning has no code of its own, and its text depends on the server's language.
      if (routine === 'SyncRepWaitForLSN') {
        this.#cancelledWaits += 1;
      }
    });
  }

  async setUp(statements: readonly string[]): Promise<void> {
    [this.session] = await Promise.all([this.#readSession(), this.command(statements.join(';'))]);
  }

  /**
   * Runs a guard. Each update leaves an old version of its row, and any open transaction on the
   * server keeps them all. A search by key would visit each of them, so the guard also names the
   * row's last address. That condition only narrows the others.
   */
  async guard(sql: string, values: readonly SqlValue[]): Promise<void> {
    const address = this.#guardedAt;
    const updated =
      address === undefined
        ? this.run(requiringOneRow(sql), values)
        : this.run(requiringOneRow(`${sql} and ctid = ?::tid`), [...values, address]);

    try {
      const [row] = await updated;
      this.#guardedAt = row!.address as string;
    } catch (error) {
      if (address !== undefined && hasKind(error, 'fenced')) {
        throw new ServerError(
          'moved',
          `${this.location} has moved the row that a write must update`,
        );
      }
      throw error;
    }
  }

  /**
   * Commits. The server reports no error if the transaction has failed before, or if its wait for a
   * replica is cancelled.
   */
  async commit(): Promise<void> {
    const cancelledBefore = this.#cancelledWaits;
    this.#gather();
    const { command } = await this.awaitDriver(this.#client.query('commit'));

    if (command !== 'COMMIT') {
      throw new ServerError('temporary', `${this.location} rolled a transaction back`);
    }
    if (this.#cancelledWaits > cancelledBefore) {
      throw new ServerError('temporary', `${this.location} stopped waiting for its replica`);
    }
  }

  override rollBack(): Promise<void> {
    this.#guardedAt = undefined;
    return super.rollBack();
  }

  /** Whether a connection pooler, such as PgBouncer, stands between node and database. */
  get isPooled(): boolean {
    // Poolers give their clients ids of their own.
    return (this.#client as unknown as { processID: number }).processID !== this.session;
  }

  /**
   * Whether the next transaction runs in the same PostgreSQL session, which a connection pooler may
   * not ensure.
   */
  async keepsSession(): Promise<boolean> {
    return (await this.#readSession()) === this.session;
  }

  async #readSession(): Promise<number> {
    this.#gather();
    // Not a prepared statement: behind a pooler its name may already exist.
    const { rows } = await this.awaitDriver(
      this.#client.query('select pg_backend_pid() as "session"'),
    );
    return rows[0].session;
  }

  /**
   * Sends the statements of one event loop tick in one packet: a system call costs more than a
   * statement.
   */
  #gather(): void {
    if (this.#isGathering) {
      return;
    }
    this.#isGathering = true;
    this.#client.connection.stream.cork();
    process.nextTick(() => {
      this.#isGathering = false;
      this.#client.connection.stream.uncork();
    });
  }

  async run(sql: string, values: readonly SqlValue[]): Promise<SqlRow[]> {
    const { name, text } = this.#prepared.get(sql) ?? this.#prepare(sql);
    this.#gather();
    if (performance.now() - this.#plannedAt > planAgainMs) {
      this.#plannedAt = performance.now();
      this.#client.query(discardPlansSql).catch(() => {}); // The next statement reports the same failure.
    }
    const query = { name, text, values: values.map(asParameter) };
    const { rows } = await this.awaitDriver(this.#client.query<SqlRow>(query));
    return rows;
  }

  async command(sql: string): Promise<void> {
    this.#gather();
    await this.awaitDriver(this.#client.query(sql));
  }

  protected async stream(sql: string, onRow: (row: SqlRow) => void): Promise<void> {
    const { Query } = (await import('pg')).default;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const config = { text: sql, query_timeout: timerMsMax };
    const query = new Query<SqlRow>(config, (error) => (error ? reject(error) : resolve()));
    query.on('row', (row, result) => {
      result!.rows.length = 0; // The driver collects the rows of each query that has a deadline.
      onRow(row);
    });

    this.#client.query(Object.assign(query, config));
    await promise;
  }

  /** Vacuums the log's table. The session has no deadline for its server's silence afterwards. */
  async vacuum(): Promise<void> {
    const query = { text: 'vacuum log_segments', query_timeout: vacuumMs };
    this.allowSilence();
    await this.awaitDriver(this.#client.query(query));
  }

  protected end(): Promise<void> {
    return this.#client.end();
  }

  #prepare(sql: string): { readonly name: string; readonly text: string } {
    let position = 0;
    const prepared = {
      name: `q${this.#prepared.size}`,
      text: withKeyLookups(sql.replaceAll('?', () => `$${++position}`)),
    };
    this.#prepared.set(sql, prepared);
    return prepared;
  }
}

/**
 * Turns a select that ends with an `in` list of numbers into one lookup for each number. Other SQL
 * stays as it is.
 *
 * If the statistics say that a partition is nearly empty, PostgreSQL scans it and uses the list only
 * as a filter. They say that after a purge, until the next analysis. A range around the list would
 * not help scattered keys. `offset 0` keeps the planner from turning the lookups into a join.
 */
function withKeyLookups(sql: string): string {
  const [, select, list] = /^(select .+ and "\w+") in \(([$\d, ]+)\)$/.exec(sql) ?? [];
  if (select === undefined) {
    return sql;
  }
  return `select found.* from (select distinct unnest(array[${list}]::bigint[])) as wanted (key),
    lateral (${select} = wanted.key offset 0) as found`;
}

/** SQL that runs an update, and selects its row's new address. It fails if there is no such row. */
const requiringOneRow = (update: string): string =>
  `with updated as (${update} returning ctid)
    select max(ctid)::text as "address", 1 / count(*) from updated`;

export const postgresSocketOf = (client: Client) => client.connection.stream as Socket;

/** Wraps bytes in a Buffer, because the driver treats other typed arrays as lists. */
function asParameter(value: SqlValue): string | number | Buffer | null {
  return value instanceof Uint8Array
    ? Buffer.from(value.buffer, value.byteOffset, value.byteLength)
    : value;
}
