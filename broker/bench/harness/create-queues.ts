import { type Chasqui, ChasquiError } from '../../../tui/client/client.ts';

type NewQueue = Parameters<Chasqui['queues']['create']>[0];

const atOnce = 64;

/** Creates queues, many at a time. */
export async function createQueues(
  client: Chasqui,
  names: readonly string[],
  options: Omit<NewQueue, 'name'> = {},
): Promise<void> {
  const left = names.values();
  const lane = async () => {
    for (const name of left) {
      await create(client, { ...options, name });
    }
  };
  await Promise.all(Array.from({ length: atOnce }, lane));
}

/** Creates one queue. Retries on `outcome_unknown`, which a busy cluster may return. */
async function create(client: Chasqui, queue: NewQueue): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await client.queues.create(queue);
      return;
    } catch (error) {
      const code = error instanceof ChasquiError ? error.code : undefined;
      if (code === 'queue_exists' && tries > 1) {
        return;
      }
      if (code !== 'outcome_unknown' || tries === 10) {
        throw error;
      }
    }
  }
}
