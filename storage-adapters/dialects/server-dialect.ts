import type { ReadKind, ReadOperationOf, Reads } from '../queries/read-operation.ts';
import type { WriteOperation } from '../queries/write-operation.ts';
import { StorageError, type StorageIdentity, type StorageStats } from '../storage-adapter.ts';
import type { DatabaseServer } from './database-server.ts';
import type { Dialect } from './dialect.ts';
import { Patience } from './patience.ts';
import { ServerReader } from './server-reader.ts';
import { type ServerOptions, ServerWriter } from './server-writer.ts';

const readerCount = 3;

/** A store in a database server. One session writes, in call order. Other sessions read at the same time. */
export class ServerDialect implements Dialect {
  readonly statsKnow: Dialect['statsKnow'];
  readonly #writer: ServerWriter;
  readonly #readers: readonly ServerReader[];
  #earlier: Promise<unknown> = Promise.resolve();
  #fullCount = 0;
  #isOpen = false;

  constructor(server: DatabaseServer, options: ServerOptions) {
    this.statsKnow = { freeBytes: false, exactBytes: server.knowsSize };
    const patience = new Patience(server.place, options.onOutage);
    this.#writer = new ServerWriter(server, patience, options);
    this.#readers = Array.from({ length: readerCount }, () => new ServerReader(server, patience));
    this.#writer.onLost = () => {
      if (this.#isOpen) this.#inTurn(() => this.#writer.reconnect()).catch(() => {}); // The next write says why not.
    };
    // Another server may be the primary now. The readers must see what is written there.
    this.#writer.onReconnected = () => {
      for (const reader of this.#readers) reader.leave();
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
      if (fullSeen < this.#fullCount) throw new StorageError('full', 'an earlier write found no room');
      try {
        return await this.#writer.write(operation);
      } catch (error) {
        if (error instanceof StorageError && error.code === 'full') this.#fullCount += 1;
        throw error;
      }
    });
  }

  read<Kind extends ReadKind>(operation: ReadOperationOf<Kind>): Promise<Reads[Kind]['answer']> {
    return this.#idlestReader().read(operation);
  }

  async stats(): Promise<StorageStats> {
    return { bytes: await this.#idlestReader().size(), freeBytes: undefined, durability: this.#writer.durability };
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
