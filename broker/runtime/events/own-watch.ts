import { eventText } from '../../../proto/event-table.ts';
import { Condition } from './condition.ts';
import type { EventLog } from './event-log.ts';

/** A node's view of its own health at one moment. */
export interface OwnState {
  readonly isCoordinatorReachable: boolean;
  readonly isStoreAway: boolean;
  /** The disk is too full for new messages. */
  readonly isDiskFull: boolean;
  /** Free space in the store, if known. */
  readonly freeBytes: number | undefined;
  /** The node's date differs from that of most other nodes. */
  readonly isClockOff: boolean;
  /** Partitions led here that refuse sends because too few copies answer. */
  readonly refusing: number;
  /** Snapshots installed since the process started. `fetching` counts the running ones. */
  readonly fetched: number;
  readonly fetching: number;
}

/** Sentences about current trouble, worded as in the events that report it. */
export function warningsOf(state: OwnState): string[] {
  const { isCoordinatorReachable, isDiskFull, freeBytes, isClockOff, refusing } = state;
  return [
    ...(isCoordinatorReachable ? [] : [eventText('coordinator_away', {})]),
    ...(isDiskFull ? [eventText('disk_full', { freeMiB: toMiB(freeBytes) })] : []),
    ...(isClockOff ? [eventText('clock_off', {})] : []),
    ...(refusing > 0 ? [eventText('sends_refused', { partitions: refusing })] : []),
  ];
}

const toMiB = (bytes = 0): number => Math.floor(bytes / 2 ** 20);

/** Reports this node's own trouble: ZooKeeper, store, disk, clock, and refused sends. */
export class OwnWatch {
  readonly #events: EventLog;
  readonly #coordinator = new Condition(0);
  readonly #store = new Condition(0);
  readonly #disk = new Condition(0);
  readonly #clock = new Condition(2_000);
  /** Refused sends are reported only when they last longer than an election and the new leader's first commit. */
  readonly #refusing = new Condition(5_000);
  readonly #fetched = new Condition(2_000);
  #fetchedBefore = 0;

  constructor(events: EventLog) {
    this.#events = events;
  }

  look(state: OwnState, now: number): void {
    const { isCoordinatorReachable, isStoreAway, isDiskFull, freeBytes, isClockOff, refusing, fetched, fetching } =
      state;
    const events = this.#events;
    const coordinator = this.#coordinator.look(!isCoordinatorReachable, now);
    if (coordinator === 'began') events.note('coordinator_away', {});
    if (coordinator === 'ended') events.note('coordinator_back', { seconds: this.#coordinator.seconds(now) });

    const store = this.#store.look(isStoreAway, now);
    if (store === 'began') events.note('store_away', {});
    if (store === 'ended') events.note('store_back', { seconds: this.#store.seconds(now) });

    const disk = this.#disk.look(isDiskFull, now);
    const freeMiB = toMiB(freeBytes);
    if (disk === 'began') events.note('disk_full', { freeMiB });
    if (disk === 'ended') events.note('disk_has_room', { freeMiB });

    const clock = this.#clock.look(isClockOff, now);
    if (clock === 'began') events.note('clock_off', {});
    if (clock === 'ended') events.note('clock_right', {});

    const sends = this.#refusing.look(refusing > 0, now);
    if (sends === 'began') events.note('sends_refused', { partitions: refusing });
    if (sends === 'ended') events.note('sends_accepted', {});

    const partitions = fetched - this.#fetchedBefore;
    if (this.#fetched.look(partitions > 0 && fetching === 0, now) !== 'began') return;
    this.#fetchedBefore = fetched;
    events.note('copies_fetched', { partitions });
  }
}
