import { randomBytes } from 'node:crypto';
import { type FileHandle, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The node's record of its store, kept in `store.json` because the store itself may be lost or damaged. */
export interface StoreNote {
  /** The location of the store. */
  readonly place: string | undefined;
  /** The id of the store's cluster. A single node has one too. Undefined if no node has served from the store. */
  readonly cluster: string | undefined;
  /** The store failure that stopped the node. Undefined if there was none, or the operator accepted it. */
  readonly failure: string | undefined;
}

export interface FoundNote extends StoreNote {
  readonly writtenAt: Date;
  /**
   * The code for `--accept-storage`. Each note has a new one, so a restarting service cannot accept a later failure.
   */
  readonly code: string;
}

const pathOf = (data: string) => join(data, 'store.json');

/** Reads the note. Undefined if no node has written one. An unreadable note counts as a disk failure. */
export async function readStoreNote(data: string): Promise<FoundNote | undefined> {
  const path = pathOf(data);
  let text: string;
  let writtenAt: Date;
  try {
    text = await readFile(path, 'utf8');
    writtenAt = (await stat(path)).mtime;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  return { writtenAt, ...(parse(text) ?? unreadable(path, writtenAt)) };
}

type Written = StoreNote & Pick<FoundNote, 'code'>;

function parse(text: string): Written | undefined {
  try {
    const note = JSON.parse(text) as Written;
    return typeof note.code === 'string' ? note : undefined;
  } catch {
    return undefined;
  }
}

const unreadable = (path: string, writtenAt: Date): Written => ({
  place: undefined,
  cluster: undefined,
  failure: `${path} cannot be read`,
  code: Math.floor(writtenAt.getTime()).toString(36),
});

/** Writes the note atomically. If a sync fails it still writes the note, then rejects. */
export async function writeStoreNote(data: string, note: StoreNote): Promise<void> {
  const failures: unknown[] = [];
  const sync = (file: FileHandle) => file.sync().catch((error) => failures.push(error));
  const draft = `${pathOf(data)}.new`;
  await withFile(draft, 'w+', async (file) => {
    await file.writeFile(`${JSON.stringify({ ...note, code: randomBytes(4).toString('hex') })}\n`);
    await sync(file);
  });
  await rename(draft, pathOf(data));
  if (process.platform !== 'win32') await withFile(data, 'r', sync); // Folders cannot be opened there.
  if (failures.length > 0) throw failures[0];
}

/** Deletes the note, so that the node accepts the next store as it is. */
export async function forgetStore(data: string): Promise<void> {
  await rm(pathOf(data), { force: true });
}

async function withFile(path: string, flags: string, use: (file: FileHandle) => Promise<unknown>): Promise<void> {
  await using file = await open(path, flags, 0o600);
  await use(file);
}
