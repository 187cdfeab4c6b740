import { eventText } from '../../../proto/event-table.ts';
import { Condition } from './condition.ts';
import type { EventLog } from './event-log.ts';

/** How a node is at one moment, as far as it can tell by itself. */
export interface OwnState {
  readonly isCoordinatorReachable: boolean;
  readonly isStoreAway: boolean;
  /** The disk is too full for new messages. */
  readonly isDiskFull: boolean;
  /** Undefined where the store does not know. */
  readonly freeBytes: number | undefined;
  /** Most other nodes have another time. */
  readonly isClockOff: boolean;
  /** Partitions led here that refuse sends because too few copies answer. */
  readonly refusing: number;
  /** Partitions that were copied anew from other nodes since the process began, and how many are being copied now. */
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

/** Reports what befalls this node: ZooKeeper, its store, its disk, its clock, and the partitions that it leads. */
export class OwnWatch {
  readonly #events: EventLog;
  readonly #coordinator = new Condition(0);
  readonly #store = new Condition(0);
  readonly #disk = new Condition(0);
  readonly #clock = new Condition(2_000);
  /** An election, and the first entry of a new leader, take less. */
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
