import * as assert from 'uvu/assert';
import { now } from '../faults/cluster/cluster-client.ts';
import { type CutName, cuts } from '../faults/cluster/cuts.ts';
import { RevokedToken, revokedWithinMs } from '../faults/programs/revoked-token.ts';
import { keepRealFailureTimers } from '../rig/cluster/failure-timers.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingNetworkNamespaces } from '../rig/network/network-namespaces.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { chooseTarget, closeCluster, expectStatus } from './cut-cluster.ts';

keepRealFailureTimers();

const test = testUnless(missingPackage(...zookeeperPackages) ?? missingNetworkNamespaces());
test.after(closeCluster);

const revocationCuts: CutName[] = [
  'from peers and ZooKeeper',
  'from ZooKeeper only',
  'one link, leaving a bridge',
];

for (const name of revocationCuts) {
  test(`no node accepts a token ten seconds after its revocation, in the cut "${name}"`, async () => {
    const target = await chooseTarget();
    using token = new RevokedToken(target.cluster.client, target.resources.queues);
    await token.start();
    const mend = cuts[name](target);
    try {
      token.revoke();
      const revokedAt = await waitUntil('the revocation is confirmed', () => token.revokedAt);
      await waitUntil(
        'the token was tried long enough',
        () => now() > revokedAt + 1.5 * revokedWithinMs,
      );
      assert.ok(token.lastAccepted.at > 0, 'the token never worked');
      assert.ok(
        token.workedMs! <= revokedWithinMs,
        `${token.lastAccepted.node} took it for ${token.workedMs} ms`,
      );
    } finally {
      await mend();
    }
  });
}

test('the status names one broken link, and a lost ZooKeeper server', async () => {
  const target = await chooseTarget();
  const mend = cuts['one link, leaving a bridge'](target);
  try {
    const ends = [target.node.name, target.peers[0]].sort().join(' and ');
    await expectStatus(target.node, `The link between ${ends} is broken.`);
  } finally {
    await mend();
  }
  await target.cluster.zookeeper.servers[0]!.kill();
  await expectStatus(target.node, '1 of 3 ZooKeeper servers is down');
});

test.run();
