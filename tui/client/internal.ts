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
  contextMarkOf,
} from './contexts/context-safeguards.ts';
export {
  ContextStore,
  configDirectory,
  joinCaCertificates,
  readCaCertificates,
  type SavedContext,
  type SavedContexts,
} from './contexts/context-store.ts';
export { isProcessAlive, readFileIfExists, withFileLock } from './contexts/file-lock.ts';
export { checkDefinitions, isMapping, parseFieldValue } from './definitions/check-definitions.ts';
export {
  type DefinitionItem,
  type DefinitionKind,
  fieldsOf,
  itemsOf,
  keyOf,
  kinds,
  mayContainSecret,
} from './definitions/definition-schema.ts';
export { isLoopback, isWildcard, parseNodeAddress } from './nodes/node-address.ts';
export type { LearnedNodes } from './nodes/node-list.ts';
export { Fetcher } from './receive/fetcher.ts';
export { type PayloadJson, payloadBytes } from './receive/payload-bytes.ts';
export { releaseAll, SettleRate } from './receive/prefetcher.ts';
export { ReceivedMessage } from './receive/received-message.ts';
export { Settler } from './receive/settler.ts';
export type { Groups } from './resources/groups.ts';
export { messageEndText } from './resources/job-result-encoding.ts';
export { matchPages } from './resources/message-search-actions.ts';
export { deletionWarning, type Previewable } from './resources/preview-update.ts';
export type { GroupMessages } from './resources/receive-settle-browse-calls.ts';
export { retryDuringOutage } from './resources/retry-during-outage.ts';
export { encodeMessage } from './send/outgoing-message.ts';
export { backoffMs } from './transport/backoff.ts';
export { retryIfResponseLost } from './transport/retry-lost-response.ts';
export { callAfter, sleep, unlessAborted } from './transport/timers.ts';
export { abandonMs } from './worker/job-run.ts';
export { ackWithResult, nackBackoff, Reject } from './worker/worker.ts';

/** Loads the functions that create clients, and with them undici. */
export const loadConnect = () => import('./connect.ts');
