import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';

/** This file keeps the last address of a node that `up` chose. The node gets it again, so CHASQUI_URL in programs stays valid. */
const fileOf = (data: string): string => join(data, 'address');

/** A failure to write is ignored: the node works without the file. */
export async function rememberAddress(data: string, address: string): Promise<void> {
  await writeFile(fileOf(data), `${address}\n`, { mode: 0o600 }).catch(() => {});
}

/** The address that this data folder used last. Undefined if there is none or it is taken. */
export async function usualAddress(data: string): Promise<string | undefined> {
  const address = (await readFile(fileOf(data), 'utf8').catch(() => '')).trim();
  return /^https?:\/\/127\.0\.0\.1:\d+$/.test(address) && (await isFree(address)) ? address : undefined;
}

export async function isFree(address: string): Promise<boolean> {
  const { hostname: host, port } = new URL(address);
  const server = createServer().listen({ host, port: Number(port), exclusive: true });
  try {
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
