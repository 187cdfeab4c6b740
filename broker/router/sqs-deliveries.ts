// Two rules of SQS that a lease does not give: the newest handle deletes until the next delivery, and a message
// without a working RedrivePolicy stays receivable.
import { sqsRulesFeatureLevel } from '../../proto/feature-level.ts';
import { limits } from '../../proto/limits.ts';
import { Entry } from '../../proto/log-messages.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { GroupRecord } from '../core/catalog/catalog-record.ts';
import { sqsIgnoresMaxAttempts } from '../core/catalog/dead-to-rights.ts';
import type { Actor } from '../core/catalog/may.ts';
import { isNonceOf } from '../core/dispatch/lease-nonce.ts';
import { type LeaseClaim, parseLease } from '../core/dispatch/lease-token.ts';
import type { SipKey } from '../core/dispatch/sip-hash.ts';
import type { BrowsedRow } from '../runtime/queries/partition-query.ts';
import type { Directory } from './directory.ts';
import { expectReply, type PartitionPort } from './partition-ports.ts';
import { leaseKeyOf } from './routed-groups.ts';

/**
 * The state of a lease's message after a late ack. `gone`: it is acked or has ended otherwise. `stored`: it is still
 * there. `moved`: it may be in the queue of `deadTo`. `unknown`: this cluster did not issue the lease for this group.
 */
export type LateAck = 'gone' | 'stored' | 'moved' | 'unknown';

const browsing = { type: 'browse', state: 'dead', until: { rows: 200, looks: 200, bytes: 256 * 1024 } } as const;
/** The pause after a page of dead letters that had none to return. */
const searchPauseMs = 1_000;

export class SqsDeliveries {
  readonly #directory: Directory;
  readonly #leaseKey: SipKey;
  /** For each queue: the offset and the monotonic time at which the search for letters to return continues. */
  readonly #searches = new WeakMap<GroupRecord, { readonly from: number; readonly resumeAt: number }>();

  constructor(directory: Directory) {
    this.#directory = directory;
    this.#leaseKey = leaseKeyOf(directory.runtime.cluster.leaseSecret);
  }

  /** Acks the message of a lease that has ended, unless it was delivered again or copied to another queue. */
  ackEnded(actor: Actor, kind: GroupRecord['kind'], name: string, lease: string): Promise<LateAck> {
    return this.#directory.use(actor, 'settle', kind, name, async (target) => {
      const token = parseLease(this.#leaseKey, lease);
      const port = token && target.port(token.partition);
      if (!port || token.claim.group !== target.record.id) return 'unknown';
      const { group, offset, attempt: ackedAttempt } = token.claim;
      const found = await findMessage(port, target.record, token.claim);
      if (found === 'unstamped') return 'stored';
      if (found !== 'stored' || !this.#hasRules) return found;
      const location = await port.query({ type: 'locate', group, offset });
      const reply = await port.request({
        type: 'deleteMessage',
        group,
        offset,
        ...location,
        ackedAttempt,
        by: actor.user,
      });
      if (reply.type === 'refused' && reply.refused === 'stale_lease') return 'stored';
      // The message may have ended in between, also by a move.
      if (reply.type === 'refused' && reply.refused === 'message_not_found')
        return howEnded(port, target.record, offset);
      expectReply('done', reply);
      return 'gone';
    });
  }

  /** Makes a page of a queue's dead letters ready again, if a limit of attempts ended them that is gone by now. */
  async returnLetters(actor: Actor, name: string): Promise<void> {
    const { catalog, runtime, ports } = this.#directory;
    const queue = catalog.queues.get(name);
    if (queue === undefined || !this.#hasRules) return;
    const { from, resumeAt } = this.#searches.get(queue) ?? { from: 0, resumeAt: 0 };
    if (runtime.steadyNow < resumeAt) return;
    const { deadTo, maxAttempts } = queue.options;
    if (deadTo ? !sqsIgnoresMaxAttempts(catalog, queue, runtime.now) : maxAttempts < limits.maxAttemptsMax) return;
    await this.#directory.use(actor, 'receive', 'queue', name, async ({ record: { id: group } }) => {
      const port = ports.ofQueue(queue);
      this.#searches.set(queue, { from, resumeAt: runtime.steadyNow + searchPauseMs });
      const page = await port.query({ ...browsing, group, from });
      const offsets = page.rows.filter(hasAttemptsLeft).map(({ offset }) => offset);
      const redrive = { type: 'redrive', group, offsets, keepsAttempts: true, by: actor.user } as const;
      // A full queue refuses them. A later receive tries again.
      const hasReturned = offsets.length > 0 && (await port.request(redrive)).type === 'done';
      this.#searches.set(queue, {
        from: page.next ?? 0,
        resumeAt: hasReturned ? 0 : runtime.steadyNow + searchPauseMs,
      });
    });
  }

  get #hasRules(): boolean {
    return this.#directory.catalog.featureLevel >= sqsRulesFeatureLevel;
  }
}

function hasAttemptsLeft({ reason, attempts, bytes }: BrowsedRow): boolean {
  const limit = Entry.decode(bytes).message?.retry?.maxAttempts || limits.maxAttemptsMax;
  return reason === 'attempts_exhausted' && attempts < limit;
}

/** Reads the message at an offset with its state in a group. Returns the error's code if there is none. */
async function statusOf(port: PartitionPort, { kind, name }: GroupRecord, offset: number, history: boolean) {
  try {
    const { bytes, groups } = await port.query({ type: 'status', offset, history });
    return { bytes, ...groups.find((group) => group.kind === kind && group.name === name) };
  } catch (error) {
    const code = error instanceof BrokerError && error.code;
    if (code === 'message_gone' || code === 'message_not_found') return code;
    throw error;
  }
}

/** Finds the message of a lease. `unstamped`: the lease is from an older release, and may be for another message. */
async function findMessage(port: PartitionPort, record: GroupRecord, { offset, nonce }: LeaseClaim) {
  const status = await statusOf(port, record, offset, false);
  if (status === 'message_not_found') return 'gone';
  if (status === 'message_gone') return record.options.deadTo ? 'moved' : 'gone';
  const isSame = isNonceOf(nonce, record, Entry.decode(status.bytes).timestamp);
  if (isSame === false) return 'gone';
  if (['ready', 'leased', 'scheduled', 'dead'].includes(status.state ?? '')) return isSame ? 'stored' : 'unstamped';
  return status.reason === 'deleted' ? howEnded(port, record, offset) : 'gone';
}

/** Tells a move from other ends. The log has a move as a deletion by no user. */
async function howEnded(port: PartitionPort, record: GroupRecord, offset: number): Promise<LateAck> {
  const status = await statusOf(port, record, offset, true);
  if (typeof status === 'string') return 'moved';
  const last = status.events?.at(-1);
  return status.reason === 'deleted' && !(last?.type === 'dropped' && last.by) ? 'moved' : 'gone';
}
