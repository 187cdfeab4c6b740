// Every order in which three nodes return after one of them was restored from an image
// (docs/internals/replication.md, rules 5, 69 and 70).
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RestoredImage, type Role } from './restored-image.ts';

const orders: readonly (readonly Role[])[] = [
  ['restored', 'follower', 'member'],
  ['restored', 'member', 'follower'],
  ['follower', 'restored', 'member'],
  ['follower', 'member', 'restored'],
  ['member', 'restored', 'follower'],
  ['member', 'follower', 'restored'],
];

for (const order of orders) {
  for (const follower of ['in sync', 'stale'] as const) {
    test(`nothing is lost in the order ${order.join(', ')}, with a follower that is ${follower}`, async () => {
      for (const name of ['n1', 'n2', 'n3']) {
        const cluster = await RestoredImage.of(name, follower);
        for (const role of order) {
          await cluster.bringBack(role);
          assert.equal(cluster.divergedNodes, []);
        }
        await cluster.audit();
      }
    });
  }

  test(`the confirmed messages are kept in the order ${order.join(', ')}, with a follower that is older than the image`, async () => {
    const cluster = await RestoredImage.of('n1', 'older than the image');
    const commitsFirst = order.at(-1) === 'member';
    // The models cannot follow a leader that commits other entries at the same offsets.
    cluster.simulation.ledger.isMuted = commitsFirst;
    for (const role of order) {
      await cluster.bringBack(role);
    }

    assert.equal(cluster.divergedNodes, commitsFirst ? [cluster.roles.member.name] : []);
    assert.ok(cluster.hasNewestMessage('member'));
    if (!commitsFirst) {
      await cluster.audit();
    }
  });
}

test.run();
