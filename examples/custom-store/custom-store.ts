/**
 * A custom store for Linux and macOS. It appends each change to a file before confirming it, and
 * replays the file at the start. Give the node its own data directory, because that belongs to one
 * store:
 *
 *     npm start -- --plugin examples/custom-store/custom-store.ts --data ~/log-node --store log:$HOME/log-node/log
 *
 * `MemoryStorageAdapter` holds the data and checks the calls. The file only grows: a real store
 * would compact it.
 */
import { randomUUID } from 'node:crypto';
import { constants, type FileHandle, mkdir, open } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import {
  MemoryStorageAdapter,
  type Plugin,
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
  withBoot,
} from 'chasqui/plugin';

/** The methods that change stored data. */
type Change =
  | 'append'
  | 'truncate'
  | 'saveCheckpointSlice'
  | 'completeCheckpoint'
  | 'prune'
  | 'beginInstall'
  | 'installRows'
  | 'finishInstall'
  | 'removePartition';
type Identity = Omit<StorageIdentity, 'partitions'>;
/** One record of the file. `opened` marks the start of a process. */
type Entry = readonly ['opened' | 'identity' | Change, ...unknown[]];

/** Size of the header before each entry: its length and its checksum. */
const headBytes = 8;

export class LogStore implements StorageAdapter {
  readonly supports = { durable: true, freeBytes: false, exactBytes: true } as const;
  readonly #folder: string;
  #memory = new MemoryStorageAdapter();
  #identity: Identity = { storageId: randomUUID(), bootSequence: 0, boots: [] };
  #file: FileHandle | undefined;
  #bytes = 0;
  #lock: Lock | undefined;
  #lastJob: Promise<unknown> = Promise.resolve();

  constructor(folder: string) {
    this.#folder = resolve(folder);
  }

