// How an ack counts although the leader that gave out its lease has died.
//
// The problem. Leases live only in the leader's memory, because logging them would add a sync to
// every receive. So after a crash, the new leader knows none of them, while workers still run their
// jobs. The simple solution refuses every unknown lease. Then each failover repeats all jobs that
// were running, also those that ended well.
//
// The worker therefore keeps the lease for the broker. Its token has all that an ack needs: the
// partition, the group, the message's offset and size, the attempt, and the leader's epoch. A MAC
// under the cluster's secret proves that a leader wrote it (`lease-token.ts`). A leader that gets a
// token of an earlier epoch *adopts* it: it builds the lease from the token, and then handles the
// request like any other. It does so only if the message still waits for that attempt.
//
//     worker       old leader     new leader
//       │◀── token ────│              │
//       │              ✖              │
//       │──────── ack, token ────────▶│ check the message, adopt the lease, append the ack
//
// A genuine token is not enough, though. A store that is put back to an older state gives out its
// offsets again, and an old token would ack a new message that nobody has seen. So the token also
// has a stamp of the message's publish time (`lease-nonce.ts`), and the leader compares it with the
// stored message. It also looks the offset up in the group's index, because an ack settles the
// whole range back to the group's previous message. Both may need the disk. The group delivers
// nothing meanwhile, so that the message is not leased a second time during its check.
//
// `lease-grace-period.ts` gives workers the time for this before anything is redelivered.
// A planned change of leader needs none of this. The old leader writes its leases to the log
// (`lease-handover.ts`).
import { Entry } from '../../../../proto/log/protobuf-types.ts';
import { isRecoveryBetween } from '../../cluster/recovery/cluster-timeline.ts';
import { scanLimit } from '../../dispatch/backlog-reader.ts';
import type { ReadRow } from '../../dispatch/decode-picked-messages.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import { isNonceOf } from '../../dispatch/leases/lease-nonce.ts';
import type { LeaseClaim } from '../../dispatch/leases/lease-token.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import type { OffsetRun } from '../../groups/offset-index.ts';
import { runDispatcher } from '../dispatch-runner.ts';
import type { GroupLocks } from '../group-locks.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import { adoptLease } from './lease-handover.ts';

/** The check of one request's tokens. */
interface Check {
  readonly input: InputOf<'settle'>;
  readonly dispatcher: GroupDispatcher;
  /** The offsets whose position in the group's index is not known yet, ascending. */
  unlocated: number[];
  /** The end of the stored index when its running scan began. */
  scanEnd: number;
  /** Offset → the offset after the group's previous message. */
  readonly from: Map<number, number>;
  /** The offsets whose log entry is not read yet, ascending. */
  unread: number[];
  readonly stored: Map<number, StoredFacts>;
}

/** The facts about a stored message that its token must agree with. */
interface StoredFacts {
  readonly size: number;
  readonly publishedAt: number;
  /**
   * Whether the message is from feature level 6 or later, so that no older release can have leased
   * it.
   */
  readonly hasTermNonce: boolean;
}

/**
 * Adopts the leases of earlier leaders whose tokens a request names. The store may have gone back
 * in time since, so each token is first compared with the group's index and with the stored
 * message. Delivery waits meanwhile.
 */
export class LeaseAdoption extends LeaderPart {
  readonly #settle: (input: InputOf<'settle'>) => void;
  /** The running check of each group, and the requests that wait behind it. */
  readonly #groups = new Map<
    number,
    { readonly check: Check; readonly waiting: InputOf<'settle'>[] }
  >();

  /** `settle` handles a request once its leases are adopted, as far as their tokens allow. */
  constructor(leader: LeaderContext, settle: (input: InputOf<'settle'>) => void) {
    super(leader);
    this.#settle = settle;
  }

  adoptAndSettle(input: InputOf<'settle'>): void {
    const { leader } = this;
    const hasEarlierToken = input.items.some(
      ({ claim }) => claim !== undefined && claim.leaderEpoch < leader.leaderEpoch,
    );
    const group = hasEarlierToken ? leader.liveGroup(input.group) : undefined;
    const dispatcher = group && leader.dispatcherOf(group);
    const claims = dispatcher ? this.#adoptable(input, dispatcher) : [];
    if (dispatcher === undefined || claims.length === 0) {
      this.#settle(input);
      return;
    }

    const running = this.#groups.get(input.group);
    if (running) {
      running.waiting.push(input);
    } else {
      this.#begin(input, dispatcher, claims);
    }
  }

  scanned({ group, run }: InputOf<'scanned'>): void {
    const { check } = this.#groups.get(group)!;
    if (run === undefined) {
      check.unlocated = check.unlocated.filter((offset) => offset >= check.scanEnd);
    } else {
      locate(check, run);
    }
    this.#continue(check);
  }

  rowsRead({ group, rows }: InputOf<'rowsRead'>): void {
    const { check } = this.#groups.get(group)!;
    remember(check, rows);
    this.#continue(check);
  }

  override stepDown(): void {
    for (const { check, waiting } of this.#groups.values()) {
      for (const { id } of [check.input, ...waiting]) {
        this.leader.refuse(id, 'partition_unavailable');
      }
    }
    this.#groups.clear();
  }

