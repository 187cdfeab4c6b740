import type { BrokerPort } from './broker-port.ts';
import type { Clock } from './clock.ts';
import { keepCurrent, type Wish } from './keep-current.ts';
import { type ListEnd, screenful, wishFor } from './list-state.ts';
import { type ListName, readList } from './read-list.ts';
import { isForNode } from './reduce-long-list.ts';
import { isShown } from './selectors.ts';
import type { Store } from './store.ts';
import type { UiEvent } from './ui-event.ts';
import type { UiState } from './ui-state.ts';

const names: readonly ListName[] = ['queues', 'topics', 'subscriptions', 'users'];
const ends: readonly ListEnd[] = ['first', 'last'];

/** What is on the screen comes first, and who is on the way through the list needs other parts of it. */
const restMs = 250;
/** Whoever jumps there has it read again: this is what they see until then. */
const againMs = 10_000;

/**
 * Caches both ends of a long list, so that a jump there shows rows at once. Only for the order by name: any other
 * order makes the node scan all its queues. Returns a function that stops polling.
 */
export function pollEnds(store: Store<UiState, UiEvent>, port: BrokerPort, clock: Clock): () => void {
  const stops = names.map((name) =>
    keepCurrent({
      clock,
      watch: store.watch,
      wishOf: () => wishOf(store.state(), name),
      read: (_, signal) => readEnds(store, port, name, signal),
      restMs,
      againMs: () => againMs,
    }),
  );
  return () => {
    for (const stop of stops) stop();
  };
}

function wishOf(state: UiState, name: ListName): Wish | undefined {
  const { all, filter, known, part, sort } = state[name];
  const isAtRest = known && part !== undefined && !part.isAwaited && isForNode(filter);
  if (!isAtRest || !isShown(state, name) || state.connection.phase !== 'live') return undefined;
  // For any other order the node looks at all that it has: that is for those who want to see it.
  const isWanted = sort === 'name' && all.length < part.found;
  // They are dropped with every look at another list, be it with this filter again afterwards.
  const isMissing = ends.some((end) => part.ends[end] === undefined);
  return isWanted ? { what: filter, version: state.stamp, isMissing } : undefined;
}

async function readEnds(
  store: Store<UiState, UiEvent>,
  port: BrokerPort,
  name: ListName,
  signal: AbortSignal,
): Promise<boolean> {
  const wish = wishFor(store.state()[name]);
  try {
    for (const end of ends) {
      const listing = await readList(port, name, { ...wish, part: end, limit: screenful, signal });
      if (signal.aborted) return false;
      store.absorb({ type: 'end-arrived', view: name, end, listing } as UiEvent);
    }
    return false;
  } catch {
    return true;
  }
}
