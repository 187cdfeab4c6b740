import type { Socket } from 'node:net';
import type { Client } from 'pg';
import type { SqlRow, SqlValue } from '../queries/query.ts';
import type { Outcome, ServerConnection } from './database-server.ts';
import { postgresTrouble } from './postgres-error.ts';

/** A query that takes longer ends the connection: the server or the network is assumed to be down. */
export const answerMs = 30_000;

/** Drops query plans. Plans from when the tables were short would scan whole tables later. */
export const planAgain = 'discard plans';
const planAgainMs = 10_000;

/** Parsers by PostgreSQL type id. All other types are read as text. */
const parsers: Readonly<Record<number, (text: string) => SqlValue>> = {
  17: (text) => new Uint8Array(Buffer.from(text.slice(2), 'hex')), // bytea, as `\x…`
  20: Number, // bigint
  21: Number, // smallint
  23: Number, // integer
};
export const typeParsers = { getTypeParser: (type: number) => parsers[type] ?? String };

export class PostgresConnection implements ServerConnection {
  readonly #client: Client;
  readonly #place: string;
  readonly #prepared = new Map<string, { readonly name: string; readonly text: string }>();
  #isGathering = false;
  #plannedAt = performance.now();
  #state: 'open' | 'closing' | 'lost' = 'open';
  #onLost = () => {};

  readonly session: number;

  /** `client` must be connected and in pipeline mode. `session` is the result of `sessionOf(client)`. */
  constructor(client: Client, place: string, session: number) {
    this.#client = client;
    this.session = session;
    this.#place = place;
    client.on('error', () => this.#lose());
    client.on('end', () => this.#lose());
  }

  /** Whether a pooler stands between node and server. Poolers give their clients ids of their own. */
  get isPooled(): boolean {
    return (this.#client as unknown as { processID: number }).processID !== this.session;
  }

  /** Whether the next transaction is in the same session. */
  async keepsSession(): Promise<boolean> {
    return (await sessionOf(this.#client)) === this.session;
  }

  get #stream(): Socket {
    return (this.#client as unknown as { connection: { stream: Socket } }).connection.stream;
  }

  get isLost(): boolean {
    return this.#state !== 'open';
  }

  onLost(callback: () => void): void {
    this.#onLost = callback;
  }

  /** Sends all statements of one turn of the event loop in one packet. */
  #gather(): void {
    if (this.#isGathering) return;
    this.#isGathering = true;
    this.#stream.cork();
    process.nextTick(() => {
      this.#isGathering = false;
      this.#stream.uncork();
    });
  }

  async run(sql: string, values: readonly SqlValue[]): Promise<Outcome> {
    const { name, text } = this.#prepare(sql);
    this.#gather();
    if (performance.now() - this.#plannedAt > planAgainMs) {
      this.#plannedAt = performance.now();
      this.#client.query(planAgain).catch(() => {}); // What comes after it fails as well, and is heard of.
    }
    try {
      const { rows, rowCount } = await this.#client.query<SqlRow>({ name, text, values: values.map(asParameter) });
      return { rows, changed: rowCount ?? 0 };
    } catch (error) {
      throw this.#trouble(error);
    }
  }

  async command(sql: string): Promise<void> {
    this.#gather();
    try {
      await this.#client.query(sql);
    } catch (error) {
      throw this.#trouble(error);
    }
  }

  async close(): Promise<void> {
    if (this.#state === 'open') this.#state = 'closing';
    await this.#client.end().catch(() => {});
  }

  destroy(): void {
    this.#lose();
    this.#stream.destroy();
  }

  #trouble(error: unknown) {
    const trouble = postgresTrouble(error, this.#place);
    if (trouble.kind === 'lost') this.destroy();
    return trouble;
  }

  #lose(): void {
    if (this.#state !== 'open') return;
    this.#state = 'lost';
    this.#onLost();
  }

  #prepare(sql: string): { readonly name: string; readonly text: string } {
    let prepared = this.#prepared.get(sql);
    if (prepared === undefined) {
      let place = 0;
      prepared = { name: `q${this.#prepared.size}`, text: sql.replaceAll('?', () => `$${++place}`) };
      this.#prepared.set(sql, prepared);
    }
    return prepared;
  }
}

/** The id of the session that runs this query. It is not prepared: behind a pooler the name may already exist. */
export async function sessionOf(client: Client): Promise<number> {
  const { rows } = await client.query('select pg_backend_pid() as "session"');
  return rows[0].session;
}

/** Wraps bytes in a Buffer, because the driver treats other typed arrays as lists. */
function asParameter(value: SqlValue): string | number | Buffer | null {
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : value;
}