  #begin(
    input: InputOf<'settle'>,
    dispatcher: GroupDispatcher,
    claims: readonly LeaseClaim[],
  ): void {
    const offsets = new Set(claims.map(({ offset }) => offset));
    const unread = [...offsets].sort((a, b) => a - b);
    const unlocated = unread.filter((offset) => !dispatcher.group.returned.has(offset));
    const check: Check = {
      input,
      dispatcher,
      unlocated,
      scanEnd: 0,
      from: new Map(),
      unread,
      stored: new Map(),
    };

    this.#groups.set(input.group, { check, waiting: [] });
    dispatcher.isCheckingTokens = true;
    this.#continue(check);
  }

  /** Starts the check's next read, or finishes it. */
  #continue(check: Check): void {
    const { group } = check.input;
    const { offsetIndex } = this.leader.state;

    while (check.unlocated.length > 0) {
      const first = check.unlocated[0]!;
      const run = offsetIndex.after(group, first, scanLimit);
      if (run === 'stored') {
        check.scanEnd = offsetIndex.storedUntil(group);
        this.leader.scan(group, first, scanLimit, 'tokens');
        return;
      }
      if (run === undefined) {
        check.unlocated = [];
      } else {
        locate(check, run);
      }
    }

    if (check.unread.length > 0) {
      this.leader.rows(group, check.unread, false, 'tokens');
    } else {
      this.#finish(check);
    }
  }

  #finish(check: Check): void {
    const { input, dispatcher } = check;
    const { waiting } = this.#groups.get(input.group)!;
    this.#groups.delete(input.group);

    // The state may have changed during the reads.
    if (this.leader.liveGroup(input.group)) {
      for (const claim of this.#adoptable(input, dispatcher)) {
        this.#adopt(claim, check);
      }
    }
    this.#settle(input);

    // Delivery stays stopped if one of the waiting requests begins another check.
    for (const next of waiting) {
      this.adoptAndSettle(next);
    }
    if (this.#groups.has(input.group)) {
      return;
    }

    dispatcher.isCheckingTokens = false;
    if (this.leader.dispatchers.get(input.group) !== dispatcher) {
      return;
    }
    runDispatcher(this.leader, dispatcher);
    this.leader.dropIfIdle(dispatcher);
  }

  /** Adopts the lease of a token that was issued for the message which is now at its offset. */
  #adopt(claim: LeaseClaim, check: Check): void {
    const { dispatcher, input } = check;
    const { definition, returned } = dispatcher.group;
    const { offset, leaderEpoch } = claim;
    const isReturned = returned.has(offset);
    const from = isReturned ? offset : check.from.get(offset);
    const stored = check.stored.get(offset);
    if (from === undefined || stored?.size !== claim.size || dispatcher.leases.has(offset)) {
      return;
    }

    // A token of an older release has no stamp. It is refused if the message is newer than the
    // token.
    const isNewer = stored.hasTermNonce || this.leader.log.epochs.at(offset) > leaderEpoch;
    const isForThisMessage = isNonceOf(claim.nonce, definition, stored.publishedAt) ?? !isNewer;
    if (!isForThisMessage) {
      return;
    }

    const holder = {
      consumer: input.by,
      user: input.by,
      outlivesNode: true,
      ignoresMaxAttempts: input.ignoresMaxAttempts,
    };
    const deadline = this.leader.now + definition.leaseMs;
    adoptLease(this.leader, dispatcher, { ...claim, ...holder, from, isReturned, deadline });
  }

  /**
   * The request's tokens that are from earlier leaders, and whose messages are free and still wait
   * for that attempt.
   */
  #adoptable({ items }: InputOf<'settle'>, dispatcher: GroupDispatcher): LeaseClaim[] {
    return items.flatMap(({ claim }) => (claim && this.#mayAdopt(claim, dispatcher) ? claim : []));
  }

  #mayAdopt(claim: LeaseClaim, dispatcher: GroupDispatcher): boolean {
    const { leaderEpoch, locks } = this.leader;
    const { group } = dispatcher;
    const { offset } = claim;
    if (claim.group !== group.id || dispatcher.isTaken(offset)) {
      return false;
    }
    if (isStale(claim, dispatcher, locks)) {
      return false;
    }
    if (claim.leaderEpoch >= leaderEpoch || isRecoveryBetween(claim.leaderEpoch, leaderEpoch)) {
      return false;
    }

    const isReady = group.returned.has(offset) || group.isWaitingInOrder(offset);
    return isReady && group.attemptsOfLive(offset) === claim.attempt - 1;
  }
}

/**
 * Looks up the check's offsets in a run of the index. An offset that the run passes over is no
 * message of the group.
 */
function locate(check: Check, { from, offsets }: OffsetRun): void {
  const wanted = new Set(check.unlocated);
  let previousEnd = from;
  for (const offset of offsets) {
    if (wanted.has(offset)) {
      check.from.set(offset, previousEnd);
    }
    previousEnd = offset + 1;
  }

  check.unlocated = check.unlocated.filter((offset) => offset >= previousEnd);
}

/**
 * Records the messages among the rows. A read may end early, and skips the entries that were
 * deleted.
 */
function remember(check: Check, rows: readonly ReadRow[]): void {
  for (const { offset, bytes } of rows) {
    const { message, timestamp } = Entry.decode(bytes);
    if (!message) {
      continue;
    }
    check.stored.set(offset, {
      size: messageSize(message),
      publishedAt: timestamp,
      hasTermNonce: Boolean(message.mark),
    });
  }

  const readUntil = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
  check.unread = check.unread.filter((offset) => offset > readUntil);
}

/**
 * Whether a purge, seek, deletion or redrive has invalidated a lease token from an earlier leader.
 */
function isStale(
  { offset }: LeaseClaim,
  { group, purgedBelow }: GroupDispatcher,
  locks: GroupLocks,
): boolean {
  // A token does not show whether it predates a seek or redrive. It is refused then, because an
  // extra delivery is better than a missing one.
  if (offset < Math.max(purgedBelow, group.movedAt) || locks.isDeleting(group.id, offset)) {
    return true;
  }
  return offset < group.redrivenAt && group.returned.has(offset);
}
