import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Call } from '../test/rig/http/call-app.ts';
import { type BrokerEdge, withBrokerEdge } from '../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../test/rig/wait-until.ts';

/** Alice owns the private queue `bills`. */
const withBills = (
  body: (
    users: Record<'alice' | 'bob' | 'eve' | 'admin', Call>,
    clock: BrokerEdge['clock'],
  ) => Promise<void>,
) =>
  withBrokerEdge(async ({ as, clock }) => {
    const alice = await as('alice');
    const bob = await as('bob');
    const eve = await as('eve');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'bills', private: true } });
    await body({ alice, bob, eve, admin }, clock);
  });

test("a handover moves queues, topics and subscriptions with their messages, and ends the old owner's leases", () =>
  withBills(async ({ alice, bob, admin }, clock) => {
    await alice('POST', '/v1/topics', { json: { name: 'wages', private: true } });
    await alice('PUT', '/v1/subscriptions/payroll', { json: { filter: 'wages/#' } });
    await alice('POST', '/v1/queues/bills/messages', { json: { messages: [{ payload: 1 }] } });
    await alice('POST', '/v1/queues/bills/receive', { json: { leaseMs: 3_600_000 } });
    const handOver = async (json: object) =>
      (await admin('POST', '/v1/users/alice/handover', { json })).body;
    assert.equal(await handOver({ to: 'BOB', pattern: 'b*' }), {
      queues: 1,
      topics: 0,
      subscriptions: 0,
    });
    assert.equal(await handOver({ to: 'bob' }), { queues: 0, topics: 1, subscriptions: 1 });
    for (const path of ['/v1/queues/bills', '/v1/topics/wages', '/v1/subscriptions/payroll']) {
      assert.equal(
        [(await bob('GET', path)).body.owner, (await alice('GET', path)).status],
        ['bob', 403],
      );
    }
    await waitUntil(
      "the partition lists the queue as Bob's, and the message is ready",
      async () => {
        clock.tick(50);
        return (
          (await bob('GET', '/v1/queues?sort=depth&owner=me')).body.queues[0]?.counts.ready === 1
        );
      },
    );
    assert.is(
      (await bob('POST', '/v1/queues/bills/receive', { json: {} })).body.messages[0].attempt,
      1,
    );
  }));

test('nothing is handed over to an unknown or disabled user', () =>
  withBills(async ({ alice, admin }) => {
    await admin('PATCH', '/v1/users/eve', { json: { disabled: true } });
    const handOver = async (to: string) =>
      (await admin('POST', '/v1/users/alice/handover', { json: { to } })).body;
    assert.match((await handOver('eve')).detail, 'eve is disabled');
    assert.match((await handOver('nobody')).detail, 'no user named nobody');
    assert.is((await alice('GET', '/v1/queues/bills')).body.owner, 'alice');
  }));

test("another user's topic of the same name neither ends a queue's grants nor hides them from its owner", () =>
  withBills(async ({ alice, bob, eve }) => {
    await alice('PUT', '/v1/grants/bob/bills', { json: { rights: ['consume'] } });
    await eve('POST', '/v1/topics', { json: { name: 'bills' } });
    assert.is((await eve('DELETE', '/v1/topics/bills')).status, 204);
    assert.is((await bob('GET', '/v1/grants?username=Bob')).body.grants.length, 1);
    await eve('POST', '/v1/topics', { json: { name: 'bills' } });
    assert.equal((await eve('GET', '/v1/grants?name=bills')).body.grants, []);
    await eve('DELETE', '/v1/grants/bob/bills');
    assert.is((await alice('GET', '/v1/grants?name=bills')).body.grants.length, 1);
    assert.is((await alice('DELETE', '/v1/grants/bob/bills')).status, 204);
  }));

test('the owner filter of a list ignores case', () =>
  withBills(async ({ alice }) => {
    await alice('POST', '/v1/topics', { json: { name: 'wages' } });
    await alice('PUT', '/v1/subscriptions/payroll', { json: { filter: 'wages/#' } });
    for (const [list, more = ''] of [
      ['queues'],
      ['queues', '&sort=depth'],
      ['topics'],
      ['subscriptions'],
    ] as const) {
      const count = async (owner: string) =>
        (await alice('GET', `/v1/${list}?owner=${owner}${more}`)).body[list].length;
      assert.equal([await count('ALICE'), await count('BOB'), await count('nobody')], [1, 0, 0]);
    }
  }));

test.run();
