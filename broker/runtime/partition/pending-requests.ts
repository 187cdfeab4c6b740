import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { undecidedMs } from '../../core/cluster/replica/replica-settings.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type {
  EffectOf,
  ReplyValue,
  SettleOutcome,
} from '../../core/partition/input-and-effect-types.ts';

interface PendingRequest {
  readonly resolve: (value: ReplyValue) => void;
  /** When the request arrived, in monotonic ms. */
  readonly at: number;
  /** The end of the partition's log when the request arrived. */
  readonly logEnd: number;
  /** Whether the request may take long even while commits succeed, as a long poll does. */
  readonly mayWait: boolean;
}

type Undecided = EffectOf<'undecided'>;
type CommittedLog = Pick<PartitionLog, 'epochs' | 'highWatermark'>;

/**
 * The pending requests of one partition. A request is undecided if its leader stepped down after
 * appending its entries. The node then learns as a follower whether they were committed
 * (docs/internals/replication.md, rule 16).
 */
export class PendingRequests {
  readonly #requests = new HighChurnMap<number, PendingRequest>();
  readonly #undecided = new Set<Undecided & { readonly until: number }>();
  #nextId = 1;

  /** Whether a client request is pending, not counting long polls and others that may take long. */
  get owesResponses(): boolean {
    return [...this.#requests.values()].some(({ mayWait }) => !mayWait);
  }

  /**
   * Tracks a client request until it gets a response through `resolve`. Returns the request's id.
   */
  add(
    { type }: { readonly type?: unknown },
    now: number,
    logEnd: number,
    resolve: (value: ReplyValue) => void,
  ): number {
    const mayWait =
      type === 'receive' ||
      type === 'pollInboxes' ||
      type === 'seek' ||
      type === 'applyDefinitions';

    const id = this.#nextId++;
    this.#requests.set(id, { resolve, at: now, logEnd, mayWait });
    return id;
  }

  logEndOf(id: number): number | undefined {
    return this.#requests.get(id)?.logEnd;
  }

  /** Responds to a request, unless it has a response already. */
  respond(id: number, value: ReplyValue): void {
    this.#requests.get(id)?.resolve(value);
    this.#requests.delete(id);
  }

  refuseAll(refused: ErrorCode, except?: ReadonlySet<number>): void {
    for (const id of this.#requests.keys()) {
      if (!except?.has(id)) {
        this.respond(id, { type: 'refused', refused });
      }
    }
  }

  /**
   * Responds with `outcome_unknown` to the requests that arrived by `time`, when commits have
   * stalled. Long polls go on.
   */
  timeOut(time: number): void {
    for (const [id, { at, mayWait }] of this.#requests) {
      if (!mayWait && at <= time) {
        this.respond(id, { type: 'refused', refused: 'outcome_unknown' });
      }
    }
  }

  addUndecided(effect: Undecided, now: number): void {
    this.#undecided.add({ ...effect, until: now + undecidedMs });
  }

  /**
   * Responds to requests left open when this leader stepped down, once the log shows their outcome
   * or their time is up.
   */
  decide(log: CommittedLog, now: number): void {
    for (const request of this.#undecided) {
      const outcome = outcomeOf(request, log);
      if (outcome === undefined && now < request.until) {
        continue;
      }

      this.#undecided.delete(request);
      this.respond(request.id, outcome ?? request.unknown);
    }
  }

  giveUpUndecided(): void {
    for (const { id, unknown } of this.#undecided) {
      this.respond(id, unknown);
    }
    this.#undecided.clear();
  }
}

/**
 * The response to a request left open by a leader change, if the log shows whether it committed.
 * Offset and epoch identify an entry (docs/internals/replication.md, rule 25).
 */
function outcomeOf(
  request: Undecided,
  { epochs, highWatermark }: CommittedLog,
): ReplyValue | undefined {
  const { leaderEpoch, first, last } = request;

  // The applied state may lag behind the commit position. Wait for it, so that the caller can read
  // what it wrote.
  if (highWatermark > first && epochs.at(first) !== leaderEpoch) {
    return request.lost;
  }
  if (highWatermark <= last) {
    return undefined;
  }
  return epochs.at(last) === leaderEpoch ? request.committed : request.unknown;
}

/** Whether a reply grants or extends a lease. */
export function grantsLease(value: ReplyValue): boolean {
  if (value.type === 'received') {
    return value.grants.length > 0;
  }
  return value.type === 'settled' && value.outcomes.some(isExtended);
}

/** The reply of a deposed leader: refuses new and extended leases, and keeps the other outcomes. */
export function withoutLeases(value: ReplyValue): ReplyValue {
  const refused = 'partition_unavailable';
  if (value.type !== 'settled') {
    return { type: 'refused', refused };
  }
  return {
    type: 'settled',
    outcomes: value.outcomes.map((outcome) => (isExtended(outcome) ? { refused } : outcome)),
  };
}

function isExtended(outcome: SettleOutcome): boolean {
  return 'outcome' in outcome && outcome.outcome === 'extended';
}
