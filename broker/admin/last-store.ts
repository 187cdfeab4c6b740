// Commands import this before they start a node's process, so it loads no database driver.
import { locationOf, urlOf } from '../runtime/store/store-identity-guard.ts';
import { readStoreFile } from '../runtime/store/store-record-file.ts';

/**
 * The URL, without user and password, of the store that the node of a data directory uses or last
 * used. Undefined if that is `store`.
 */
export async function lastStoreUnless(store: string, data: string): Promise<string | undefined> {
  const location = (await readStoreFile(data).catch(() => undefined))?.place;
  return location === undefined || location === locationOf(store, data)
    ? undefined
    : urlOf(location, data);
}
