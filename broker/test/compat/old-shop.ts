// The frozen clusters, databases and backups all contain the same small shop. Its half
// `checkpointed` was written before a clean stop, and its half `logged` after the next start.
//
// In each half, ana has four private queues, from which bo may consume. Each queue has one acked
// message, one dead letter and 22 ready messages. She also has a topic with a subscription, and a
// paused schedule.
import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { userToken } from '../rig/test-users.ts';
import { patienceMs } from '../rig/wait-until.ts';
import { take } from './old-data.ts';

const numbers = Array.from({ length: 20 }, (_, index) => index);

async function expectWholeQueue(ana: Chasqui, bo: Chasqui, half: string, index: number) {
  const name = `${half}-${index}`;
  const { owner, options, counts } = await ana.queue(name).info();
  assert.equal([owner, options.private, options.description], ['ana', true, `Größe ${index}`]);
  assert.equal([counts.accepted, counts.acked, counts.dead, counts.ready], [24, 1, 1, 22]);

  const [dead] = (await ana.queue(name).browse({ state: 'dead' })).messages;
  assert.equal([dead!.payload, dead!.error], ['spoilt', 'no good']);

  const [order, bytes, ...rest] = await take(bo.queue(name), 22);
  assert.equal([order!.json(), order!.key, order!.headers], [{ name }, 'k', { kind: 'order' }]);
  assert.equal([...bytes!.bytes()], [0, 255, 39, 92]);
  assert.equal(
    rest.map((message) => message.json()),
    numbers,
  );
}

/** Checks all of the shop at a node, and consumes its messages. Each queue then takes a new one. */
export async function expectWholeShop(nodes: string): Promise<void> {
  const logIn = async (username: string) =>
    connect({ nodes, token: await userToken(nodes, username), timeoutMs: patienceMs });
  await using ana = await logIn('ana');
  await using bo = await logIn('bo');

  for (const half of ['checkpointed', 'logged']) {
    for (let index = 0; index < 4; index++) {
      await expectWholeQueue(ana, bo, half, index);

      await ana.queue(`${half}-${index}`).send({ payload: 'new' });
      assert.is((await take(bo.queue(`${half}-${index}`), 1))[0]!.json(), 'new');
    }

    assert.is((await ana.subscription(half).info()).counts.ready, 2);
    const published = await take(ana.subscription(half), 2);
    assert.is(published.map((message) => message.json()).join(), 'eu/1,eu/3');

    const { cron, timezone, paused } = await ana.schedules.get(half);
    assert.equal([cron, timezone, paused], ['0 3 * * *', 'America/Lima', true]);
  }
}
