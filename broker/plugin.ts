// The module `chasqui/plugin`. docs/plugins.md is its guide.
// biome-ignore-all lint/performance: this file is an entry point of the package, so it re-exports.
import type { StorageAdapter } from '../storage-adapters/storage-adapter.ts';
import type { Credentials } from './auth/create-auth.ts';
import type { ListenerContext, OpenListener } from './listeners/listener.ts';
import type { Session } from './listeners/plugin-session.ts';

export { withBoot } from '../storage-adapters/boot-history.ts';
export { MemoryStorageAdapter } from '../storage-adapters/memory-storage-adapter.ts';
export * as partitionRules from '../storage-adapters/partition-rules.ts';
export { retainedChecksum } from '../storage-adapters/retained-checksum.ts';
export * as checksums from '../storage-adapters/row-checksum.ts';
export type * from '../storage-adapters/storage-adapter.ts';
export { StorageError } from '../storage-adapters/storage-adapter.ts';
export { BrokerError } from './core/broker-error.ts';
export type {
  Destination,
  Message,
  ReceiveOptions,
  Settlement,
  Source,
} from './listeners/plugin-session.ts';
export type { Delivery, Receipt } from './router/messages/message-types.ts';
export type { Credentials, ListenerContext, OpenListener, Session };

/**
 * The newest version of the plugin contract that this node supports. It also supports all earlier
 * versions.
 */
export const contractVersion = 2;

/** The services that a node gives to a listener plugin. */
export interface PluginContext extends ListenerContext {
  /** Logs a client in. Rejects with `BrokerError`. Since contract version 2. */
  logIn(credentials: Credentials): Promise<Session>;
}

/** The default export of a `--plugin` file: a new kind of store, or a new protocol for clients. */
export type Plugin = {
  /** The contract version that the plugin needs. Default 1. */
  readonly contract?: number;
  /** The URL scheme, without the colon, that selects the plugin in `--store` or `--listen`. */
  readonly scheme: string;
} & (
  | {
      readonly socket: 'store';
      /** Returns an unopened adapter. `url` is the value of `--store`. */
      create(url: string): StorageAdapter;
    }
  | {
      readonly socket: 'listener';
      /** Resolves when the listener accepts connections. */
      create(url: URL, context: PluginContext): Promise<OpenListener>;
    }
);
