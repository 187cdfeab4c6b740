import type { Connection, ResultSetHeader } from 'mysql2/promise';
import type { SqlRow, SqlValue } from '../queries/query.ts';
import type { Outcome, ServerConnection } from './database-server.ts';
import { mysqlTrouble } from './mysql-error.ts';

/** A statement that takes longer ends the connection: the server or the network is assumed to be down. */
const answerMs = 30_000;
/** The server ends a session that is idle for this long. That releases the lock of a node whose machine died. */
export const silenceSeconds = 60;

/** Marks a parameter as a 64-bit integer. Otherwise the driver sends every number as a float. */
type Whole = (value: number) => unknown;

export class MysqlConnection implements ServerConnection {
  readonly #connection: Connection;
  readonly #place: string;
  readonly #whole: Whole;
  readonly #signsOfLife: NodeJS.Timeout;
  #state: 'open' | 'closing' | 'lost' = 'open';
  #onLost = () => {};

  constructor(connection: Connection, place: string, whole: Whole) {
    this.#connection = connection;
    this.#place = place;
    this.#whole = whole;
    connection.on('error', () => this.#lose());
    connection.on('end', () => this.#lose());
    this.#signsOfLife = setInterval(() => connection.ping().catch(() => {}), (silenceSeconds * 1000) / 3);
    this.#signsOfLife.unref();
  }

  get session(): number {
    return this.#connection.threadId;
  }

  get isLost(): boolean {
    return this.#state !== 'open';
  }

  onLost(callback: () => void): void {
    this.#onLost = callback;
  }

  async run(sql: string, values: readonly SqlValue[]): Promise<Outcome> {
    const parameters = values.map((value) => (typeof value === 'number' ? this.#whole(value) : value));
    try {
      const [answer] = await this.#connection.execute({ sql, values: parameters as never, timeout: answerMs });
      if (!Array.isArray(answer)) return { rows: [], changed: (answer as ResultSetHeader).affectedRows };
      return { rows: (answer as Record<string, SqlValue>[]).map(withPlainBytes), changed: 0 };
    } catch (error) {
      throw this.#trouble(error);
    }
  }

  async command(sql: string): Promise<void> {
    try {
      await this.#connection.query({ sql, timeout: answerMs });
    } catch (error) {
      throw this.#trouble(error);
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#signsOfLife);
    if (this.#state === 'open') this.#state = 'closing';
    await this.#connection.end().catch(() => {});
  }

  destroy(): void {
    this.#lose();
    this.#connection.destroy();
  }

  #trouble(error: unknown) {
    const trouble = mysqlTrouble(error, this.#place);
    if (trouble.kind === 'lost') this.destroy();
    return trouble;
  }

  #lose(): void {
    clearInterval(this.#signsOfLife);
    if (this.#state !== 'open') return;
    this.#state = 'lost';
    this.#onLost();
  }
}

/** Converts the driver's Buffers to plain Uint8Arrays, as all other stores return. */
function withPlainBytes(row: Record<string, SqlValue>): SqlRow {
  for (const [name, value] of Object.entries(row)) {
    if (value instanceof Uint8Array) row[name] = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  return row;
}
