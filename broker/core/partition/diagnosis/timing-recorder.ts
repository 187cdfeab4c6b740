import type { IFilledMessage, IMessage } from '../../../../proto/log/protobuf-types.ts';
import type { GroupTimings } from '../../diagnosis/trends/group-timings.ts';
import type { GroupWorkState } from '../../diagnosis/trends/workload-tracker.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { readyCount } from '../../postpone/postponed-state-lookups.ts';
import { LeaderPart } from '../leader-part.ts';

const nobody = new Map<number, never>();

/** Notifies the leader's timings when messages become ready, and gives queries access to them. */
export class TimingRecorder extends LeaderPart {
  of(group: number): GroupTimings | undefined {
    return this.leader.timings.of(group);
  }

  /** The ready messages, waiting consumers and leases of a group. */
  stateOf(id: number): GroupWorkState {
    const waiting = this.leader.waitingFor(id);
    return {
      ready: this.#readyIn(id),
      waiters: { size: waiting.length, values: () => waiting },
      leases: this.leader.dispatchers.get(id)?.leases ?? nobody,
    };
  }

  #readyIn(id: number): number {
    const group = this.leader.state.groups.get(id);
    return group ? readyCount(group, this.leader.dispatchers.get(id)?.leases) : 0;
  }

  /**
   * Records the totals of each group. The runtime calls this every few seconds, so that an idle
   * partition needs no timer.
   */
  record(now: number): void {
    // These workers renew their long polls without a call to this partition.
    const { watchers } = this.leader;
    for (const id of watchers.groups()) {
      const timings = this.of(id);
      const worker = timings && watchers.workersOf(id)[0];
      if (worker) {
        timings.recordContact(worker, now);
      }
    }

    this.leader.timings.record((id) => this.stateOf(id), now);
  }

  /** Counts a new message without a delay. */
  override onArrived({ id }: DeliveryGroup, _offset: number, { dueAt }: IMessage): void {
    if (!dueAt) {
      this.of(id)?.arrived(1, this.#readyIn(id) > 1, this.leader.now);
    }
  }

  /**
   * Counts messages that failed, came due or were redriven. Those without a failed attempt are
   * arrivals too.
   */
  override onRequeued({ id, returned }: DeliveryGroup, offsets: readonly number[]): void {
    if (offsets.length === 0) {
      return;
    }
    const timings = this.leader.timings.open(id);
    timings.returned(offsets.length, this.leader.now);
    const arrivals = offsets.filter((offset) => returned.get(offset)?.attempts === 0).length;
    if (arrivals > 0) {
      timings.arrived(arrivals, this.#readyIn(id) > offsets.length, this.leader.now);
    }
  }

  /** Counts the messages that a subscription got from the past of its topic. */
  override onFilled(group: DeliveryGroup, messages: readonly IFilledMessage[]): void {
    const ready = messages.flatMap(({ offset, dueAt }) => (dueAt ? [] : [offset ?? 0]));
    const again = ready.filter((offset) => group.returned.has(offset));
    this.onRequeued(group, again);
    if (ready.length > again.length) {
      this.of(group.id)?.arrived(ready.length - again.length, false, this.leader.now);
    }
  }

  override onGroupRemoved(group: number): void {
    this.leader.timings.remove(group);
  }

  override clockSet(): void {
    this.leader.timings.clear();
  }
}
