import type { Knex } from 'knex';
import type { SqlRow, SqlValue } from '../queries/query.ts';
import type { StorageStats } from '../storage-adapter.ts';

/**
 * The kind of an error, which says what happened to the transaction:
 * - `lost`: the connection is unusable. The transaction was rolled back, unless it was already committing: then it is unknown.
 * - `passing`: rolled back, and a retry may succeed (deadlock, lock timeout, too many connections).
 * - `full`: rolled back, because the disk is full.
 * - `refused`: a retry will not help.
 */
export type TroubleKind = 'lost' | 'passing' | 'full' | 'refused';

/** An error of a database server. The message is one sentence for the operator. */
export class ServerTrouble extends Error {
  readonly kind: TroubleKind;

  constructor(kind: TroubleKind, message: string, cause?: unknown) {
    super(message, { cause });
    this.name = 'ServerTrouble';
    this.kind = kind;
  }
}

export interface Outcome {
  readonly rows: SqlRow[];
  /** The number of rows inserted, deleted or updated. */
  readonly changed: number;
}

/**
 * One session with a database server. Calls may overlap and run in call order. They reject with `ServerError` only.
 * Numbers are exact up to 2^53, and bytes come back as they were stored.
 */
export interface ServerConnection {
  /** The server's id for this session. */
  readonly session: number;
  readonly isLost: boolean;
  /** Calls back once, when the connection breaks; not after `close`. */
  onLost(callback: () => void): void;
  /** Runs a statement, which is prepared on first use. Each `?` takes one value. */
  run(sql: string, values: readonly SqlValue[]): Promise<Outcome>;
  /** Runs SQL that has no values and is not prepared, such as `begin` or `commit`. */
  command(sql: string): Promise<void>;
  close(): Promise<void>;
  /** Drops the connection without waiting for running statements. */
  destroy(): void;
}

export interface ServerSettings {
  /** The durability settings that the server reports, by name. */
  readonly durability: StorageStats['durability'];
  /** Settings that could lose a commit, each with the value that it needs: `fsync is off and must be on`. */
  readonly weak: readonly string[];
}

/** The differences between database servers. Common code is in `server-dialect.ts` and `server-writer.ts`. */
export interface DatabaseServer {
  /** The URL without user and password, for messages. */
  readonly place: string;
  /** SQL that begins a transaction. A write sees the latest commits. A read sees one snapshot. */
  readonly beginWrite: string;
  readonly beginRead: string;
  /** The Knex configuration for migrations. */
  readonly migrations: Knex.Config;
  /** SQL that selects the size of the database as `bytes`. */
  readonly sizeQuery: string;
  /** Whether `sizeQuery` is exact at once. MySQL updates its sizes only now and then. */
  readonly knowsSize: boolean;

  connect(): Promise<ServerConnection>;
  /**
   * Rejects with a StorageError when a connection pooler shares the session with other clients. The lock of the store would not
   * protect it then.
   */
  requireOwnSession?(connection: ServerConnection): Promise<void>;
  /**
   * Rejects with a StorageError when the server is too old or cannot store the largest row. Rejects with a `passing`
   * ServerTrouble when it is read-only, for example during a planned switch-over.
   */
  readSettings(connection: ServerConnection): Promise<ServerSettings>;
  /** SQL that selects each table's `name`. */
  readonly tablesQuery: string;
  /** Tries to lock the database and returns whether it succeeded. The lock lasts until the session ends. */
  takeLock(connection: ServerConnection): Promise<boolean>;
  /** Kills an older session of this process if it still holds the lock. */
  endSession(connection: ServerConnection, session: number): Promise<void>;
}
