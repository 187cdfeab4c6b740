// Two rules of SQS that a lease does not give: a handle still deletes after its lease has ended,
// and a message without a working RedrivePolicy stays receivable.

import { limits } from '../../../proto/limits.ts';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { sqsIgnoresMaxAttempts } from '../../core/catalog/access/dead-letter-permissions.ts';
import type { GroupKind, GroupRecord } from '../../core/catalog/catalog-record.ts';
import { isNonceOf } from '../../core/dispatch/leases/lease-nonce.ts';
import { type LeaseClaim, parseLease } from '../../core/dispatch/leases/lease-token.ts';
import type { SipKey } from '../../core/packed/sip-hash.ts';
import type { BrowsedRow } from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { leaseKeyOf } from './group-message-service.ts';

/**
 * The state of a lease's message after a late ack. `gone`: it is acked or has ended otherwise.
 * `stored`: it is still there. `moved`: it may be in the queue of `deadTo`. `unknown`: this cluster
 * did not issue the lease for this group.
 */
export type LateAck = 'gone' | 'stored' | 'moved' | 'unknown';

const browsing = {
  type: 'browse',
  state: 'dead',
  until: { rows: 200, looks: 200, bytes: 256 * 1024 },
} as const;
/** The delay after a page of dead letters that had none to return. */
const searchDelayMs = 1_000;

type Search = Readonly<Record<'from' | 'resumeAt', number>>;

export class SqsDeliveryRules {
  readonly #catalog: CatalogService;
  readonly #leaseKey: SipKey;
  /**
   * For each queue or subscription, by partition: the offset and the monotonic time at which the
   * search for letters to return continues.
   */
  readonly #searches = new WeakMap<GroupRecord, Map<number, Search>>();

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
    this.#leaseKey = leaseKeyOf(catalog.runtime.cluster.leaseSecret);
  }

  /**
   * Acks the message of a lease that has ended, if the leader allows that. `revivedAt` is from its
   * delivery.
   */
  ackEnded(
    actor: Actor,
    kind: GroupKind,
    name: string,
    lease: string,
    revivedAt = 0,
  ): Promise<LateAck> {
    return this.#catalog.use(actor, 'settle', kind, name, async (target) => {
      const token = parseLease(this.#leaseKey, lease);
      const port = token && target.port(token.partition);
      if (!port || token.claim.group !== target.record.id) {
        return 'unknown';
      }
      const { group, offset, attempt: ackedAttempt } = token.claim;
      const found = await findMessage(port, target.record, token.claim);
      if (found === 'unstamped') {
        return 'stored';
      }
      if (found !== 'stored') {
        return found;
      }
      const location = await port.query({ type: 'locate', group, offset });
      const reply = await port.request({
        type: 'deleteMessage',
        group,
        offset,
        ...location,
        ackedAttempt,
        revivedAt,
        by: actor.user,
      });
      if (reply.type === 'refused' && reply.refused === 'stale_lease') {
        return 'stored';
      }
      // The message may have ended in between, also by a move.
      if (reply.type === 'refused' && reply.refused === 'message_not_found') {
        return howEnded(port, target.record, offset);
      }
      expectReply('done', reply);
      return 'gone';
    });
  }

  /**
   * Makes a page of dead letters ready again, if a limit of attempts ended them that is gone by
   * now.
   */
  async returnLetters(actor: Actor, name: string, kind: GroupKind = 'queue'): Promise<void> {
    const { state, runtime } = this.#catalog;
    const record = this.#catalog.records(kind).get(name);
    if (record === undefined) {
      return;
    }
    const { deadTo, maxAttempts } = record.options;
    // The limit on attempts ends when the dead-letter queue or its policy is removed.
    // If there is no dead-letter queue, it ends when it is lifted.
    const isLimitGone = deadTo
      ? sqsIgnoresMaxAttempts(state, record, runtime.now)
      : maxAttempts >= limits.maxAttemptsMax;
    if (!isLimitGone) {
      return;
    }
    const searches = this.#searches.getOrInsertComputed(record, () => new Map());
    await this.#catalog.use(actor, 'receive', kind, name, (target) =>
      target.askAll((port) => this.#returnPage(port, target.record.id, actor.user, searches)),
    );
  }

  async #returnPage(
    port: PartitionPort,
    group: number,
    by: string,
    searches: Map<number, Search>,
  ): Promise<boolean> {
    const { runtime } = this.#catalog;
    const { from, resumeAt } = searches.get(port.partition) ?? { from: 0, resumeAt: 0 };
    if (runtime.steadyNow < resumeAt) {
      return false;
    }
    searches.set(port.partition, { from, resumeAt: runtime.steadyNow + searchDelayMs });
    const page = await port.query({ ...browsing, group, from });
    const offsets = page.rows.filter(hasAttemptsLeft).map(({ offset }) => offset);
    const redrive = { type: 'redrive', group, offsets, keepsAttempts: true, by } as const;
    // A full queue refuses them. A later receive tries again.
    const hasReturned = offsets.length > 0 && (await port.request(redrive)).type === 'done';
    const delayMs = hasReturned ? 0 : searchDelayMs;
    searches.set(port.partition, { from: page.next ?? 0, resumeAt: runtime.steadyNow + delayMs });
    return hasReturned;
  }
}

function hasAttemptsLeft({ reason, attempts, bytes }: BrowsedRow): boolean {
  const limit = Entry.decode(bytes).message?.retry?.maxAttempts || limits.maxAttemptsMax;
  return reason === 'attempts_exhausted' && attempts < limit;
}

/**
 * Reads the message at an offset with its state in a group. Returns the error's code if there is
 * none.
 */
async function statusOf(
  port: PartitionPort,
  { kind, name }: GroupRecord,
  offset: number,
  history: boolean,
) {
  try {
    const { bytes, groups } = await port.query({ type: 'status', offset, history });
    return { bytes, ...groups.find((group) => group.kind === kind && group.name === name) };
  } catch (error) {
    const code = error instanceof BrokerError && error.code;
    if (code === 'message_gone' || code === 'message_not_found') {
      return code;
    }
    throw error;
  }
}

/**
 * Finds the message of a lease. `unstamped`: the lease is from an older release, and may be for
 * another message.
 */
async function findMessage(
  port: PartitionPort,
  record: GroupRecord,
  { offset, nonce }: LeaseClaim,
) {
  const status = await statusOf(port, record, offset, false);
  if (status === 'message_not_found') {
    return 'gone';
  }
  if (status === 'message_gone') {
    return record.options.deadTo ? 'moved' : 'gone';
  }
  const isSame = isNonceOf(nonce, record, Entry.decode(status.bytes).timestamp);
  if (isSame === false) {
    return 'gone';
  }
  if (['ready', 'leased', 'scheduled', 'dead'].includes(status.state ?? '')) {
    return isSame ? 'stored' : 'unstamped';
  }
  return status.reason === 'deleted' ? howEnded(port, record, offset) : 'gone';
}

/** Tells a move from other ends. The log has a move as a deletion by no user. */
async function howEnded(
  port: PartitionPort,
  record: GroupRecord,
  offset: number,
): Promise<LateAck> {
  const status = await statusOf(port, record, offset, true);
  if (typeof status === 'string') {
    return 'moved';
  }
  const last = status.events?.at(-1);
  return status.reason === 'deleted' && !(last?.type === 'dropped' && last.by) ? 'moved' : 'gone';
}