  open(): Promise<StorageIdentity> {
    return this.#enqueue(async () => {
      if (this.#file !== undefined) {
        throw new StorageError('invalid', 'the store is already open');
      }
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      this.#lock = await lock(this.#folder);
      // The file has the node's keys and password hashes.
      this.#file = await open(join(this.#folder, 'changes.log'), 'a+', 0o600);
      // A new file survives a power cut only if its directory is synced too.
      await using directory = await open(this.#folder);
      await directory.sync();

      await this.#replay(await this.#file.readFile());
      const { bootSequence, boots, storageId } = this.#identity;
      const identity = {
        storageId,
        bootSequence: bootSequence + 1,
        boots: withBoot(boots, randomUUID()),
      };
      const { partitions } = await this.#memory.open();
      await this.#write(['opened', identity]);
      this.#identity = identity;
      return { ...identity, partitions };
    });
  }

  close(): Promise<void> {
    return this.#enqueue(async () => {
      await this.#memory.close();
      await this.#file?.close();
      await this.#lock?.close();
      this.#file = undefined;
    });
  }

  async renewStorageId(): Promise<string> {
    const storageId = randomUUID();
    await this.#updateIdentity({ storageId });
    return storageId;
  }

  forgetOlderBoots = () => this.#updateIdentity({ boots: this.#identity.boots.slice(-1) });

  append = this.#logged('append');
  truncate = this.#logged('truncate');
  saveCheckpointSlice = this.#logged('saveCheckpointSlice');
  completeCheckpoint = this.#logged('completeCheckpoint');
  prune = this.#logged('prune');
  beginInstall = this.#logged('beginInstall');
  installRows = this.#logged('installRows');
  finishInstall = this.#logged('finishInstall');
  removePartition = this.#logged('removePartition');

  readState: StorageAdapter['readState'] = (...args) => this.#memory.readState(...args);
  read: StorageAdapter['read'] = (...args) => this.#memory.read(...args);
  readOffsets: StorageAdapter['readOffsets'] = (...args) => this.#memory.readOffsets(...args);
  readStreams: StorageAdapter['readStreams'] = (...args) => this.#memory.readStreams(...args);
  readRetained: StorageAdapter['readRetained'] = (...args) => this.#memory.readRetained(...args);
  readBlocks: StorageAdapter['readBlocks'] = (...args) => this.#memory.readBlocks(...args);
  loadCheckpoint: StorageAdapter['loadCheckpoint'] = (...args) =>
    this.#memory.loadCheckpoint(...args);

  async stats() {
    await this.#memory.stats(); // Refuses when the store is closed.
    return { bytes: this.#bytes, freeBytes: undefined, durability: { fdatasync: 'on' } };
  }

  /**
   * Builds a method that applies a change in memory, then writes it to the file. A refused change
   * is not written.
   */
  #logged<C extends Change>(name: C): StorageAdapter[C] {
    return ((...args: unknown[]) => {
      const done = apply(this.#memory, name, args);
      // Encodes now, because the caller may reuse its buffers.
      const entry = frame([name, ...args]);
      done.catch(() => {});
      return this.#enqueue(() => done.then(() => this.#write(entry)));
    }) as StorageAdapter[C];
  }

  async #updateIdentity(change: Partial<Identity>): Promise<void> {
    await this.#memory.stats();
    const identity = { ...this.#identity, ...change };
    await this.#enqueue(() => this.#write(['identity', identity]));
    this.#identity = identity;
  }

  async #write(entry: Entry | Buffer): Promise<void> {
    const bytes = Buffer.isBuffer(entry) ? entry : frame(entry);
    try {
      await this.#file!.appendFile(bytes);
      await this.#file!.datasync();
      this.#bytes += bytes.length;
    } catch (error) {
      // The state of the disk is unknown now, so the node must stop.
      throw new StorageError(
        'doubtful',
        `${this.#folder} cannot be written: ${(error as Error).message}`,
        error,
      );
    }
  }

  async #replay(log: Buffer): Promise<void> {
    this.#memory = new MemoryStorageAdapter();
    this.#bytes = 0;
    while (this.#bytes + headBytes <= log.length) {
      const from = this.#bytes + headBytes;
      const until = from + log.readUInt32LE(this.#bytes);
      // A whole entry that seems cut short has a damaged length. Confirmed entries may follow it.
      if (until > log.length && !beginsWithEntry(log.subarray(from))) {
        break;
      }
      const bytes = log.subarray(from, until);
      if (until > log.length || crc32(bytes) !== log.readUInt32LE(this.#bytes + 4)) {
        throw new StorageError(
          'corrupt',
          `${this.#folder} is damaged at byte ${from} of changes.log`,
        );
      }
      await this.#redo(deserialize(bytes) as Entry);
      this.#bytes = until;
    }
    await this.#memory.close();
    // Drops an entry that a crash cut short. It was never confirmed.
    await this.#file!.truncate(this.#bytes);
  }

  async #redo([name, ...args]: Entry): Promise<void> {
    if (name !== 'opened' && name !== 'identity') {
      return apply(this.#memory, name, args);
    }
    this.#identity = args[0] as Identity;
    if (name === 'identity') {
      return;
    }
    await this.#memory.close();
    await this.#memory.open();
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#lastJob.then(work);
    this.#lastJob = done.catch(() => {});
    return done;
  }
}

function apply(
  memory: MemoryStorageAdapter,
  name: Change,
  args: readonly unknown[],
): Promise<void> {
  return (memory[name] as (...args: readonly unknown[]) => Promise<void>)(...args);
}

function frame(entry: Entry): Buffer {
  const bytes = serialize(entry);
  const head = Buffer.alloc(headBytes);
  head.writeUInt32LE(bytes.length, 0);
  head.writeUInt32LE(crc32(bytes), 4);
  return Buffer.concat([head, bytes]);
}

function beginsWithEntry(bytes: Buffer): boolean {
  try {
    return Array.isArray(deserialize(bytes));
  } catch {
    return false;
  }
}

type Lock = { close(): unknown };

/** Locks the directory. The system frees the lock when the process ends, even after a crash. */
function lock(folder: string): Promise<Lock> {
  return new Promise((taken, refused) => {
    const refuse = () =>
      refused(new StorageError('in_use', `${folder} is in use; stop that node first`));
    if (process.platform === 'darwin') {
      const exclusiveLock = 0x20; // O_EXLOCK, which Node has no name for
      open(join(folder, 'lock'), constants.O_CREAT | constants.O_NONBLOCK | exclusiveLock).then(
        taken,
        refuse,
      );
    } else {
      const server = createServer().unref().once('error', refuse);
      // An abstract socket: only Linux has them.
      server.listen(`\0chasqui-${folder}`, () => taken(server));
    }
  });
}

const plugin: Plugin = {
  contract: 1,
  socket: 'store',
  scheme: 'log',
  create: (url) => new LogStore(url.slice('log:'.length)),
};
export default plugin;
