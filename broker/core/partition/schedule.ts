import { DueHeap } from '../dispatch/due-heap.ts';
import type { DeliveryGroup } from '../group/delivery-group.ts';
import type { Exception } from '../group/exception-set.ts';
import type { LeaderState } from './leader-state.ts';

/** The pause before retrying messages that an uncommitted entry blocks. */
const heldMs = 64;
/** The pause before retrying after the store refused an entry. */
const retryMs = 1_000;
/** The maximum number of heap items examined per slice. Obsolete items are cheap to skip, so this is high. */
const heapItemsMax = 10_000;
/** Clock jumps up to this size are ignored, because shifting all pauses is expensive. */
const stepMs = 2_000;

/** The scheduled messages of one group. */
class GroupSchedule {
  heap = new DueHeap();
  /** Offsets that an uncommitted entry makes ready. */
  readonly woken = new Set<number>();
  /** Retry pauses that a clock jump shifted. `at` is the date in the log, and `dueAt` is the shifted date. */
  #moved: ReadonlyMap<number, { readonly at: number; readonly dueAt: number }> = new Map();

  /** The effective due date of a message whose date in the log is `at`. */
  dueAtOf(offset: number, at: number): number {
    const moved = this.#moved.get(offset);
    return moved?.at === at ? moved.dueAt : at;
  }

  /** Shifts retry pauses so that they keep their length. Messages that wait for their first delivery keep their date. */
  clockSet(scheduled: Iterable<Exception>, byMs: number): void {
    const moved = new Map<number, { readonly at: number; readonly dueAt: number }>();
    this.heap = new DueHeap();
    for (const { offset, at, attempts } of scheduled) {
      const dueAt = this.dueAtOf(offset, at) + (attempts > 0 ? byMs : 0);
      if (dueAt !== at) moved.set(offset, { at, dueAt });
      this.heap.add(dueAt, offset);
    }
    this.#moved = moved;
  }
}

/** Makes scheduled messages ready when they are due: slice by slice, with a share for each group. */
export class Schedule {
  readonly #leader: LeaderState;
  /** The schedules by group, least recently served first. */
  readonly #groups = new Map<number, GroupSchedule>();
  /** When the next message is due, ms. */
  next = Number.POSITIVE_INFINITY;

  constructor(leader: LeaderState) {
    this.#leader = leader;
  }

  add(dueAt: number, group: number, offset: number): void {
    let schedule = this.#groups.get(group);
    if (schedule === undefined) {
      schedule = new GroupSchedule();
      this.#groups.set(group, schedule);
    }
    schedule.heap.add(dueAt, offset);
    this.next = Math.min(this.next, dueAt);
  }

  /** Loads the scheduled messages from the fold, for a new leader. */
  restore(): void {
    for (const group of this.#leader.fold.groups.values()) {
      for (const { offset, at } of group.scheduled) this.add(at, group.id, offset);
    }
  }

  clockSet(byMs: number): void {
    if (Math.abs(byMs) <= stepMs) return;
    this.next = Number.POSITIVE_INFINITY;
    for (const [id, schedule] of this.#groups) {
      schedule.clockSet(this.#leader.fold.groups.get(id)?.scheduled ?? [], byMs);
      this.next = Math.min(this.next, schedule.heap.next);
    }
  }

  /** Appends the entries that make due messages ready. */
  wake(): void {
    const { now } = this.#leader;
    if (this.next > now || this.#leader.sliceBudget <= 0) return;
    const budgetBefore = this.#leader.sliceBudget;
    const due = [...this.#groups].filter(([, { heap }]) => heap.next <= now);
    for (const [index, [id, schedule]] of due.entries()) {
      const share = Math.ceil(this.#leader.sliceBudget / (due.length - index));
      if (share <= 0) break;
      this.#groups.delete(id);
      const group = this.#leader.fold.groups.get(id);
      if (group === undefined || group.scheduled.isEmpty) continue;
      this.#groups.set(id, schedule);
      if (!this.#leader.removing.has(id)) this.#wakeGroup(group, schedule, share);
    }
    let next = Number.POSITIVE_INFINITY;
    for (const { heap } of this.#groups.values()) next = Math.min(next, heap.next);
    this.next = this.#leader.sliceBudget < budgetBefore ? next : Math.max(next, now + heldMs);
  }

  #wakeGroup(group: DeliveryGroup, schedule: GroupSchedule, max: number): void {
    const { dispatchers, pending } = this.#leader;
    const dispatcher = dispatchers.get(group.id);
    const offsets = dispatcher?.held ? [] : this.#takeDue(group, schedule, dispatcher?.ending, max);
    if (offsets.length === 0) return;
    const entry = this.#leader.append({ due: { group: group.id, offsets } });
    this.#leader.spendBudget(offsets.length, entry);
    const { woken } = schedule;
    const forget = () => {
      for (const offset of offsets) woken.delete(offset);
    };
    pending.add(entry, forget, () => {
      forget();
      for (const offset of offsets) this.add(this.#leader.now + retryMs, group.id, offset);
    });
  }

  #takeDue(
    { scheduled }: DeliveryGroup,
    schedule: GroupSchedule,
    ending: ReadonlySet<number> | undefined,
    max: number,
  ): number[] {
    const { now } = this.#leader;
    const { heap, woken } = schedule;
    const offsets: number[] = [];
    const later: number[] = [];
    for (let looks = 0; looks < heapItemsMax && offsets.length < max; looks++) {
      const offset = heap.take(now);
      if (offset === undefined) break;
      const at = scheduled.get(offset)?.at;
      // Skips messages that are gone, rescheduled or already woken. A seek can put a message into the heap twice.
      if (at === undefined || schedule.dueAtOf(offset, at) > now || woken.has(offset)) continue;
      if (ending?.has(offset)) {
        later.push(offset);
        continue;
      }
      woken.add(offset);
      offsets.push(offset);
    }
    for (const offset of later) heap.add(now + heldMs, offset);
    return offsets.sort((a, b) => a - b);
  }
}
