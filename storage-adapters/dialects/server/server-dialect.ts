import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreUnfinishedRestore } from '../../backups/unfinished-restore.ts';
import { sql } from '../../generated/sql.ts';
import {
  type Boot,
  checkBoot,
  endPreviousBoot,
  missingStartText,
  readLoss,
  recordLoss,
} from '../../queries/lost-write-detection.ts';
import { beginBoot, readIdentity, readWritePosition } from '../../queries/node-row.ts';
import { readPartitions } from '../../queries/partition-rows.ts';
import { type Query, withChanges } from '../../queries/query.ts';
import {
  performReadAhead,
  type ReadOperation,
  type ReadResult,
} from '../../queries/read-operation.ts';
import { StoreWriter, type WriteOperation, type WriteResult } from '../../queries/store-writer.ts';
import {
  LostWrites,
  type SeenLoss,
  StorageError,
  type StorageIdentity,
  type StorageStats,
} from '../../storage-adapter.ts';
import type { Dialect, StorageOptions } from '../dialect.ts';
import type { DatabaseServer, ServerConnection, StoreSize } from './database-server.ts';
import { IdempotentWrite } from './idempotent-write.ts';
import { isOutage, isRetryableWhileOpen, OutageRetrier } from './outage-retrier.ts';
import { ReusableSpace } from './reusable-space.ts';
import { runTransaction } from './run-transaction.ts';
import { readSize, ServerDisk } from './server-disk.ts';
import { hasKind, isRetryable, ServerError, toStorageError } from './server-errors.ts';
import { ServerLock } from './server-lock.ts';
import { ServerReaders } from './server-readers.ts';
import {
  addLossTables,
  checkSchema,
  hasAllTables,
  hasLostTable,
  migrate,
} from './server-schema.ts';

/** The longest time that `stats` waits for a reading session. */
const sizeWaitsMs = 1_000;
/** The interval at which the writing session is checked, so that an idle node notices trouble. */
const checkMs = 2_000;
/** The longest time that a start waits for the count of reusable space. */
const countWaitsMs = 3_000;

/**
 * A store in a database server. One session writes, in call order. Other sessions read at the same
 * time.
 *
 * The writing session holds the lock of the database. The lock ends with the connection, so every
 * transaction also checks that no other node has opened the store since: see `IdempotentWrite`.
 * Each new session checks that the server still has all confirmed writes: see
 * queries/lost-write-detection.ts.
 *
 * A start or a takeover may find writes that are visible, but not durable yet. The response to the
 * commit that records the start covers them.
 */
export class ServerDialect implements Dialect {
  readonly supports: Dialect['supports'];
  readonly #server: DatabaseServer;
  readonly #retries: OutageRetrier;
  readonly #lock: ServerLock;
  readonly #options: StorageOptions;
  readonly #readers: ServerReaders;
  readonly #disk: ServerDisk;
  /** Undefined unless the store is open for writing. */
  #reusable: ReusableSpace | undefined;
  /** The database connection that writes, and holds the exclusive lock. */
  #connection: ServerConnection | undefined;
  #store: StoreWriter | undefined;
  /** The start of this process, and its last committed write. Undefined if it only reads. */
  #boot: Boot | undefined;
  /** The loss that `open` has reported. */
  #knownLoss: SeenLoss | undefined;
  /** The loss that this process has found. It resolves when the database has recorded it. */
  #foundLoss: Promise<SeenLoss> | undefined;
  /** The error that a check or a write has given up with. The store then writes no more. */
  #failure: StorageError | undefined;
  #checkTimer: NodeJS.Timeout | undefined;
  #checking: Promise<void> | undefined;
  #durability: StorageStats['durability'] = {};
  /** The store's size at the last measurement. */
  #size: StoreSize | undefined;
  #earlier: Promise<unknown> = Promise.resolve();
  #fullCount = 0;
  #isClosing = false;

