// Finds and cancels the jobs of a queue by their dedup id.

import type { CancelResult } from '../../../proto/http/unique-jobs.ts';
import { parseKeepingNumbers } from '../../../proto/shared/text/json/parse-keeping-numbers.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type AccessAction, type Actor, may } from '../../core/catalog/access/authorize.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type { CatalogService } from '../catalog-service.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import type { EndedMessage } from './job-result-types.ts';
import { ownJobsFrom } from './message-ownership.ts';
import { readEndOfJob } from './read-results.ts';

interface UnfinishedJob {
  readonly id: string;
  readonly state: 'ready' | 'scheduled' | 'leased';
  readonly attempts: number;
  readonly dueAt?: number | undefined;
  readonly postponed?: true | undefined;
  readonly progress?: unknown;
}

export type FoundJob = UnfinishedJob | EndedMessage;

/**
 * The stronger action if the actor may do it, and otherwise sending, which covers the actor's own
 * jobs.
 */
function orSend(
  { state }: CatalogService,
  actor: Actor,
  action: AccessAction,
  name: string,
): AccessAction {
  const queue = state.queues.get(name);
  return queue !== undefined && may(actor, action, queue) ? action : 'send';
}

/**
 * The newest job with a dedup id. Undefined if the history has none, or if the actor may not read
 * its result.
 */
export function findJob(
  catalog: CatalogService,
  actor: Actor,
  name: string,
  dedupId: string,
  signal?: AbortSignal,
) {
  return catalog.use(
    actor,
    orSend(catalog, actor, 'browse', name),
    'queue',
    name,
    async ({ record }) => {
      const port = catalog.ports.ofQueue(record);
      const query = { type: 'job', group: record.id, dedupId } as const;
      let found = await port.query(query, signal);
      while (found.below !== undefined) {
        found = await port.query({ ...query, ...found }, signal);
      }
      return found.offset === undefined ? undefined : describe(catalog, actor, port, found.offset);
    },
  );
}

async function describe(
  catalog: CatalogService,
  actor: Actor,
  port: PartitionPort,
  offset: number,
): Promise<FoundJob | undefined> {
  const id = formatMessageId(port.partition, offset);
  const status = await port.query({ type: 'status', offset, history: false }).catch((error) => {
    if (error instanceof BrokerError && error.code === 'message_gone') {
      return undefined;
    }
    throw error;
  });
  // The end is read after the state, so a job that ends in between is reported with its result.
  const { ends, refused } = await readEndOfJob(catalog, actor, port, offset);
  if (ends[0] !== undefined || refused.length > 0) {
    return ends[0];
  }
  const { state, attempts = 0, dueAt, postponed, progress } = status?.groups[0] ?? {};
  if (state !== 'ready' && state !== 'scheduled' && state !== 'leased') {
    throw new BrokerError('partition_unavailable', {
      detail: 'The job has just changed its state. Ask again.',
    });
  }
  return {
    id,
    state,
    attempts,
    dueAt,
    ...(postponed && { postponed }),
    progress: progress && parseKeepingNumbers(progress),
  };
}

/**
 * Drops every unfinished job with a unique id. Without the permission to delete, only the actor's
 * own ones.
 */
export function cancelJob(
  catalog: CatalogService,
  actor: Actor,
  name: string,
  dedupId: string,
): Promise<CancelResult> {
  return catalog.use(
    actor,
    orSend(catalog, actor, 'deleteMessage', name),
    'queue',
    name,
    async ({ record }) => {
      const port = catalog.ports.ofQueue(record);
      const mayCancelAnyJob = may(actor, 'deleteMessage', record);
      // Any other user may cancel only their own jobs, and not those of a deleted user who had the
      // same name.
      const ownFrom = mayCancelAnyJob
        ? undefined
        : await ownJobsFrom(catalog.state.user(actor.user), port, record.id);
      const reply = await port.request({
        type: 'cancel',
        group: record.id,
        dedupId,
        by: actor.user,
        ownFrom,
      });
      const { jobs } = expectReply('cancelled', reply);
      const cancelled = jobs.map(({ offset, wasLeased }) => ({
        id: formatMessageId(port.partition, offset),
        wasLeased,
      }));
      return { cancelled };
    },
  );
}
