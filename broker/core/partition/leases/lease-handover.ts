import { limits } from '../../../../proto/limits.ts';
import { completeHandoverLevel } from '../../../../proto/log/feature-level.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import type { InputOf, PlannedLeaderChange } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import type { LeaseGracePeriod } from './lease-grace-period.ts';

/** The most leases or windows of keys in one log entry that a leader writes for its successor. */
const sliceMax = 1_000;
/** A hand-over ends if no other node takes over within this time, and nobody cancels it. */
const handOverMs = 10_000;
/** The delay before a withdrawal that the store has refused is written again. */
const withdrawalRetryMs = 1_000;

/**
 * Keeps leases alive across a planned leader change or a clean stop, so that nothing is
 * redelivered. The old leader writes its leases to the log and grants no more. The new leader
 * adopts them with their tokens and deadlines. After a stop, each lease continues with the time
 * that it had left.
 *
 * If all leases are in the log, a last entry calls the hand-over complete. The next leader then
 * needs no grace period. Deliveries are not logged, so the log must void that entry before the next
 * delivery. The next leader's first entry does so. A cancelled hand-over commits a withdrawal.
 *
 * The controller, an operator and a stop may ask for a hand-over at the same time. So deliveries
 * continue only when all of them have given up. A stop never does.
 */
export class LeaseHandover extends LeaderPart {
  readonly #grace: LeaseGracePeriod;
  readonly #resumeDelivery: () => void;
  /** Groups whose leases or windows of keys were logged for the next leader. */
  readonly #left = new Set<number>();
  /** The planned changes that wait for this hand-over. Undefined stands for a stop. */
  #changes: (PlannedLeaderChange | undefined)[] = [];
  /** The number of uncommitted entries that call a hand-over complete. */
  #pendingCompletions = 0;

  constructor(leader: LeaderContext, grace: LeaseGracePeriod, resumeDelivery: () => void) {
    super(leader);
    this.#grace = grace;
    this.#resumeDelivery = resumeDelivery;
  }

  override tick(): void {
    if (this.leader.now < this.tickAt) {
      return;
    }
    this.#cancel();
    this.#resumeDelivery();
  }

  /**
   * Starts a planned leader change: logs the open leases, and responds with their number after the
   * commit. A failed write cancels the change.
   */
  begin({ id, stop, change, max = limits.handedOverMax }: InputOf<'handOver'>): void {
    const { dispatchers, pending, log } = this.leader;
    this.#changes.push(change);
    this.leader.locks.beginHandOver();
    this.tickAt = this.leader.now + handOverMs;
    // A single node ends its connections when it stops, and nobody would settle their leases.
    const isKept = (lease: Lease) =>
      lease.settling === undefined && (stop !== 'single' || lease.outlivesNode);
    // An unconfirmed clock gives dates that the next leader may not share.
    const isUnconfirmed = this.leader.doubtMs > 0;
    const withLeases = new Set<number>();
    let count = 0;
    let running = 0;
    for (const { group, leases } of dispatchers.values()) {
      const going = [...leases.values()].filter(isKept);
      running += going.length;
      const left = going.slice(0, max - count).sort((a, b) => a.offset - b.offset);
      if (left.length === 0 || this.leader.liveGroup(group.id) === undefined) {
        continue;
      }
      count += left.length;
      this.#append(group.id, left, stop !== undefined || isUnconfirmed);
      this.#left.add(group.id);
      withLeases.add(group.id);
    }
    this.#appendRateWindows();
    this.#appendKeyWindows(withLeases);
    const leasesEnd = log.logEnd;
    // During the grace period, workers may have leases that this leader does not know yet.
    if (count === running && !this.#grace.isRunning) {
      this.#appendCompletion();
    }

    // Uncommitted acks count too. Their leases are not logged, so the next leader would deliver
    // these messages again. A stop does not wait for the completion, which only saves time: the last
    // node of a stopping cluster could never commit it.
    const last = (stop === undefined ? log.logEnd : leasesEnd) - 1;
    if (last < log.highWatermark) {
      this.leader.done(id, count);
      return;
    }
    pending.add(
      last,
      () => this.leader.done(id, count),
      (code) => {
        this.#cancel();
        this.leader.refuse(id, code);
      },
    );
  }

  /** Logs the recent deliveries that count towards the rates of groups, and of their rules. */
  #appendRateWindows(): void {
    const { leader } = this;
    for (const [group, recentDeliveries] of leader.rateLimits.recent()) {
      if (leader.liveGroup(group)?.definition.rate) {
        leader.append({ leases: { group, recentDeliveries } });
      }
    }

