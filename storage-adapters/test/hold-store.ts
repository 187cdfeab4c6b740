import { once } from 'node:events';
import { openStorage } from '../open-storage.ts';
import type { StorageError } from '../storage-adapter.ts';

// A program that opens a store, prints `open` or the error, and holds the store until standard
// input closes.
const adapter = openStorage(process.argv[2]!);
try {
  await adapter.open();
  console.log('open');
  await once(process.stdin.resume(), 'end');
  await adapter.close();
} catch (error) {
  console.log(`${(error as StorageError).code}: ${(error as Error).message}`);
}
process.stdin.destroy();
