import type { WriteOperation } from '../queries/log-store.ts';
import { performReadAhead, type ReadOperation, type ReadResult } from '../queries/read-operation.ts';
import { StorageError, type StorageIdentity, type StorageStats } from '../storage-adapter.ts';
import type { DatabaseServer, ServerConnection } from './database-server.ts';
import type { Dialect, StorageOptions } from './dialect.ts';
import { runRead } from './run-transaction.ts';
import { Retries } from './server-errors.ts';
import { ServerWriter } from './server-writer.ts';

const readerCount = 3;

/** A store in a database server. One session writes, in call order. Other sessions read at the same time. */
export class ServerDialect implements Dialect {
  readonly statsKnow: Dialect['statsKnow'];
  readonly #server: DatabaseServer;
  readonly #writer: ServerWriter;
  readonly #readers: readonly ServerReader[];
  #earlier: Promise<unknown> = Promise.resolve();
  #fullCount = 0;
  #isOpen = false;

  constructor(server: DatabaseServer, options: StorageOptions) {
    this.#server = server;
    this.statsKnow = { freeBytes: false, exactBytes: server.knowsSize };
    const retries = new Retries(server.place, options.onOutage);
    this.#writer = new ServerWriter(server, retries, options);
    this.#readers = Array.from({ length: readerCount }, () => new ServerReader(server, retries));
    this.#writer.onLost = () => {
      if (this.#isOpen) this.#inTurn(() => this.#writer.reconnect()).catch(() => {}); // The next write reports a failure.
    };
    // Another server may be the primary now. The readers must see what is written there.
    this.#writer.onReconnected = () => {
      for (const reader of this.#readers) reader.disconnect();
    };
  }

  async open(): Promise<StorageIdentity> {
    const identity = await this.#writer.open();
    this.#isOpen = true;
    return identity;
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#earlier;
    await Promise.all(this.#readers.map((reader) => reader.close()));
    await this.#writer.close();
  }

  write(operation: WriteOperation): Promise<WriteOperation | undefined> {
    const fullSeen = this.#fullCount;
    return this.#inTurn(async () => {
      // An earlier write hit a full disk after this one was queued. This write may depend on it, so it fails too.
      if (fullSeen < this.#fullCount) throw new StorageError('full', 'an earlier write found the disk full');
      try {
        return await this.#writer.write(operation);
      } catch (error) {
        if (error instanceof StorageError && error.code === 'full') this.#fullCount += 1;
        throw error;
      }
    });
  }

  read(operation: ReadOperation): Promise<ReadResult> {
    const { beginRead } = this.#server;
    return this.#idlestReader().run((connection) => runRead(connection, beginRead, performReadAhead(operation)));
  }

  async stats(): Promise<StorageStats> {
    const { rows } = await this.#idlestReader().run((connection) => connection.run(this.#server.sizeQuery, []));
    return { bytes: Number(rows[0]?.bytes), freeBytes: undefined, durability: this.#writer.durability };
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#earlier.then(work);
    this.#earlier = done.catch(() => {});
    return done;
  }

  #idlestReader(): ServerReader {
    return this.#readers.reduce((idlest, reader) => (reader.waiting < idlest.waiting ? reader : idlest));
  }
}

/** A session that runs reads one at a time. After a broken connection it reconnects and retries: reads are safe to repeat. */
class ServerReader {
  readonly #server: DatabaseServer;
  readonly #retries: Retries;
  #connection: ServerConnection | undefined;
  #earlier: Promise<unknown> = Promise.resolve();
  /** The number of reads queued or running on this database connection. */
  waiting = 0;

  constructor(server: DatabaseServer, retries: Retries) {
    this.#server = server;
    this.#retries = retries;
  }

  /** Closes the database connection. The next read opens a new one. */
  disconnect(): void {
    this.#connection?.destroy();
  }

  async close(): Promise<void> {
    await this.#earlier;
    await this.#connection?.close();
    this.#connection = undefined;
  }

  async run<T>(ask: (connection: ServerConnection) => Promise<T>): Promise<T> {
    this.waiting += 1;
    const answer = this.#earlier.then(() => this.#retries.run(async () => ask(await this.#connected())));
    this.#earlier = answer.catch(() => {});
    try {
      return await answer;
    } finally {
      this.waiting -= 1;
    }
  }

  async #connected(): Promise<ServerConnection> {
    if (this.#connection !== undefined && !this.#connection.isLost) return this.#connection;
    const connection = await this.#server.connect();
    try {
      await this.#server.readSettings(connection); // Refuses a replica: it may lack the newest writes.
    } catch (error) {
      connection.destroy();
      throw error;
    }
    this.#connection = connection;
    return connection;
  }
}
