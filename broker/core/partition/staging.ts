import { RuleConditions } from '../dispatch/rule-conditions.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { Exception } from '../groups/exception-set.ts';
import { hasConditions } from '../groups/postpone-rule.ts';
import { postponedAt, stagedCount } from '../groups/postponed-messages.ts';
import type { DueMessages } from './due-messages.ts';
import type { LeaderState } from './leader-state.ts';
import { overdueMatches } from './overdue-matches.ts';
import { PartitionPart } from './partition-part.ts';

/** The messages that one entry stages. The next entry follows when fewer than so many are left. */
const batchSize = 250;
/** The most staged messages of a group. Only those that wait behind their keys come near it. */
const stagedMax = 100_000;
/** The time between two searches for overdue matches. */
const reviewMs = 1_000;

/** A group whose rule was set at feature level 9 or later. */
interface Watched {
  readonly group: DeliveryGroup;
  /** The offsets of the postponed messages that keep a message of their key waiting too long. */
  readonly hurried: Set<number>;
  /** Whether an entry that stages messages is uncommitted. */
  isStaging: boolean;
}

/**
 * Brings postponed messages back. It keeps the oldest ones staged, and makes those ready that can
 * wait no longer. `postponing.ts` explains the whole.
 */
export class Staging extends PartitionPart {
  override readonly isBackground = true;
  readonly #due: DueMessages;
  readonly #watched = new Map<number, Watched>();

  constructor(leader: LeaderState, due: DueMessages) {
    super(leader);
    this.#due = due;
  }

  override get next(): number {
    return this.leader.lackingStaged.size > 0 ? this.leader.now : this.tickAt;
  }

  override clockSet(byMs: number): void {
    super.clockSet(byMs);
    for (const conditions of this.leader.ruleConditions.values()) {
      conditions.nextTurnAt += byMs;
    }
  }

  /** Follows a group's present rule, or forgets a group that has none. */
  ruleChanged(id: number): void {
    const { fold, ruleConditions, now } = this.leader;
    this.#watched.delete(id);
    ruleConditions.delete(id);

    const group = fold.groups.get(id);
    if (!group?.postponeRule?.isCorrected) {
      return;
    }

    this.#watched.set(id, { group, hurried: new Set(), isStaging: false });
    if (hasConditions(group.postponeRule)) {
      ruleConditions.set(id, new RuleConditions(group.postponeRule, now));
    }
    this.tickAt = Math.min(this.tickAt, now + reviewMs);
  }

  /** Makes postponed messages ready as soon as it can. */
  hurry(group: DeliveryGroup, messages: readonly Exception[]): void {
    const watched = this.#watched.get(group.id);
    for (const message of messages) {
      if (watched === undefined) {
        this.#due.bringForward(group.id, message);
      } else {
        watched.hurried.add(message.offset);
        this.tickAt = Math.min(this.tickAt, this.leader.now);
      }
    }
  }

  /** Whether an entry is on its way after which a waiting consumer may get a postponed message. */
  isUnderWay(id: number): boolean {
    const { dispatchers, ruleConditions, lackingStaged, now } = this.leader;
    const dispatcher = dispatchers.get(id);
    if (!dispatcher || !ruleConditions.get(id)?.allowance(dispatcher.leases.matches.size, now)) {
      return false;
    }
    return this.#watched.get(id)!.isStaging || lackingStaged.has(id) || dispatcher.ending.size > 0;
  }

  override tick(): void {
    const { now, locks, lackingStaged } = this.leader;
    const isReview = this.tickAt <= now;
    if (isReview) {
      this.tickAt = this.#watched.size > 0 ? now + reviewMs : Number.POSITIVE_INFINITY;
    }

    for (const watched of this.#watched.values()) {
      if (locks.isFrozen(watched.group.id)) {
        continue;
      }
      if (isReview) {
        this.#endOverdue(watched);
      }
      if (this.#needsStaging(watched)) {
        this.#stage(watched);
      }
    }

    // Clearing even an empty set makes garbage, and this runs after each commit.
    if (lackingStaged.size > 0) {
      lackingStaged.clear();
    }
  }

  #needsStaging({ group, isStaging }: Watched): boolean {
    const { dispatchers, ruleConditions, lackingStaged } = this.leader;
    if (isStaging || group.scheduled.postponed === 0 || !ruleConditions.has(group.id)) {
      return false;
    }

    const staged = stagedCount(group, dispatchers.get(group.id)?.leases);
    return staged < (lackingStaged.has(group.id) ? stagedMax : batchSize);
  }

  #stage(watched: Watched): void {
    const { group } = watched;
    const oldest = group.scheduled.postponedFrom(0, Math.min(batchSize, this.leader.sliceMax));
    const offsets = oldest.filter((offset) => this.#due.isFree(group, offset));
    if (offsets.length === 0) {
      return;
    }

    const entry = this.#due.appendDue({ group: group.id, offsets, isStaged: true });
    watched.isStaging = true;
    this.leader.pending.add(entry, () => {
      watched.isStaging = false;
    });
  }

  #endOverdue({ group, hurried }: Watched): void {
    const { leader } = this;
    for (const offset of hurried) {
      if (postponedAt(group, offset) === undefined) {
        hurried.delete(offset);
      }
    }

    const isFree = (offset: number) => this.#due.isFree(group, offset);
    const overdue = new Set([...hurried, ...overdueMatches(leader, group, isFree)]);
    const offsets = [...overdue].filter(isFree).slice(0, leader.sliceMax);
    if (offsets.length === 0) {
      return;
    }

    const entry = this.#due.appendDue({ group: group.id, offsets: offsets.sort((a, b) => a - b) });
    if (offsets.length === leader.sliceMax) {
      // More may be overdue, so the next review follows the commit.
      const reviewNow = () => {
        this.tickAt = leader.now;
      };
      leader.pending.add(entry, reviewNow, () => {});
    }
  }
}
