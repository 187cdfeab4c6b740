import type { Socket } from 'node:net';
import type { Connection as Driver } from 'mysql2';
import type { Connection, ResultSetHeader } from 'mysql2/promise';
import type { SqlRow, SqlValue } from '../../queries/query.ts';
import { noResponseText, queryTimeoutMs, ServerConnection } from '../server/database-server.ts';
import { ServerError } from '../server/server-errors.ts';

/** Marks a parameter as a 64-bit integer. Otherwise the driver sends every number as a float. */
type AsInteger = (value: number) => unknown;

/** Statements that go to the server as one text, and the driver's result for each. */
interface Script {
  readonly statements: string[];
  readonly results: Promise<unknown[]>;
}

/** The most statements in one script. They share one deadline, and must fit into one packet. */
const scriptLengthMax = 256;

/**
 * A statement that fails unless the one before has changed one row. A subquery with two rows is an
 * error in every SQL mode, unlike a division by zero or a missing value.
 */
const requireOneRow = 'select (select 1 union all select 2 from dual where row_count() <> 1)';

/**
 * SQL that shows whether the server may be in a group. It skips variables that the server lacks.
 */
const showGroup = `show session variables where variable_name in
  ('wsrep_on', 'group_replication_group_name') and value not in ('OFF', '')`;

/**
 * The settings that start and stop the wait for a group, by the variable that shows the group. A
 * member of Galera or Group Replication applies the commits of other members late. Without the
 * wait, it would seem to have lost them.
 */
const groupWaits: Readonly<Record<string, { readonly start: string; readonly stop: string }>> = {
  wsrep_on: {
    start: 'wsrep_sync_wait = 1, wsrep_dirty_reads = 0',
    stop: 'wsrep_sync_wait = default',
  },
  group_replication_group_name: {
    start: "group_replication_consistency = 'BEFORE'",
    stop: 'group_replication_consistency = default',
  },
};

/** The error code of a commit on a failed disk. Galera uses it for each failure of its cluster. */
const commitError = 1180;

/** The connection of the driver's callback API behind one of its promise API. */
const driverOf = (connection: unknown): Driver => (connection as { connection: Driver }).connection;

/** The socket of a connection of the driver's callback API. */
export const mysqlSocketOf = (driver: unknown): Socket => (driver as { stream: Socket }).stream;

/**
 * A session with MySQL or MariaDB.
 *
 * A statement may run only if those queued before it have succeeded. After a deadlock or a refused
 * `start transaction` there is no open transaction, and each remaining statement would commit on
 * its own. Awaiting each statement would cost a round trip, and preparing it another. So queued
 * statements are joined into a script, which the server ends at its first error. A small write is
 * one script, from `start transaction` to `commit`. Only integers, null and hex are ever written
 * into SQL, so nothing needs escaping. Any other statement is prepared, and sent alone.
 *
 * A proxy may refuse scripts. Each statement is then sent alone, when the one before has succeeded,
 * and the node checks the guard's row count itself.
 */
export class MysqlConnection extends ServerConnection {
  readonly session: number;
  readonly #connection: Connection;
  readonly #asInteger: AsInteger;
  /** The last request that is queued or running. */
  #last: Promise<unknown> | undefined;
  /** The last request, if it is a script that still takes statements. */
  #script: Script | undefined;
  #takesScripts = false;
  /** Undefined unless the server is a member of a group. */
  #groupWait: (typeof groupWaits)[string] | undefined;

  constructor(connection: Connection, location: string, asInteger: AsInteger) {
    super(connection, mysqlSocketOf(driverOf(connection)), location);
    this.session = connection.threadId;
    this.#connection = connection;
    this.#asInteger = asInteger;
  }

  /**
   * Turns scripts on if a trial script runs completely. A proxy that refuses it may also close the
   * connection.
   */
  async tryScripts(): Promise<void> {
    const sql = 'select 1;select 2';
    try {
      const [results] = await this.#send(() => this.#connection.query(sql));
      // A proxy may run only the first statement.
      this.#takesScripts = (results as unknown[]).length === 2;
    } catch (error) {
      const { kind, message } = error as ServerError;
      // A busy or unresponsive server has not refused the script.
      if (kind === 'temporary' || message.includes(noResponseText)) {
        this.destroy();
        throw error;
      }
    }
  }

  async setUp(statements: readonly string[]): Promise<void> {
    const settings = statements.map((sql) => this.command(sql));
    const [groups] = await Promise.all([this.run(showGroup, []), ...settings]);

    this.#groupWait = groupWaits[String(groups[0]?.Variable_name)];
    if (this.#groupWait !== undefined) {
      await this.command(`set session ${this.#groupWait.start}`);
    }
  }

  override async stopWaitingForGroup(): Promise<void> {
    if (this.#groupWait !== undefined) {
      await this.command(`set session ${this.#groupWait.stop}`);
    }
  }

