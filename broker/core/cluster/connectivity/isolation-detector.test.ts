import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ConnectivityView } from './connectivity-view.ts';
import { IsolationDetector } from './isolation-detector.ts';

/** The connectivity view of n1. With `peerEnd`, it has just seen n2, whose catalog ends there. */
function around(
  now: number,
  peerEnd?: number,
  more: Partial<ConnectivityView> = {},
): ConnectivityView {
  const peer = {
    heardAt: now,
    isCallable: true,
    reach: { catalogEnd: peerEnd ?? 0, heard: ['n1'], uncallable: [] },
  };
  const peers = new Map(peerEnd === undefined ? [] : [['n2', peer]]);
  return {
    self: 'n1',
    others: ['n2', 'n3'],
    peers,
    catalog: undefined,
    catalogEnd: 10,
    isSessionOver: false,
    ...more,
  };
}

/**
 * Checks every 100 ms from time 0, when the node was in contact. Returns when it is first cut off.
 */
function cutOffAt(at: (now: number) => ConnectivityView): number | undefined {
  const watch = new IsolationDetector();
  watch.check(around(0, 10), 0);
  for (let now = 100; now < 60_000; now += 100) {
    watch.check(at(now), now);
    if (watch.isCutOff(now)) {
      return now;
    }
  }
  return undefined;
}

test('a starting node is cut off until it has as much of the catalog as its peers', () => {
  const watch = new IsolationDetector();
  watch.check(around(0, 11), 0);
  assert.is(watch.isCutOff(0), true);
  watch.check(around(50, 11, { catalogEnd: 11 }), 50);
  assert.is(watch.isCutOff(50), false);
});

test('a node that stays a little behind a busy catalog is never cut off, and one that stands still is', () => {
  const following = (now: number) => around(now, 20 + now, { catalogEnd: now - 500 });
  const standing = (now: number) => around(now, 11);
  assert.is(cutOffAt(following), undefined);
  assert.is(cutOffAt(standing), 8_100);
});

test('a node without peers is cut off sooner if it has lost several, or its session too', () => {
  const lostOne = (now: number) => around(now, undefined, { others: ['n2'] });
  const removed = (now: number) => around(now, undefined, { others: ['n2'], isSessionOver: true });
  const withPeer = (now: number) => around(now, 10, { isSessionOver: true });
  assert.is(cutOffAt(lostOne), 8_100);
  assert.is(cutOffAt(around), 2_700);
  assert.is(cutOffAt(removed), 2_700);
  assert.is(cutOffAt(withPeer), undefined);
});

test('a node whose peers hung up during a short freeze has time to reconnect', () => {
  const watch = new IsolationDetector();
  watch.check(around(0, 10), 0);
  watch.check(around(4_000), 4_000);
  watch.check(around(5_000), 5_000);
  assert.is(watch.isCutOff(5_000), false);
});

test('a node that was frozen is cut off at once, and does not believe the heartbeats that waited for it', () => {
  const watch = new IsolationDetector();
  watch.check(around(0, 10), 0);
  assert.is(watch.isCutOff(20_000), true);
  watch.check(around(20_000, 10), 20_000);
  watch.check(around(20_100, 10), 20_100);
  assert.is(watch.isCutOff(20_100), true);
  watch.check(around(21_000, 10), 21_000);
  assert.is(watch.isCutOff(21_000), false);
});

test('a starved node is cut off as soon as any other when the leader of the catalog is silent', () => {
  const catalog = { leader: 'n3', replicas: ['n3'], inSync: [], minInSync: 1 } as never;
  const waitingForLeader = (now: number) => {
    const { peers } = around(now, 10);
    const withLeader = new Map(peers).set('n3', { ...peers.get('n2')!, heardAt: 0 });
    return around(now, 10, { catalog, peers: withLeader, overdue: ['n3'] });
  };
  assert.is(cutOffAt(waitingForLeader), 8_100);
});

test.run();
