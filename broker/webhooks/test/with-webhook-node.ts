import type { GroupOptions } from '../../../proto/options.ts';
import { type Chasqui, type ChasquiError, connect } from '../../../tui/client/client.ts';
import type { NodeSettings } from '../../main.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { type TestNode, withNode } from '../../test/rig/with-node.ts';
import { secret, type Target, withTarget } from './with-target.ts';

export const hour = 3_600_000;
export const allowing = { webhookAllow: ['127.0.0.1'] };
export const clientOf = (address: string, token: string) => connect({ nodes: [address], token });
export const hookTo = ({ url }: Target) => ({ webhook: url, webhookSecret: secret });
export const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'accepted',
    ({ code }: ChasquiError) => code,
  );

interface Scene {
  readonly node: TestNode;
  readonly client: Chasqui;
  readonly target: Target;
}

export function withWebhookNode(
  body: (scene: Scene) => Promise<void>,
  settings: Partial<NodeSettings> = allowing,
) {
  return withTarget((target) =>
    withNode(settings, async (node) => {
      await using client = await clientOf(node.address, node.token);
      await body({ node, client, target });
    }),
  );
}

/** Creates the queue `q` with a webhook, and sends it the numbers from 0 to `count - 1`. */
export async function fillQueue(
  { client, target }: Omit<Scene, 'node'>,
  count: number,
  options: Partial<GroupOptions> = {},
) {
  await client.queues.create({ name: 'q', ...hookTo(target), leaseMs: hour, ...options });
  await Promise.all(
    Array.from({ length: count }, (_, payload) => client.queue('q').send({ payload })),
  );
}

export const countsReach = (client: Chasqui, state: 'acked' | 'dead', count: number) =>
  waitUntil(`${count} messages are ${state}`, async () => {
    const { counts } = await client.queues.info('q');
    return counts[state] >= count && counts;
  });

export const causeAppears = (client: Chasqui, cause: string) =>
  waitUntil(`the verdict is ${cause}`, async () =>
    (await client.queues.why('q')).find((one) => one.cause === cause),
  );
