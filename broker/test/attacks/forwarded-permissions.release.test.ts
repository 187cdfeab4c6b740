import * as assert from 'uvu/assert';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { noneAccepted } from './none-accepted.ts';
import { type Ask, makeCallers, makeThings, permissionCases } from './permission-matrix.ts';

const test = testUnless(missingPackage(...zookeeperPackages));
const password = 'correct horse battery staple';

/** Calls a node with this token; `null`: without any. */
function asking(address: string, token: string | null): Ask {
  const authorization = token === null ? {} : { authorization: `Bearer ${token}` };
  return async (method, path, { json } = {}) => {
    const sent = json === undefined ? {} : { body: JSON.stringify(json) };
    const type = json === undefined ? {} : { 'content-type': 'application/json' };
    const response = await fetch(`${address}${path}`, {
      method,
      headers: { ...authorization, ...type },
      ...sent,
    });
    const text = await response.text();
    return { status: response.status, body: text.startsWith('{') ? JSON.parse(text) : undefined };
  };
}

test('every node refuses a caller without the permission, whichever node leads the partition', () =>
  withCluster(async ({ nodes }) => {
    const members = [...nodes.values()];
    const [first] = members as [(typeof members)[0]];
    const tokens = new Map<Ask, string | null>();
    const withToken = (token: string | null): Ask => {
      const ask = asking(first.address, token);
      tokens.set(ask, token);
      return ask;
    };
    const admin = await adminToken(first.address, first.data);
    const callers = await makeCallers(async (username) => {
      if (username === 'admin') {
        return withToken(admin);
      }
      const json = { username, password };
      await withToken(null)('POST', '/v1/users', { json });
      return withToken((await withToken(null)('POST', '/v1/sessions', { json })).body.accessToken);
    }, withToken);
    const owner = callers.find(({ is }) => is === 'owner')!;
    const things = [
      await makeThings(owner.ask, 'open', false),
      await makeThings(owner.ask, 'private', true),
    ];
    const document = (await (await fetch(`${first.address}/openapi.json`)).json()) as object;
    await noneAccepted(
      'calls of people without permission for them, at each of three nodes',
      permissionCases(document).flatMap((one) =>
        callers
          .filter((caller) => !one.isPermitted(caller))
          .flatMap((caller) =>
            members.map(({ address }, index) => ({
              name: `${one.name} by ${caller.name} at node ${index + 1}`,
              isAccepted: async () => {
                const there = { ...caller, ask: asking(address, tokens.get(caller.ask)!) };
                return !(await one.ask(there, things[Number(one.isPrivate)]!)).refused;
              },
            })),
          ),
      ),
    );
    for (const { address } of members) {
      const { status } = await asking(address, tokens.get(owner.ask)!)(
        'GET',
        `/v1/queues/${things[1]!.queue}`,
      );
      assert.is(status, 200, 'its owner is not');
    }
  }));

test('a token that is deleted at one node gets nothing more at the others, and its leases end', () =>
  withCluster(async ({ nodes, token }) => {
    const [first, second, third] = [...nodes.values()].map(({ address }) => address) as [
      string,
      string,
      string,
    ];
    await permissionsEndEverywhere([second, third], asking(first, token), token);
  }));

/** Revokes a permission at the first node while calls are open at the other nodes. */
async function permissionsEndEverywhere(
  [second, third]: readonly [string, string],
  owner: Ask,
  ownerToken: string,
): Promise<void> {
  const wish = { name: 'worker', pattern: 'thing*', rights: ['consume'] };
  const { id, token } = (await owner('POST', '/v1/tokens', { json: wish })).body;
  await owner('POST', '/v1/queues', { json: { name: 'thing-work', private: true } });
  await owner('POST', '/v1/queues/thing-work/messages', { json: { messages: [{ payload: 1 }] } });
  const take = { json: { leaseMs: 43_200_000, waitMs: 10_000 } };
  const worker = asking(second, token);
  const elsewhere = asking(third, ownerToken);
  assert.is((await worker('POST', '/v1/queues/thing-work/receive', take)).body.messages.length, 1);
  const waits = asking(third, token)('POST', '/v1/queues/thing-work/receive', {
    json: { waitMs: 60_000 },
  });
  const queue = async () => (await elsewhere('GET', '/v1/queues/thing-work')).body;
  await waitUntil('the token waits', async () => (await queue()).counts.leased === 1);
  await owner('DELETE', `/v1/tokens/${id}`);
  assert.equal((await waits).body.messages ?? [], [], 'nothing comes to who waits');
  await waitUntil('the lease has ended', async () => (await queue()).counts.ready === 1);
  const [message] = (await elsewhere('POST', '/v1/queues/thing-work/receive', take)).body.messages;
  assert.is(message.attempt, 1);
}

test.run();
