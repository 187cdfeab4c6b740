// The schedule of a fault test. Its queue has no consumers, so all its messages can be read at the
// end.
import { queuePaths, schedulePaths } from '../../../../proto/http/paths.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import type { ClusterClient, RestRequest } from './cluster-client.ts';
import type { Run, ScheduleOutcome } from './history.ts';

const name = 'ticks';
const everyMs = 1_000;

async function call(
  client: ClusterClient,
  method: RestRequest['method'],
  path: string,
  body?: unknown,
) {
  return (await client.insist({ method, path, body, timeoutMs: 30_000 })).body;
}

export async function createSchedule(client: ClusterClient): Promise<void> {
  await call(client, 'POST', queuePaths.all, { name });
  await call(client, 'POST', schedulePaths.all, {
    name,
    queue: name,
    everyMs,
    message: { payload: 'tick' },
  });
}

/** Pauses the schedule, and reads the messages that it has sent. */
export async function endSchedule(client: ClusterClient): Promise<ScheduleOutcome> {
  await call(client, 'PATCH', schedulePaths.one(name), { paused: true });
  const { sent } = await waitUntil('the schedule is paused', async () => {
    const schedule = await call(client, 'GET', schedulePaths.one(name));
    return schedule.paused && !schedule.pending && schedule;
  });
  const runs: Run[] = [];
  for (let query = ''; ;) {
    const { messages, cursor } = await call(client, 'GET', queuePaths.messages(name) + query);
    for (const { id, headers, publishedAt } of messages) {
      runs.push({
        id,
        dueAt: Date.parse(headers['chasqui-due-at']),
        publishedAt: Date.parse(publishedAt),
      });
    }
    if (cursor === undefined) {
      return { everyMs, sent, runs };
    }
    query = `?cursor=${encodeURIComponent(cursor)}`;
  }
}
