import { Outcome } from '../../../../proto/log/protobuf-types.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { deadKeptMs } from '../../groups/detect-tighter-retention.ts';
import type { StateRow } from '../../groups/message-state-table.ts';
import { LeaderPart } from '../leader-part.ts';
import { settledEntry } from '../settle-entries.ts';

/**
 * The shortest delay after a check that has found a letter which is not due, or could not delete
 * the due ones.
 */
const recheckDelayMs = 1_000;
/** The most dead letters of a group that are listed by their age at a time. */
const listedMax = 16_384;
/** The most entries with a time of death in one read. */
const deathsMax = 200;

interface Watch {
  /** When the oldest dead letters are checked, in ms since 1970. Infinite while a check runs. */
  checkAt: number;
  /** The offsets of the letters that died first, in the order of their deaths. */
  oldest: Float64Array;
  /**
   * The commit position when `oldest` was made. A letter with a later death was redriven since, and
   * has died again.
   */
  listedAt: number;
}

/**
 * Deletes the dead letters of groups with `deadTtlMs`. The partition state knows the entry of each
 * death but not its time, so the leader reads the entries of the oldest deaths. A clock that went
 * back makes letters expire late, and never early.
 */
export class DeadLetterExpiry extends LeaderPart {
  /** The groups whose next entry of expiry is about dead letters. The entry does not say so. */
  readonly uncommitted = new Set<number>();
  readonly #watches = new Map<DeliveryGroup, Watch>();

  override restore(): void {
    for (const group of this.leader.state.groups.values()) {
      this.#restart(group);
    }
  }

  override onGroupDefined(group: DeliveryGroup): void {
    this.#restart(group);
  }

  override onSettled(group: number): void {
    this.#watch(this.leader.state.groups.get(group));
  }

  /** Checks a group's dead letters at once, because their deadlines may have changed. */
  #restart(group: DeliveryGroup): void {
    this.#watches.delete(group);
    this.#watch(group);
  }

  /** Begins to watch a group if it has dead letters that expire. */
  #watch(group: DeliveryGroup | undefined): void {
    if (
      group === undefined ||
      deadKeptMs(group.definition) === Number.POSITIVE_INFINITY ||
      group.dead.isEmpty ||
      this.#watches.has(group)
    ) {
      return;
    }
    const watch = { checkAt: 0, oldest: new Float64Array(), listedAt: 0 };
    this.#watches.set(group, watch);
    this.#plan(watch, this.leader.now);
  }

  override clockSet(): void {
    for (const group of [...this.#watches.keys()]) {
      this.#restart(group);
    }
  }

  override tick(): void {
    const { now } = this.leader;
    if (now < this.tickAt) {
      return;
    }
    this.tickAt = Number.POSITIVE_INFINITY;
    for (const [group, watch] of this.#watches) {
      if (group.dead.isEmpty || this.leader.state.groups.get(group.id) !== group) {
        this.#watches.delete(group);
      } else if (watch.checkAt > now) {
        this.#plan(watch, watch.checkAt);
      } else {
        this.#check(group, watch);
      }
    }
  }

  #plan(watch: Watch, checkAt: number): void {
    watch.checkAt = checkAt;
    this.tickAt = Math.min(this.tickAt, checkAt);
  }

  /** Reads when the oldest letters of a group died, and then deletes the due ones. */
  #check(group: DeliveryGroup, watch: Watch): void {
    watch.checkAt = Number.POSITIVE_INFINITY;
    const letters = this.#oldestLetters(group, watch);
    this.leader.entryReadQueue.read(group.id, {
      offsets: [...new Set(letters.map(({ at }) => at))],
      pick: ({ timestamp }) => timestamp ?? 0,
      done: (deaths) => {
        if (this.#watches.get(group) === watch) {
          this.#expire(group, watch, letters, deaths);
        }
      },
    });
  }

  /** The next letters to check, in the order of their deaths. The group must have a dead letter. */
  #oldestLetters(group: DeliveryGroup, watch: Watch): StateRow[] {
    const listed = (offset: number) => {
      const letter = group.dead.get(offset);
      return letter !== undefined && letter.at < watch.listedAt ? letter : undefined;
    };
    const first = watch.oldest.findIndex((offset) => listed(offset) !== undefined);
    watch.oldest = first < 0 ? group.dead.earliest(listedMax) : watch.oldest.subarray(first);
    if (first < 0) {
      watch.listedAt = this.leader.log.highWatermark;
    }
    const letters = [...watch.oldest.subarray(0, this.leader.sliceMax)].flatMap(
      (offset) => listed(offset) ?? [],
    );
    const deaths = [...new Set(letters.map(({ at }) => at))].slice(0, deathsMax);
    return letters.filter(({ at }) => at <= deaths.at(-1)!);
  }

  #expire(
    group: DeliveryGroup,
    watch: Watch,
    letters: readonly StateRow[],
    deaths: ReadonlyMap<number, number>,
  ) {
    const { leader } = this;
    const { now } = leader;
    const isGone = leader.state.groups.get(group.id) !== group;
    if (isGone || leader.locks.isShifting(group)) {
      return this.#plan(watch, now + recheckDelayMs);
    }
    // A letter may have been redriven or deleted during the read.
    const present = letters.filter(
      ({ offset, at }) => group.dead.get(offset)?.at === at && deaths.has(at),
    );
    const deadlineOf = ({ at }: StateRow) => deaths.get(at)! + deadKeptMs(group.definition);
    const due = present.filter((letter) => deadlineOf(letter) <= leader.earliest);
    const nextAt = Math.max(
      now + recheckDelayMs,
      present[due.length] ? deadlineOf(present[due.length]!) : 0,
    );
    if (due.length === 0) {
      return this.#plan(watch, nextAt);
    }
    const ended = due.map(({ offset, size }) => ({ offset, from: offset, size, isReturned: true }));
    const entry = leader.append(settledEntry(group.id, Outcome.EXPIRED, ended, ''));
    this.uncommitted.add(group.id);
    leader.locks.lockUntil(entry, leader.dispatcherOf(group));
    const committed = () => this.#plan(watch, due.length === present.length ? leader.now : nextAt);
    leader.pending.add(entry, committed, () => this.#plan(watch, leader.now + recheckDelayMs));
  }
}
