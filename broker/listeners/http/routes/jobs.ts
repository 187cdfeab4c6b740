import * as schemas from '../../../../proto/http/unique-jobs.ts';
import { endJson } from '../bodies/job-result-json.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { disconnectSignalOf } from '../disconnect-signal.ts';

const route = routeDefiner('queues');

const prefixPermission =
  'a user who may delete and read the messages of the queue; with `sendersCancel`, also a sender for its own jobs';

/** The REST routes that reach a job by its dedup id. */
export const jobRoutes = [
  route('GET /v1/queues/:name/job', 'findJob', {
    summary: 'Find the newest job with a dedup id',
    description:
      'Finds an unfinished unique job at once, every dead letter, and every job whose result or id is kept. It finds other jobs as far as the history reaches. The response has no `job` if there is none, or if the caller may not read its result.',
    permission: 'the sender of the job, or a user who may read the messages of its queue',
    querystring: schemas.JobQuery,
    responses: { 200: { description: 'The job, if there is one', schema: schemas.FoundJob } },
    handle: async ({ router }, { identity, params, query: { dedupId, base64 } }, reply) => {
      const job = await router.findJob(identity, params.name, dedupId, disconnectSignalOf(reply));
      if (job === undefined) {
        return Buffer.from('{}');
      }
      return Buffer.from(
        `{"job":${'attempts' in job ? JSON.stringify(withInstants(job)) : endJson(job, base64)}}`,
      );
    },
  }),

  route('POST /v1/queues/:name/cancel', 'cancelJob', {
    summary: 'Cancel the unfinished jobs with a dedup id',
    description:
      'Drops them in one step, which frees the id. The queue must have `dedupUntil: end`.',
    permission:
      'the owner of the queue, an admin, or the sender of a waiting job; with `sendersCancel`, also of a running one',
    body: schemas.CancelRequest,
    responses: { 200: { description: 'The jobs that were dropped', schema: schemas.CancelResult } },
    errors: ['invalid_options'],
    handle: async ({ router }, { identity, params, body }, reply) => {
      const result = await router.cancelJob(identity, params.name, body.dedupId);
      reply.request.droppedIds = result.cancelled.map(({ id }) => id);
      return result;
    },
  }),

  route('GET /v1/queues/:name/count-prefix', 'countPrefix', {
    summary: 'Count the unfinished jobs whose dedup ids share a prefix',
    description: 'Shows the jobs that `cancel-prefix` would drop.',
    permission: prefixPermission,
    querystring: schemas.PrefixQuery,
    responses: { 200: { description: 'The number of jobs', schema: schemas.PrefixCount } },
    errors: ['invalid_options'],
    handle: ({ router }, { identity, params, query }, reply) =>
      router.jobsByPrefix.count(identity, params.name, query.prefix, disconnectSignalOf(reply)),
  }),

  route('POST /v1/queues/:name/cancel-prefix', 'cancelPrefix', {
    summary: 'Cancel the unfinished jobs whose dedup ids share a prefix',
    description:
      'Drops them in batches, oldest first. Jobs that are sent meanwhile stay. The queue must have `dedupUntil: end`.',
    permission: prefixPermission,
    body: schemas.CancelPrefixRequest,
    responses: {
      200: { description: 'The number of dropped jobs', schema: schemas.CancelPrefixResult },
    },
    errors: ['invalid_options'],
    handle: ({ router }, { identity, params, body }, reply) =>
      router.jobsByPrefix.cancel(identity, params.name, body, disconnectSignalOf(reply)),
  }),
];
