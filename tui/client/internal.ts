// The parts of the SDK that commands and screen need beyond `client.ts`. No package exports this
// entry.
// It loads no npm package, so a command that talks to no node takes `ChasquiError` and `Reject`
// from here too.
// biome-ignore lint/performance/noBarrelFile: this file is an entry
export { ChasquiError, type ChasquiErrorOptions, errorOfItem } from './chasqui-error.ts';
export {
  type ContextColor,
  type ContextMark,
  contextColors,
  markOf,
} from './contexts/context-mark.ts';
export {
  type Context,
  ContextStore,
  type Contexts,
  configDirectory,
  joinAuthorities,
  readAuthority,
} from './contexts/context-store.ts';
export { contentOf, isAlive, withFileLock } from './contexts/file-lock.ts';
export { checkDefinitions, isMapping, readValue } from './definitions/check-definitions.ts';
export { fieldsOf, type Item, itemsOf, type Kind, keyOf, kinds } from './definitions/sections.ts';
export { Fetcher } from './receive/fetcher.ts';
export { abandonMs } from './receive/job.ts';
export { type PayloadJson, payloadBytes } from './receive/payload-bytes.ts';
export { releaseAll, SettleRate } from './receive/prefetcher.ts';
export { ReceivedMessage } from './receive/received-message.ts';
export { Settler } from './receive/settler.ts';
export { ackWithResult, nackBackoff, Reject } from './receive/worker.ts';
export { askPatiently } from './resources/ask-patiently.ts';
export { matchPages } from './resources/group-matches.ts';
export type { GroupMessages } from './resources/group-messages.ts';
export { Groups } from './resources/groups.ts';
export { endText } from './resources/results.ts';
export { encodeMessage } from './send/outgoing-message.ts';
export { backoffMs } from './transport/backoff.ts';
export { isLoopback, isWildcard, parseNodeAddress } from './transport/node-address.ts';
export type { LearnedNodes } from './transport/node-list.ts';
export { repeatIfLost } from './transport/repeat-if-lost.ts';
export { after, sleep, unlessAborted } from './transport/timers.ts';

/** Loads the functions that create clients, and with them undici. */
export const loadConnect = () => import('./connect.ts');
