// Reads from Linux how many bytes wait in the send buffer of a TCP socket. Node has no call for
// that.
import { createReadStream, fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';

const tables = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
/**
 * The interval between two readings of the tables. They list every socket, so all callers share one
 * reading.
 */
const readEveryMs = 1_000;

/**
 * The waiting bytes at the latest reading, by the inode of their socket. Empty buffers are left
 * out.
 */
let queues = new Map<number, number>();
let readAt = 0;

/**
 * The bytes that waited in the send buffer of this file descriptor at the latest reading, or 0 if
 * that is unknown. It starts the next reading in the background, so call it regularly.
 */
export function sendBufferBytesOf(fd: number | undefined): number {
  if (process.platform !== 'linux' || fd === undefined || fd < 0) {
    return 0;
  }
  if (performance.now() >= readAt) {
    void readTables();
  }
  return queues.get(fstatSync(fd).ino) ?? 0;
}

async function readTables(): Promise<void> {
  readAt = Number.POSITIVE_INFINITY;
  const found = new Map<number, number>();
  // A machine without IPv6 lacks the second table, and a sandbox may hide both.
  for (const table of tables) {
    await readTable(table, found).catch(() => {});
  }
  queues = found;
  readAt = performance.now() + readEveryMs;
}

async function readTable(table: string, found: Map<number, number>): Promise<void> {
  for await (const line of createInterface({ input: createReadStream(table) })) {
    const columns = line.trim().split(/ +/, 10);
    // The fifth column is `tx_queue:rx_queue` in hexadecimal, and the tenth is the inode.
    const bytes = Number.parseInt(columns[4] ?? '', 16);
    if (bytes > 0) {
      found.set(Number(columns[9]), bytes);
    }
  }
}