  async run(sql: string, values: readonly SqlValue[], allowsHex = false): Promise<SqlRow[]> {
    const usesHex = allowsHex && this.#takesScripts;
    const fitsInText = (value: SqlValue) =>
      value instanceof Uint8Array ? usesHex : value === null || Number.isSafeInteger(value);

    const result = values.every(fitsInText)
      ? await this.#runInScript(withValues(sql, values))
      : await this.#runPrepared(sql, values);
    return Array.isArray(result) ? result.map(withPlainBytes) : [];
  }

  async guard(sql: string, values: readonly SqlValue[]): Promise<void> {
    if (this.#takesScripts) {
      await Promise.all([this.run(sql, values), this.command(requireOneRow)]);
      return;
    }

    await this.#send(async () => {
      const query = withValues(sql, values);
      const [{ affectedRows }] = await this.#connection.query<ResultSetHeader>(query);
      if (affectedRows !== 1) {
        throw new ServerError('fenced', `${this.location} lacks the row that a write must update`);
      }
    });
  }

  commit(): Promise<void> {
    return this.command('commit');
  }

  async command(sql: string): Promise<void> {
    await this.#runInScript(sql);
  }

  protected async stream(sql: string, onRow: (row: SqlRow) => void): Promise<void> {
    const driver = driverOf(this.#connection);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const query = driver.query(sql);
    query.on('result', (row) => onRow(row as SqlRow));
    query.on('error', reject);
    query.on('end', resolve);

    // A query without a callback is not notified of a broken connection.
    driver.on('error', reject);
    await promise.finally(() => driver.off('error', reject));
  }

  protected override classify(cause: unknown): ServerError {
    const error = super.classify(cause);
    const isOfGalera =
      this.#groupWait === groupWaits.wsrep_on &&
      (cause as { errno?: number }).errno === commitError;
    return isOfGalera ? new ServerError('unlisted', error.message, error.cause) : error;
  }

  protected end(): Promise<void> {
    return this.#connection.end();
  }

  async #runPrepared(sql: string, parameters: readonly SqlValue[]): Promise<unknown> {
    const values = parameters.map((value) =>
      typeof value === 'number' ? this.#asInteger(value) : value,
    ) as never;

    this.#script = undefined;
    const [result] = await this.#send(() => this.#connection.execute(sql, values));
    return result;
  }

  async #runInScript(sql: string): Promise<unknown> {
    const lengthMax = this.#takesScripts ? scriptLengthMax : 1;
    if (this.#script === undefined || this.#script.statements.length === lengthMax) {
      this.#script = this.#queueScript();
    }

    const { statements, results } = this.#script;
    const index = statements.push(sql) - 1;
    return (await results)[index];
  }

  /** Queues a script that takes the statements of the current synchronous run of code. */
  #queueScript(): Script {
    queueMicrotask(() => {
      this.#script = undefined;
    });

    const statements: string[] = [];
    const results = this.#send(async () => {
      const sql = statements.join(';');
      const [result] = await this.#connection.query(sql);
      if (statements.length === 1) {
        return [result];
      }

      // A proxy may stop in the middle of a script without an error. `commit` has not run then.
      const results = result as unknown[];
      if (results.length !== statements.length) {
        throw new ServerError(
          'lost',
          `${this.location} ran only a part of a multi-statement query`,
        );
      }
      return results;
    });
    return { statements, results };
  }

  /** Sends a request when those queued before it have succeeded. */
  async #send<T>(request: () => Promise<T>): Promise<T> {
    const result = this.awaitDriver(
      (this.#last ?? Promise.resolve()).then(() => this.#inTime(request)),
    );
    this.#last = result;
    try {
      return await result;
    } finally {
      if (this.#last === result) {
        this.#last = undefined;
      }
    }
  }

  /** Gives a request its deadline. The driver's own timer would outlive an error response. */
  #inTime<T>(request: () => Promise<T>): Promise<T> {
    const expire = () => this.destroy(`no result after ${queryTimeoutMs / 1000} s`);
    const result = request();
    const timer = setTimeout(expire, queryTimeoutMs);
    return result.finally(() => clearTimeout(timer));
  }
}

function withValues(sql: string, values: readonly SqlValue[]): string {
  let next = 0;
  return sql.replaceAll('?', () => literalOf(values[next++] as SqlValue));
}

function literalOf(value: SqlValue): string {
  if (value instanceof Uint8Array) {
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return `x'${bytes.toString('hex')}'`;
  }
  return String(value);
}

/** Converts the driver's Buffers to plain Uint8Arrays, as all other stores return. */
function withPlainBytes(row: Record<string, SqlValue>): SqlRow {
  for (const [name, value] of Object.entries(row)) {
    if (value instanceof Uint8Array) {
      row[name] = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    }
  }
  return row;
}
