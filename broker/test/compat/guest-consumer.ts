// Two ordinary users during an upgrade: Bob consumes Ana's queue, without a grant.
import * as assert from 'uvu/assert';
import { restrictedGroupsLevel } from '../../../proto/log/feature-level.ts';
import type * as sdk from '../../../tui/client/client.ts';
import { connect } from '../../../tui/client/client.ts';
import { rejection } from '../../../tui/client/test/rejection.ts';
import { registerUser } from '../rig/test-users.ts';
import { longPatienceMs, waitUntil } from '../rig/wait-until.ts';
import type { ThreeNodes } from './operator.ts';
import { importReleased } from './releases.ts';

const name = 'from-ana';

/**
 * Runs `upgrade` while Bob's worker, with the SDK of the previous release, consumes a queue that Ana
 * created before. Fails if the worker stops or misses a message.
 */
export async function whileGuestConsumes(nodes: ThreeNodes, upgrade: () => Promise<void>) {
  const released = await importReleased<typeof sdk>('tui/client/client.js');
  const options = { nodes: nodes.map(({ url }) => url), timeoutMs: longPatienceMs };
  const tokenOf = async (user: string) => {
    await using login = await connect({
      ...options,
      token: await registerUser(nodes[0].url, user),
    });
    const rights = ['publish', 'consume', 'admin'] as const;
    return (await login.tokens.create({ name: 'program', rights: [...rights] })).token;
  };
  await using ana = await connect({ ...options, token: await tokenOf('ana') });
  await using bob = await released.connect({ ...options, token: await tokenOf('bob') });
  await ana.queues.create({ name }, { ifNotExists: true });

  const received = new Set<unknown>();
  const working = bob.queue(name).work((message) => void received.add(message.json()));
  let isOver = false;
  const exchange = async () => {
    for (let payload = 0; !isOver; payload++) {
      await ana.queue(name).send({ payload });
      await waitUntil('Bob has the message', () => received.has(payload), {
        deadlineMs: longPatienceMs,
      });
    }
  };
  const upgraded = upgrade().finally(() => (isOver = true));
  const outcomes = await Promise.allSettled([upgraded, Promise.race([exchange(), working])]);
  for (const outcome of outcomes) {
    if (outcome.status === 'rejected') {
      throw outcome.reason;
    }
  }
  assert.ok(received.size > 10, 'Bob was busy');

  if ((await ana.cluster()).featureLevel! >= restrictedGroupsLevel) {
    assert.is((await ana.queues.info(name)).options.shared, true);
    await bob.queues.create({ name }, { ifNotExists: true });
    await ana.queues.create({ name: 'newer' }, { ifNotExists: true });
    assert.is((await rejection(bob.queue('newer').receiveBatch())).code, 'forbidden');
  }
}
