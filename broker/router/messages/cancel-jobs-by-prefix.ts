// Counts and cancels the jobs of a queue whose dedup ids share a prefix.

import {
  CancelPrefixRequest,
  type CancelPrefixResult,
  type PrefixCount,
} from '../../../proto/http/unique-jobs.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { authorized } from '../../core/catalog/access/require-access.ts';
import type { QueueRecord } from '../../core/catalog/catalog-record.ts';
import { notUnique } from '../../core/partition/operations/cancel-jobs.ts';
import type { PrefixedJob, PrefixedJobs } from '../../runtime/queries/prefixed-jobs-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkFields } from '../input-checks.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { ownJobsFrom } from './message-ownership.ts';
import { mayReadEnd } from './read-results.ts';

const examplesMax = 3;

/** A queue, and the part of its jobs that a user may cancel. */
interface PrefixTarget {
  readonly record: QueueRecord;
  readonly port: PartitionPort;
  readonly scope: { group: number; by: string; ownFrom: number | undefined };
}

export class JobsByPrefix {
  readonly #catalog: CatalogService;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  /** Counts the jobs that `cancel` would drop. Its examples are those that the actor may find. */
  count(actor: Actor, queue: string, prefix: string, signal?: AbortSignal): Promise<PrefixCount> {
    return this.#use(actor, queue, { prefix }, async (prefixTarget) => {
      // A job of another user is listed only for an actor who may read the whole queue.
      const mayFind = ({ tokenHash }: PrefixedJob) =>
        mayReadEnd(this.#catalog, actor, {
          queue: prefixTarget.record.id,
          sender: actor.user,
          tokenHash,
        });

      const found: PrefixCount = { count: 0, leased: 0, examples: [], below: 0 };
      for await (const { jobs, below } of pagesOf(prefixTarget, { prefix }, signal)) {
        const examples = jobs.filter(mayFind).slice(0, examplesMax - found.examples.length);
        found.examples.push(...examples.map(({ dedupId }) => dedupId));
        found.count += jobs.length;
        found.leased += jobs.filter(({ isLeased }) => isLeased).length;
        found.below = below;
      }
      return found;
    });
  }

  /** Drops the jobs page by page, oldest first. Jobs that are sent meanwhile stay. */
  cancel(
    actor: Actor,
    queue: string,
    request: CancelPrefixRequest,
    signal?: AbortSignal,
  ): Promise<CancelPrefixResult> {
    return this.#use(actor, queue, request, async (prefixTarget) => {
      // An empty request waits for a commit. The pages then include every earlier send.
      await drop(prefixTarget, [], 0);

      const result = { cancelled: 0, leased: 0 };
      try {
        for await (const page of pagesOf(prefixTarget, request, signal)) {
          await dropPage(prefixTarget, page, result);
        }
        return result;
      } catch (error) {
        throw result.cancelled > 0 ? interrupted(error, result) : error;
      } finally {
        if (result.cancelled > 0) {
          this.#catalog.recordLoss('matches_deleted', actor, prefixTarget.record);
        }
      }
    });
  }

  /**
   * Checks the permissions of deleting by a search. In a queue with `sendersCancel`, any other
   * sender reaches its own jobs. Throws `forbidden`.
   */
  #roleOf(actor: Actor, queue: QueueRecord): 'manager' | 'sender' {
    const { state } = this.#catalog;
    const mayDelete = may(actor, 'deleteMessage', queue) && may(actor, 'browse', queue);
    if (!mayDelete && queue.options.sendersCancel) {
      authorized(state, actor, 'send', queue);
      return 'sender';
    }

    authorized(state, actor, 'deleteMessage', queue);
    authorized(state, actor, 'browse', queue);
    return 'manager';
  }

  #use<T>(
    actor: Actor,
    name: string,
    request: CancelPrefixRequest,
    work: (prefixTarget: PrefixTarget) => Promise<T>,
  ): Promise<T> {
    const catalog = this.#catalog;
    return catalog.use(actor, 'see', 'queue', name, async ({ record }) => {
      const { state, ports } = catalog;
      const isSender = await catalog.retryIfOutdated(
        () => this.#roleOf(actor, catalog.state.queueById(record.id) ?? record) === 'sender',
      );

      checkFields(CancelPrefixRequest, request);
      if (record.options.dedupUntil !== 'end') {
        throw new BrokerError('invalid_options', { detail: notUnique });
      }

      const port = ports.ofQueue(record);
      const user = state.user(actor.user);
      const ownFrom = isSender ? await ownJobsFrom(user, port, record.id) : undefined;
      return work({ record, port, scope: { group: record.id, by: actor.user, ownFrom } });
    });
  }
}

async function* pagesOf(
  { port, scope }: PrefixTarget,
  { prefix, below }: CancelPrefixRequest,
  signal: AbortSignal | undefined,
): AsyncGenerator<PrefixedJobs> {
  const query = { type: 'prefixedJobs', ...scope, prefix } as const;
  let page = await port.query({ ...query, from: 0, below }, signal);
  yield page;

  while (page.next < page.below) {
    page = await port.query({ ...query, from: page.next, below: page.below }, signal);
    yield page;
  }
}

/** Drops the jobs of a page, and adds them to `result`. */
async function dropPage(
  prefixTarget: PrefixTarget,
  page: PrefixedJobs,
  result: CancelPrefixResult,
) {
  const dedupIds = page.jobs.map(({ dedupId }) => dedupId);
  let isDone = dedupIds.length === 0;
  while (!isDone) {
    const { jobs, more } = await drop(prefixTarget, dedupIds, page.below);
    result.cancelled += jobs.length;
    result.leased += jobs.filter(({ wasLeased }) => wasLeased).length;
    isDone = !more;
  }
}

async function drop({ port, scope }: PrefixTarget, dedupIds: readonly string[], below: number) {
  const reply = await port.request({ type: 'cancelMany', ...scope, dedupIds, below });
  return expectReply('cancelled', reply);
}

/** The error of a call that has cancelled some jobs. A refusal would claim that nothing changed. */
function interrupted(error: unknown, { cancelled }: CancelPrefixResult): unknown {
  if (!(error instanceof BrokerError)) {
    return error;
  }
  const detail = `The call stopped with ${error.code} after it had cancelled ${cancelled} of the jobs. Repeat it for the rest.`;
  return new BrokerError('outcome_unknown', { detail });
}
