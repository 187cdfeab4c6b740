import type { BrokerPort } from './broker-port.ts';
import type { Clock } from './clock.ts';
import type { ContextsPort } from './contexts-port.ts';
import { demoTraffic } from './demo-traffic.ts';
import { followFeed } from './follow-feed.ts';
import { pollAccess } from './poll-access.ts';
import { pollAges } from './poll-ages.ts';
import { pollCluster } from './poll-cluster.ts';
import { pollConsumers } from './poll-consumers.ts';
import { pollDeadLetters } from './poll-dead-letters.ts';
import { pollEnds } from './poll-ends.ts';
import { pollLists } from './poll-lists.ts';
import { pollMessages } from './poll-messages.ts';
import { pollStats } from './poll-stats.ts';
import { pollWhereabouts } from './poll-whereabouts.ts';
import type { Store } from './store.ts';
import { nameOf } from './subject.ts';
import type { UiEvent } from './ui-event.ts';
import type { HeldLease, UiState } from './ui-state.ts';

/**
 * The screen's connection to one broker. All its polls start and stop together, and late responses reach only the log.
 * The state is rebuilt on a switch, so no key can act on data of the previous broker.
 */
export interface Visit {
  readonly port: BrokerPort;
  readonly contexts: ContextsPort;
  readonly clock: Clock;
  /** That of the screen. What comes after the context was left changes nothing there but the log of what was done. */
  readonly store: Store<UiState, UiEvent>;
  readonly toggleDemo: () => void;
  /** Ends all polling at once, then gives back what is leased here, as far as the node answers within `deadlineMs`, and disconnects. */
  readonly leave: (deadlineMs: number) => Promise<void>;
}

/** How long leaving may wait until what the demo made is removed. */
const demoStopMs = 5_000;

interface Destination extends Pick<Visit, 'port' | 'contexts' | 'clock'> {
  /** Ends the connections; without it they are somebody else's to end. */
  readonly close?: () => Promise<void>;
}

export function startVisit(screen: Store<UiState, UiEvent>, destination: Destination): Visit {
  const { clock, close, contexts, port } = destination;
  const left = new AbortController();
  const store = untilLeft(screen, left.signal);
  const demo = demoTraffic(store, port, clock);
  void pollStats({ store, port, clock, signal: left.signal });
  const stops = [
    pollLists(store, port, clock),
    pollEnds(store, port, clock),
    pollAccess(store, port, clock),
    pollAges(store, port, clock),
    pollCluster(store, port, clock),
    pollDeadLetters(store, port, clock),
    pollMessages(store, port, clock),
    pollWhereabouts(store, port, clock),
    pollConsumers(store, port, clock),
    followFeed(store, port, clock),
  ];
  return {
    port,
    contexts,
    clock,
    store,
    toggleDemo: demo.toggle,
    leave: async (deadlineMs) => {
      const { leases } = screen.state();
      left.abort();
      for (const stop of stops) stop();
      await Promise.all([within(clock, demoStopMs, demo.stop()), within(clock, deadlineMs, giveBack(port, leases))]);
      if (close !== undefined) await within(clock, deadlineMs, close());
    },
  };
}

function untilLeft(store: Store<UiState, UiEvent>, left: AbortSignal): Store<UiState, UiEvent> {
  const isHeard = ({ type }: UiEvent): boolean => !left.aborted || type === 'logged';
  return {
    ...store,
    dispatch: (event) => {
      if (isHeard(event)) store.dispatch(event);
    },
    absorb: (event) => {
      if (isHeard(event)) store.absorb(event);
    },
  };
}

/** When the work is done, be it in vain, or after so long. */
function within(clock: Clock, ms: number, work: Promise<unknown>): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancel = clock.after(ms, resolve);
  const end = (): void => {
    cancel();
    resolve();
  };
  work.then(end, end);
  return promise;
}

async function giveBack(port: BrokerPort, leases: readonly HeldLease[]): Promise<void> {
  const groups = Map.groupBy(leases, ({ group }) => nameOf(group));
  await Promise.allSettled(
    [...groups.values()].map((held) =>
      port.settle(
        held[0]!.group,
        held.map(({ message }) => message.lease),
        { how: 'release' },
      ),
    ),
  );
}
