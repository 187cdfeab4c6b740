import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

export interface NodeNote {
  readonly address: string;
  /** The CA certificate of the address, as PEM. Undefined if the system's CAs apply. */
  readonly ca: string | undefined;
  /** The cluster id, which stays when the address changes. A single node has one too. */
  readonly cluster: string;
  readonly pid: number;
  readonly startedAt: number;
}

/** The files in the data folder that tell local commands the running node's address and an admin session. */
export class NodeFiles {
  readonly #note: string;
  readonly #token: string;

  constructor(data: string) {
    this.#note = join(data, 'node.json');
    this.#token = join(data, 'admin.token');
  }

  async write(note: NodeNote): Promise<void> {
    await replace(this.#note, `${JSON.stringify(note)}\n`);
  }

  async writeAdminToken(refreshToken: string): Promise<void> {
    await replace(this.#token, `${refreshToken}\n`);
  }

  async remove(): Promise<void> {
    await Promise.all([rm(this.#note, { force: true }), rm(this.#token, { force: true })]);
  }
}

/** Writes a file atomically, readable by its owner only. */
async function replace(path: string, text: string): Promise<void> {
  const temporary = `${path}.${process.pid}`;
  await writeFile(temporary, text, { mode: 0o600 });
  await rename(temporary, path);
}
