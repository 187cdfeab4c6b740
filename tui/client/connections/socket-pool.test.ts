import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { SocketPool } from './socket-pool.ts';

const never = () => new Promise(() => {});

/** A pool whose upgrades wait until the test grants or fails them. */
function openPool(repeatMs?: number) {
  const grants: (() => void)[] = [];
  const failures: (() => void)[] = [];
  const rest = { openRequests: 0, renew() {}, watch: { findsStuck: never, findsDead: never } };
  const socket = { isUsable: true, isFull: false, echoed: true, closed: never(), call: () => true };
  const upgrade = () =>
    new Promise<never>((resolve, reject) => {
      grants.push(() => resolve(socket as never));
      failures.push(reject);
    });
  return { grants, failures, socket, pool: new SocketPool(rest as never, upgrade, repeatMs) };
}

test('after a timeout on REST, all calls wait for one upgrade', async () => {
  const { pool, grants } = openPool();
  assert.is(pool.openSocket('t'), undefined);

  pool.renew(0);
  const waits = [pool.openSocket('t'), pool.openSocket('t')];
  assert.is(grants.length, 1);
  grants[0]!();
  assert.equal(await Promise.all(waits), [true, true]);
});

test('a silent upgrade is repeated, and its late socket is still used', async () => {
  const { pool, grants } = openPool(1);
  pool.renew(0);
  await waitUntil('the upgrade is repeated', () => {
    void pool.openSocket('t');
    return grants.length > 1;
  });
  assert.not(pool.callOnSocket({} as never));

  grants[0]!();
  await waitUntil('the socket takes calls', () => pool.callOnSocket({} as never));
});

for (const [title, isUsable, outcomes] of [
  ['a further upgrade that fails is tried once more before calls use REST', true, [true, false]],
  ['an upgrade that fails after all sockets were lost is not repeated', false, [false]],
] as const) {
  test(title, async () => {
    const { pool, grants, failures, socket } = openPool();
    pool.renew(0);
    const first = pool.openSocket('t');
    grants[0]!();
    await first;
    Object.assign(socket, { isFull: true, isUsable });
    await waitUntil('a further upgrade begins', () => {
      void pool.openSocket('t');
      return grants.length > 1;
    });

    for (const staysOnSockets of outcomes) {
      const wait = pool.openSocket('t');
      failures.at(-1)!();
      assert.is(await wait, staysOnSockets);
    }
  });
}

test.run();