  constructor(server: DatabaseServer, options: StorageOptions) {
    this.#server = server;
    this.supports = { freeBytes: false, exactBytes: server.knowsSize, onServer: true };
    this.#options = options;
    this.#retries = new OutageRetrier(options);
    this.#lock = new ServerLock(server);
    this.#disk = new ServerDisk(server);
    this.#readers = new ServerReaders({
      begin: server.beginRead,
      retries: this.#retries,
      connect: () => this.#connectReader(),
      withWriter: (work) =>
        this.#runSequentially(async () => work(await this.#retries.run(() => this.#connected()))),
    });
  }

  get outage(): string | undefined {
    return this.#retries.outage;
  }

  waitForLock(onWaiting: (reason: string) => void, signal: AbortSignal): Promise<void> {
    const check = async (connection: ServerConnection) => {
      await this.#checkSettings(connection);
      // A restore holds the lock while it runs. `open` refuses one that was interrupted.
      await checkSchema(this.#server, connection, this.#options).catch(ignoreUnfinishedRestore);
    };
    return this.#lock.waitUntilFree(check, onWaiting, signal);
  }

  async open(): Promise<StorageIdentity> {
    this.#isClosing = false;
    const { waitsAtStart, readOnly } = this.#options;
    const start = () => (readOnly ? this.#startReading() : this.#startWriting());
    try {
      return await (waitsAtStart ? this.#retries.run(start, { mayPass: isRetryable }) : start());
    } catch (error) {
      await this.close();
      throw toStorageError(error);
    }
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    clearInterval(this.#checkTimer);
    this.#checkTimer = undefined;

    await Promise.all([this.#readers.close(), this.#reusable?.close(), this.#earlier]);
    await this.#connection?.close();

    this.#reusable = undefined;
    this.#connection = undefined;
    this.#boot = undefined;
    this.#foundLoss = undefined;
    this.#failure = undefined;
  }

  write(operation: WriteOperation): Promise<WriteOperation | undefined> {
    const fullSeen = this.#fullCount;
    return this.#runSequentially(async () => {
      if (this.#options.readOnly) {
        throw new StorageError('invalid', 'the store is open only for reading');
      }
      // An earlier write hit a full disk after this one was queued. This write may depend on it, so
      // it fails too.
      if (fullSeen < this.#fullCount) {
        throw new StorageError('full', 'an earlier write found the disk full');
      }

      const store = this.#store!;
      // This refusal leaves the writes behind it alone: acks must go on.
      if (store.isDeletion(operation) && !(await this.#disk.hasSpaceToDelete())) {
        throw noSpaceToDelete();
      }

      try {
        if (store.meetsLeftover(operation)) {
          await this.#makeWayFor(operation);
        }
        return await this.#change((guard) => store.write(operation, guard));
      } catch (error) {
        if (error instanceof StorageError && error.code === 'full') {
          this.#fullCount += 1;
        }
        throw error;
      }
    });
  }

  async forgetLoss(): Promise<void> {
    const loss = this.#knownLoss;
    if (loss === undefined) {
      return;
    }
    function* deleteLoss(guard: Query<void>): Query<void> {
      yield* guard;
      yield sql.deleteLoss(loss!);
    }
    await this.#runSequentially(() => this.#write(deleteLoss));
  }

  read(operation: ReadOperation): Promise<ReadResult> {
    return this.#readers.run(() => performReadAhead(operation));
  }

  /**
   * Reads the store's size. A node asks every second, so this also notifies it of a failed check. A
   * node that gets no response reports its store as unavailable, and only the writer may cause
   * that. So if the readers are slow, this returns the last size as soon as the writer has
   * responded.
   */
  async stats(): Promise<StorageStats> {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }

    const size = await this.#orLastSize(this.#measure());
    const space = this.#reusable && (await this.#disk.measure(size, this.#reusable));
    return { bytes: size.bytes, freeBytes: undefined, ...space, durability: this.#durability };
  }

  #orLastSize(measured: Promise<StoreSize>): Promise<StoreSize> {
    const last = this.#size;
    if (last === undefined) {
      return measured;
    }

    const fallback = Promise.withResolvers<StoreSize>();
    const timer = setTimeout(() => this.#check().then(() => fallback.resolve(last)), sizeWaitsMs);
    return Promise.race([measured, fallback.promise]).finally(() => clearTimeout(timer));
  }

  async #measure(): Promise<StoreSize> {
    this.#size = await this.#readers.run(() => readSize(this.#server));
    return this.#size;
  }

  /** Connects, takes the lock and migrates the store. */
  async #connectAtStart(): Promise<ServerConnection> {
    this.#connection?.destroy(); // An outage may have ended an earlier attempt.
    const connection = await this.#server.connect((opened) => this.#checkSettings(opened));
    this.#connection = connection;

    await this.#lock.take(connection);
    if (!(await checkSchema(this.#server, connection, this.#options))) {
      await migrate(this.#server);
    }
    return connection;
  }

  async #startReading(): Promise<StorageIdentity> {
    const connection = await this.#connectAtStart();
    const run = <T>(query: Query<T>) => runTransaction(connection, this.#server.beginRead, query);
    const identity = await run(readIdentity());
    const loss = (await hasAllTables(this.#server, connection)) ? await run(readLoss()) : undefined;
    return { ...identity, ...(loss && { loss }) };
  }

  async #startWriting(): Promise<StorageIdentity> {
    const connection = await this.#connectAtStart();
    await addLossTables(this.#server, connection);
    await this.#server.unpublish?.(connection);
    await this.#disk.locate(connection);

    const name = randomUUID();
    function* start() {
      yield* endPreviousBoot();
      const node = yield* beginBoot(randomUUID(), name);
      const store = new StoreWriter(node, yield* readPartitions());
      return { store, position: yield* readWritePosition(), loss: yield* readLoss() };
    }
    const { store, position, loss } = await runTransaction(
      connection,
      this.#server.beginWrite,
      start(),
    );
    this.#store = store;
    this.#boot = { ...position, name };
    this.#knownLoss = loss;

    await connection.stopWaitingForGroup?.();
    connection.onLost = this.#check;
    await this.#dropLeftovers();
    await this.#write((guard) => store.dropIncompleteCheckpoints(guard));
    await this.#watchSpace(store);

    const binaryLog = await this.#server.describeBinaryLog?.(await this.#connected());
    if (binaryLog !== undefined) {
      this.#options.onBinaryLog?.(binaryLog);
    }

    this.#checkTimer = setInterval(this.#checkAndTidy, checkMs).unref();
    return { ...store.identity, ...(loss && { loss }) };
  }

  /**
   * Measures the space for the first time. On a short disk this waits a little for the count of
   * reusable space, because sends would be refused without it.
   */
  async #watchSpace(store: StoreWriter): Promise<void> {
    // A refused count is ignored, so it must not hold up the writes with retries.
    const read = <T>(createQuery: () => Query<T>) =>
      this.#retries.run(
        async () => runTransaction(await this.#connected(), this.#server.beginRead, createQuery()),
        { mayPass: isOutage },
      );
    this.#reusable = new ReusableSpace({
      server: this.#server,
      partitions: () => store.partitions,
      readBetweenWrites: (createQuery, onResult) =>
        this.#runSequentially(() => read(createQuery).then(onResult)),
    });

    await this.#disk.measure(await read(() => readSize(this.#server)), this.#reusable);
    await Promise.race([this.#reusable.running, sleep(countWaitsMs, undefined, { ref: false })]);
  }

  /**
   * Deletes the rows of interrupted snapshots and removals, as far as the disk has space for that.
   */
  async #dropLeftovers(): Promise<void> {
    let goesOn = true;
    while (goesOn) {
      goesOn = await this.#runSequentially(() => this.#dropLeftover());
    }
  }

  /** Deletes one batch of those rows. Returns false if there are none, or the disk lacks space. */
  async #dropLeftover(): Promise<boolean> {
    const store = this.#store!;
    if (this.#isClosing || !store.hasLeftovers || !(await this.#disk.hasSpaceToDelete())) {
      return false;
    }

    await this.#change((guard) => store.dropLeftover(guard));
    return true;
  }

  /** Empties the partitions of a write that still have such rows. */
  async #makeWayFor(operation: WriteOperation): Promise<void> {
    while (this.#store!.meetsLeftover(operation)) {
      if (!(await this.#dropLeftover())) {
        throw noSpaceToDelete();
      }
    }
  }

  readonly #checkAndTidy = async (): Promise<void> => {
    await this.#check();
    if (this.#failure === undefined && this.#store!.hasLeftovers) {
      await this.#dropLeftovers().catch(() => {}); // `stats` reports a lasting failure.
    }
  };

  /** Commits a change of the logs. Returns the rest of it, if that needs another transaction. */
  async #change(
    make: (guard: Query<void>) => Query<WriteResult>,
  ): Promise<WriteOperation | undefined> {
    const { result, changes } = await this.#write((guard) => withChanges(make(guard)));
    this.#store!.keep(result);
    this.#reusable?.written(changes);
    return result.continueWith;
  }

  #runSequentially<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#earlier.then(work);
    this.#earlier = done.catch(() => {});
    return done;
  }

  /**
   * Checks the writing session of an open store. If it broke, this retakes the lock before another
   * node can. It also finds a read-only server, weakened settings, and a loss that the previous
   * holder of the lock has recorded since.
   */
  readonly #check = async (): Promise<void> => {
    if (this.#checkTimer === undefined || this.#failure !== undefined) {
      return;
    }
    const check = async (connection: ServerConnection) => {
      const [rows] = await Promise.all([
        connection.run(sql.readLoss().sql, []),
        this.#server.requirePrimary(connection),
        this.#checkDurability(connection),
      ]);
      // A reader may have found a loss on a server that the writer does not use yet.
      const loss = (await this.#foundLoss) ?? (rows[0] as SeenLoss | undefined);
      if (loss !== undefined && loss.code !== this.#knownLoss?.code) {
        throw new LostWrites(loss);
      }
    };

    this.#checking ??= this.#runSequentially(() => this.#retries.run(() => this.#attempt(check)));
    try {
      await this.#checking;
    } catch (error) {
      this.#failure = toStorageError(error);
    } finally {
      this.#checking = undefined;
    }
  };

  /**
   * Runs one transaction exactly once, even when the connection breaks. `make` builds its
   * statements, which must begin with `guard`: the check that this process still owns the store.
   */
  async #write<Result>(make: (guard: Query<void>) => Query<Result>): Promise<Result> {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }

    const boot = this.#boot!;
    const write = new IdempotentWrite(this.#server, boot, make);

    const attempt = async () => {
      const { number, result } = await this.#attempt((connection) => write.attempt(connection));
      this.#boot = { ...boot, lastWrite: number };
      return result;
    };

    // A visible write waits for a full disk, because `full` would say that nothing was stored.
    const mayPass = (error: unknown): error is ServerError =>
      isRetryableWhileOpen(error) || (write.isVisible && hasKind(error, 'full'));
    return this.#retries.run(attempt, { mayPass }).catch((error: StorageError) => {
      // This write may still commit. A later write would then mistake that commit for its own.
      if (error.code === 'unavailable') {
        this.#failure ??= error;
      }
      throw error;
    });
  }

  /** Runs one attempt of a call on the writer's connection. */
  async #attempt<T>(call: (connection: ServerConnection) => Promise<T>): Promise<T> {
    const connection = await this.#connected();
    try {
      return await call(connection);
    } catch (error) {
      connection.dropAfter(error);
      throw error;
    }
  }

  /**
   * Returns the writer's database connection. If it broke, reconnects, checks for lost writes and
   * retakes the lock.
   */
  async #connected(): Promise<ServerConnection> {
    if (this.#connection !== undefined && !this.#connection.isLost) {
      return this.#connection;
    }
    this.#connection = await this.#server.connect(async (connection) => {
      await this.#checkSettings(connection);
      // A loss must be found also if another node has the lock.
      await this.#requireOwnStore(connection);
      await this.#lock.retake(connection);
      // Another node may have come and gone since the first check.
      await this.#requireOwnStore(connection);
      await this.#disk.locate(connection);
      // From here on, all writes are this session's own. The wait would only slow its commits down.
      await connection.stopWaitingForGroup?.();
    });
    this.#connection.onLost = this.#check;
    // Another server may be the primary now. The readers must see what is written there.
    this.#readers.disconnect();
    return this.#connection;
  }

  #connectReader(): Promise<ServerConnection> {
    return this.#server.connect(async (connection) => {
      await this.#server.requirePrimary(connection);
      await this.#server.requireSupported(connection);
      await this.#requireOwnStore(connection);
    });
  }

  /**
   * Rejects with `LostWrites` if the database lacks writes that it had confirmed, and with
   * `unavailable` if another node has taken it over. The connection must be new and lead to a
   * primary, so that its reads are current.
   */
  async #requireOwnStore(connection: ServerConnection): Promise<void> {
    const server = this.#server;
    const boot = this.#boot;
    if (boot === undefined) {
      return;
    }

    const { missing, isTakenOver } = (await hasLostTable(server, connection))
      ? { missing: missingStartText, isTakenOver: false }
      : await runTransaction(connection, server.beginRead, checkBoot(boot));
    if (missing !== undefined) {
      this.#foundLoss ??= this.#recordLoss(boot, missing);
    }

    if (this.#foundLoss !== undefined) {
      throw new LostWrites(await this.#foundLoss);
    }
    if (isTakenOver) {
      throw new StorageError('unavailable', `another node has taken over ${server.location}`);
    }
  }

  /** Stores a loss in the database, as far as the database allows. That needs no lock. */
  async #recordLoss({ name }: Boot, missing: string): Promise<SeenLoss> {
    const server = this.#server;
    const reason = `${server.location} has lost ${missing}: did another server take its place?`;
    const loss = { code: name.slice(0, 8), seenAt: Date.now(), reason };

    const record = async () => {
      const connection = await server.connect(async (opened) => {
        await server.requirePrimary(opened);
        await addLossTables(server, opened);
        await runTransaction(opened, server.beginWrite, recordLoss(loss));
      });
      await connection.close();
    };
    // If this fails, the node's data directory still remembers the loss.
    await this.#retries.run(record, { mayPass: isOutage }).catch(() => {});
    return loss;
  }

  /**
   * Rejects if writes on this database connection would be unsafe: a shared session, a server
   * that is no primary, or weak durability settings.
   */
  async #checkSettings(connection: ServerConnection): Promise<void> {
    await this.#server.requireOwnSession?.(connection);
    // The other settings of a replica say nothing about the primary, so they must not end the node.
    await this.#server.requirePrimary(connection);
    await Promise.all([
      this.#server.requireSupported(connection),
      this.#checkDurability(connection),
    ]);
  }

  /** Rejects for weak settings. A start then fails, and an open store waits for their repair. */
  async #checkDurability(connection: ServerConnection): Promise<void> {
    const { durability, weak } = await this.#server.readDurability(connection);
    if (weak.length > 0 && !this.#server.acceptsWeakDurability) {
      const message = `${this.#server.location} may lose what it has confirmed: ${weak.join(', ')}; or start with --accept-weak-durability`;
      throw this.#boot === undefined
        ? new StorageError('weak_durability', message)
        : new ServerError('temporary', message);
    }
    this.#durability = weak.length === 0 ? durability : { ...durability, weak: weak.join(', ') };
  }
}

const noSpaceToDelete = () =>
  new StorageError('full', "the disk has no room for deletions in the database's binary log");
