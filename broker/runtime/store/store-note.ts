import { randomBytes } from 'node:crypto';
import { type FileHandle, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** What a node remembers of its store in a file of its own: the store itself may be gone, or not to be trusted. */
export interface StoreNote {
  /** Where the store is. */
  readonly place: string | undefined;
  /** Id of the cluster whose data it holds, if of one node; undefined: no node has served with it. */
  readonly cluster: string | undefined;
  /** Why the node had to stop; undefined: its store has not failed, or that was accepted. */
  readonly failure: string | undefined;
}

export interface FoundNote extends StoreNote {
  readonly writtenAt: Date;
  /** Of the note as it is: the next one has another, so what is accepted once is not accepted for ever. */
  readonly code: string;
}

const pathOf = (data: string) => join(data, 'store.json');

/** Undefined where no node has served yet, or only an older version. One that cannot be read was written by a node whose disk failed. */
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

/** Rejects when it may not outlive a power cut. It is there all the same where only a sync has failed. */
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

/** Whatever store the node has next, it is taken as it is. */
export async function forgetStore(data: string): Promise<void> {
  await rm(pathOf(data), { force: true });
}

async function withFile(path: string, flags: string, use: (file: FileHandle) => Promise<unknown>): Promise<void> {
  const file = await open(path, flags, 0o600);
  try {
    await use(file);
  } finally {
    await file.close();
  }
}
