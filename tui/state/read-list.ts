import type { BrokerPort, ListRequest } from './broker-port.ts';
import type { Listing, Named } from './list-state.ts';

/** Those that may be too long for one answer. */
export type ListName = 'queues' | 'topics' | 'subscriptions' | 'users';

export function readList(port: BrokerPort, name: ListName, request: ListRequest): Promise<Listing<Named>> {
  return port[name === 'queues' ? 'queueList' : name](request);
}
