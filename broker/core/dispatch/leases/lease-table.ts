import { HighChurnMap } from '../../../../proto/shared/high-churn-map.ts';
import type { UniqueIdHolder } from '../../dedup/unique-job-ids.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { waitedUnder } from '../../postpone/postponed-state-lookups.ts';
import { CancelledLeases, type LeaseSlot } from './cancelled-leases.ts';
import type { Lease } from './lease.ts';

/**
 * The leases of one group, by offset. It also counts them by key, once the group has had a
 * `maxLeasedPerKey`.
 */
export class LeaseTable extends HighChurnMap<number, Lease> {
  /** The leased matches of rules of postponement: offset → id of the rule. */
  readonly matches = new Map<number, number>();
  /** The number of these matches, by the id of their rule. */
  #running: number[] = [];
  #cancelled: CancelledLeases | undefined;
  readonly #group: DeliveryGroup;
  /**
   * The hash of each lease's key. The group's index forgets a message before its lease is removed.
   */
  #keys: Map<number, number> | undefined;
  #byKey: Map<number, Set<number>> | undefined;

  constructor(group: DeliveryGroup) {
    super();
    this.#group = group;
  }

  override set(offset: number, lease: Lease): void {
    super.set(offset, lease);
    const rule = this.#group.postponeRule && waitedUnder(this.#group, offset);
    if (rule !== undefined) {
      this.countAsMatch(offset, rule.id);
    }
    if (this.#keys !== undefined) {
      this.#count(offset);
    }
  }

  override delete(offset: number): boolean {
    const key = this.#keys?.get(offset);
    if (key !== undefined) {
      const offsets = this.#byKey!.get(key)!;
      offsets.delete(offset);
      if (offsets.size === 0) {
        this.#byKey!.delete(key);
      }
      this.#keys!.delete(offset);
    }

    if (this.matches.size > 0) {
      this.#forgetMatch(offset);
    }
    return super.delete(offset);
  }

  /** The cancelled jobs that keep their slots, if there are any. */
  get cancelled(): CancelledLeases | undefined {
    return this.#cancelled?.size ? this.#cancelled : undefined;
  }

  /** The number of jobs that count towards the group's limit: the leased and the cancelled ones. */
  get running(): number {
    return this.size + (this.#cancelled?.size ?? 0);
  }

  /** The leases of the jobs that `running` counts. */
  *ofRunning(): Generator<Lease> {
    yield* this.values();
    for (const { lease } of this.#cancelled?.slots() ?? []) {
      yield lease;
    }
  }

  /** The slot of a lease. Ask before its message is deleted, which forgets the key and the id. */
  slotOf(lease: Lease): LeaseSlot {
    const { offset } = lease;
    return {
      lease,
      key: this.#keyAt(offset),
      ruleId: this.matches.get(offset),
      idHash: this.#group.uniqueJobIds?.idHashAt(offset),
    };
  }

  /** Whether a job must wait, because a cancelled job with its unique id keeps its slot. */
  awaitsCancelledRun(offset: number): boolean {
    const idHash = this.cancelled && this.#group.uniqueJobIds?.idHashAt(offset);
    return idHash !== undefined && this.#cancelled!.hasIdHash(idHash);
  }

  /** The job that has taken the unique id of a cancelled one. */
  nextRunOf({ idHash }: LeaseSlot): UniqueIdHolder | undefined {
    return idHash && this.#group.uniqueJobIds?.holdersOfHash(idHash)[0];
  }

  keepSlot(slot: LeaseSlot): void {
    this.#cancelled ??= new CancelledLeases();
    this.#cancelled.add(slot);
  }

  /** The number of running matches of a rule. */
  runningUnder(ruleId: number): number {
    return (this.#running[ruleId] ?? 0) + (this.#cancelled?.countOfRule(ruleId) ?? 0);
  }

  /** Lets a leased message count towards the limit of a rule, and of no other. */
  countAsMatch(offset: number, ruleId: number): void {
    this.#forgetMatch(offset);
    this.matches.set(offset, ruleId);
    this.#running[ruleId] = (this.#running[ruleId] ?? 0) + 1;
  }

  forgetMatches(): void {
    this.matches.clear();
    this.#running = [];
  }

  #forgetMatch(offset: number): void {
    const ruleId = this.matches.get(offset);
    if (ruleId !== undefined) {
      this.matches.delete(offset);
      this.#running[ruleId]! -= 1;
    }
  }

  /**
   * The number of further leases that `maxLeasedPerKey` allows a key. Messages without a key have
   * the hash 0, and no limit.
   */
  capacityUnderKeyLimit(key: number): number {
    const max = this.#group.definition.maxLeasedPerKey;
    if (max === undefined || key === 0) {
      return Number.POSITIVE_INFINITY;
    }
    return max - this.#cancelledOf(key) - (this.#counted().get(key)?.size ?? 0);
  }

  /** 0 while a cancelled job of an ordered key still runs. The order itself has forgotten it. */
  capacityInKeyOrder(key: number): number {
    const isWaiting = this.#cancelledOf(key) > 0 && this.#group.definition.ordered === 'key';
    return isWaiting ? 0 : Number.POSITIVE_INFINITY;
  }

  /** Whether the key of the message at this offset may get a further lease. */
  hasCapacityFor(offset: number): boolean {
    const key = this.#keyAt(offset);
    return this.capacityUnderKeyLimit(key) > 0 && this.capacityInKeyOrder(key) > 0;
  }

  /** The offset of one of a key's running jobs, and the number of those that are cancelled. */
  runningOf(key: number): { offset: number; cancelled: number } | undefined {
    const slot = [...(this.#cancelled?.slots() ?? [])].find((one) => one.key === key);
    const [leased] = this.#counted().get(key) ?? [];
    const offset = slot?.lease.offset ?? leased;
    return offset === undefined ? undefined : { offset, cancelled: this.#cancelledOf(key) };
  }

  #cancelledOf(key: number): number {
    return key === 0 ? 0 : (this.#cancelled?.countOfKey(key) ?? 0);
  }

  #counted(): Map<number, Set<number>> {
    if (this.#byKey === undefined) {
      this.#keys = new Map();
      this.#byKey = new Map();
      for (const offset of this.keys()) {
        this.#count(offset);
      }
    }
    return this.#byKey;
  }

  #count(offset: number): void {
    const key = this.#keyAt(offset);
    if (key === 0) {
      return;
    }

    const offsets = this.#byKey!.get(key) ?? new Set<number>();
    offsets.add(offset);
    this.#byKey!.set(key, offsets);
    this.#keys!.set(offset, key);
  }

  #keyAt(offset: number): number {
    return this.#group.index?.get(offset)?.key ?? 0;
  }
}
