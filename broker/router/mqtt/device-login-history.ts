import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { clientName } from '../../core/mqtt/mqtt-session-record.ts';

/** The most devices, and the most credentials, that a node remembers. */
export const rememberedMax = 20_000;

/** A device as it presents itself in a CONNECT. */
export interface Device {
  readonly user: string;
  readonly client: string;
  /** The network address, with its port. */
  readonly from: string;
  /** The id of its token, or a keyed hash of its user name and password. */
  readonly credential: string | undefined;
}

const hostOf = (from: string): string => from.slice(0, from.lastIndexOf(':'));

/** Sets a key as the newest of a map, and drops the oldest key beyond the limit. */
function remember(map: Map<string, string>, key: string, value: string): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > rememberedMax) {
    map.delete(map.keys().next().value!);
  }
}

/**
 * Tells the devices that have logged in before from strangers. Only a successful login adds to its
 * memory. Its results are for diagnosis, and must give no access.
 */
export class DeviceLoginHistory {
  readonly #source: { readonly state: CatalogState };
  readonly #usersByCredential = new Map<string, string>();
  readonly #hostsByName = new Map<string, string>();
  #hasStoredTokens = false;

  constructor(source: { readonly state: CatalogState }) {
    this.#source = source;
  }

  add({ user, client, from, credential }: Device): void {
    if (credential !== undefined) {
      remember(this.#usersByCredential, credential, user);
    }
    if (client !== '') {
      remember(this.#hostsByName, clientName(user, client), hostOf(from));
    }
  }

  /** The user for whom a device's credential once worked. */
  userOfCredential({ credential = '' }: Device): string | undefined {
    if (!this.#hasStoredTokens) {
      this.#addStoredTokens();
    }
    return this.#usersByCredential.get(credential);
  }

  /** Whether a client of this user and id last logged in from the same host, and may be offline. */
  isAtItsHost({ user, client, from }: Device): boolean {
    const name = clientName(user, client);
    const stored = this.#source.state.clients.get(name);
    const host = stored ? hostOf(stored.from) : this.#hostsByName.get(name);
    return host === hostOf(from) && !stored?.isConnected;
  }

  /** Learns the tokens that stored sessions used before this node started. */
  #addStoredTokens(): void {
    this.#hasStoredTokens = true;
    for (const { token, user } of this.#source.state.clients.values()) {
      if (token && !this.#usersByCredential.has(token)) {
        remember(this.#usersByCredential, token, user);
      }
    }
  }
}