    for (const [group, { rules }] of leader.gates) {
      const ruleWindows = rules.flatMap((conditions) => conditions.encodeWindow() ?? []);
      if (ruleWindows.length > 0 && leader.liveGroup(group)) {
        leader.append({ leases: { group, ruleWindows } });
      }
    }
  }

  /** Logs the windows of the most recently used keys, after the leases of the same hand-over. */
  #appendKeyWindows(withLeases: ReadonlySet<number>): void {
    const { leader } = this;
    const begun = new Set(withLeases);
    for (const slice of leader.rateLimits.keys.encode(limits.handedOverKeysMax, sliceMax)) {
      const { group } = slice;
      if (leader.liveGroup(group)) {
        leader.append({ leases: { ...slice, isFirst: !begun.has(group) } });
        begun.add(group);
        this.#left.add(group);
      }
    }
  }

  #appendCompletion(): void {
    const { leader } = this;
    const level = leader.catalog?.().state.featureLevel ?? completeHandoverLevel;
    if (level < completeHandoverLevel || leader.state.groups.size === 0) {
      return;
    }

    leader.locks.isHandoverLogged = true;
    this.#pendingCompletions += 1;
    leader.pending.add(leader.append({ leases: { isComplete: true } }), () => {
      this.#pendingCompletions -= 1;
      this.#checkCompletion();
    });
  }

  #withdrawCompletion(): void {
    const { leader } = this;
    const retry = () => {
      this.tickAt = Math.min(this.tickAt, leader.now + withdrawalRetryMs);
    };
    leader.pending.add(leader.append({ leases: {} }), () => this.#checkCompletion(), retry);
  }

  /** Lets deliveries continue once no entry calls the hand-over complete. */
  #checkCompletion(): void {
    const { locks, state } = this.leader;
    locks.isHandoverLogged = state.handover.isComplete || this.#pendingCompletions > 0;
    this.#wakeAll();
  }

  #wakeAll(): void {
    for (const dispatcher of this.leader.dispatchers.values()) {
      this.leader.wake(dispatcher);
    }
  }

  /** The open planned changes that a node has asked for. */
  changesOf(node: string): PlannedLeaderChange[] {
    return this.#changes.filter((change): change is PlannedLeaderChange => change?.node === node);
  }

  /** Gives up planned changes, and continues the deliveries after the last one. */
  giveUp({ changes }: InputOf<'cancelHandOver'>): void {
    this.#changes = this.#changes.filter(
      (open) => !changes.some(({ node, id }) => open?.node === node && open.id === id),
    );
    if (this.leader.locks.isHandingOver && this.#changes.length === 0) {
      this.#cancel();
      this.#resumeDelivery();
    }
  }

  /** Ends the hand-over. Withdraws the logged leases, because they would become outdated. */
  #cancel(): void {
    this.#changes = [];
    this.leader.locks.cancelHandOver();
    this.tickAt = Number.POSITIVE_INFINITY;
    for (const group of this.#left) {
      if (this.leader.liveGroup(group)) {
        this.#append(group, []);
      }
    }
    this.#left.clear();
    if (this.leader.locks.isHandoverLogged) {
      this.#withdrawCompletion();
    }
    this.#wakeAll();
  }

  /** Adopts the previous leader's windows of keys, and its leases unless they have ended since. */
  override restore(): void {
    for (const group of this.leader.state.handover.groups) {
      for (const state of group.leaseHandover.adopted) {
        // No field is missing, because protobuf decodes an absent one as 0 or ''.
        const stored = stateOf(state as Lease);
        const isReturned = group.returned.has(stored.offset);
        const deadline = state.leftMs
          ? this.leader.now + state.leftMs
          : stored.deadline + this.leader.inheritedShiftMs;
        const lease = { ...stored, group: group.id, isReturned, deadline, outlivesNode: true };
        if (
          group.attemptsOfLive(lease.offset) !== lease.attempt - 1 ||
          group.scheduled.has(lease.offset)
        ) {
          continue;
        }
        adoptLease(this.leader, this.leader.dispatcherOf(group), lease);
      }
      this.leader.rateLimits.keys.restore(group, this.leader.now);
      // The windows, and the leases of a stop, stay in the log until a leader serves. From now on
      // they would become outdated.
      if (group.leaseHandover.handedOver.length > 0 || group.leaseHandover.keyWindows.length > 0) {
        this.#append(group.id, []);
      }
    }
  }

  #append(group: number, left: readonly Lease[], withTimeLeft = false): void {
    const timeLeft = ({ deadline }: Lease) =>
      withTimeLeft && { leftMs: Math.max(1, Math.ceil(deadline - this.leader.now)) };
    let start = 0;
    do {
      const leases = left
        .slice(start, start + sliceMax)
        .map((lease) => ({ ...stateOf(lease), ...timeLeft(lease) }));
      this.leader.append({ leases: { group, leases, isFirst: start === 0 } });
      start += sliceMax;
    } while (start < left.length);
  }
}

/** Puts a lease into force that was granted earlier, by this leader or another one. */
export function adoptLease(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  fields: Omit<Lease, 'settling'>,
): Lease {
  const lease = { ...fields, settling: undefined };
  dispatcher.leases.set(lease.offset, lease);
  leader.leaseDeadlines.add(lease, lease.deadline);
  return lease;
}

/** The fields of a lease that the log stores. */
function stateOf({
  offset,
  from,
  size,
  attempt,
  leaderEpoch,
  nonce,
  deadline,
  consumer,
  user,
  ignoresMaxAttempts,
}: Lease) {
  const state = { offset, from, size, attempt, leaderEpoch, nonce, deadline, consumer, user };
  return ignoresMaxAttempts ? { ...state, ignoresMaxAttempts } : state;
}
