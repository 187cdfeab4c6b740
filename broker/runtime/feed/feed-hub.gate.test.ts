import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { MemoryBudget } from '../../core/memory/memory-budget.ts';
import { TestClock } from '../test/with-runtime.ts';
import type { FeedBuffer, FeedSubject } from './feed-buffer.ts';
import { FeedHub } from './feed-hub.ts';

const queue = (group: number): FeedSubject => ({ kind: 'queue', name: `q${group}`, group });
const filter = (text: string): FeedSubject => ({
  kind: 'filter',
  name: text,
  levels: text.split('/'),
});

function rig() {
  const clock = new TestClock();
  const notified: string[] = [];
  const budget = new MemoryBudget('feeds', limits.feedsBytesMax);
  const openFeeds = new MemoryBudget('openFeeds', 4 * 1024 * 1024);
  const hub = new FeedHub(clock, { openFeeds, feeds: budget }, ({ what, on }) =>
    notified.push(`${on ? 'watch' : 'leave'} ${what}`),
  );
  let offset = 0;
  /** Accepts a message for a queue (by number) or for a topic address. */
  const accept = (to: number | string, bytes = 10) => {
    const message = {
      stream: 1,
      payload: new Uint8Array(bytes),
      ...(typeof to === 'string' ? { address: to } : {}),
    };
    const groups = typeof to === 'string' ? [] : [to];
    hub.accepted(3, {
      type: 'accepted',
      offset: offset++,
      entry: { timestamp: 1, message },
      groups,
    });
  };
  return { clock, notified, hub, budget, accept };
}

const count = (feed: FeedBuffer) => feed.read(0).entries.length;

function refusal(open: () => void): string {
  try {
    open();
  } catch (error) {
    if (error instanceof BrokerError) {
      return `${error.code}: ${error.detail}`;
    }
    throw error;
  }
  return 'none';
}

test('readers of the same subject share a feed', () => {
  const { hub } = rig();
  assert.is(hub.open('ann', queue(1)), hub.open('bob', queue(1)));
  assert.is(hub.open('ann', filter('a/#')), hub.open('bob', filter('a/#')));
  assert.is.not(hub.open('ann', queue(1)), hub.open('ann', queue(2)));
  assert.is(hub.size, 3);
});

test('partitions report messages only while a feed wants them', () => {
  const { hub, notified } = rig();
  for (const subject of [queue(1), queue(1), filter('a/#'), filter('#')]) {
    hub.open('ann', subject);
  }
  assert.equal(notified, ['watch 1', 'watch addresses']);
  hub.closeAll();
  assert.equal(notified.slice(2), ['leave 1', 'leave addresses']);
});

test('each feed gets what it watches, and nothing else', () => {
  const { hub, accept } = rig();
  const one = hub.open('ann', queue(1));
  const two = hub.open('ann', queue(2));
  const orders = hub.open('ann', filter('orders/*'));
  const all = hub.open('ann', filter('#'));
  for (const to of [1, 1, 2, 3, 'orders/new', 'orders/new/eu', 'other']) {
    accept(to);
  }
  assert.equal([one, two, orders, all].map(count), [2, 1, 1, 3]);
});

test('a feed without polls is closed, and one with a waiting or recent poll stays', () => {
  const { clock, hub } = rig();
  const left = hub.open('ann', queue(1));
  const waiting = hub.open('ann', queue(2));
  const used = hub.open('ann', queue(3));
  waiting.onMore(() => {});
  clock.tick(limits.feedKeepMs - 1);
  hub.touch(used);
  hub.tick();
  assert.is(hub.size, 3);
  clock.tick(1_000);
  hub.tick();
  assert.equal(
    [left, waiting, used].map(({ id }) => hub.find(id) !== undefined),
    [false, true, true],
  );
});

test("beyond a user's share a new feed is refused, until idle feeds close, and no open one is evicted", () => {
  const { hub, clock } = rig();
  const feeds: FeedBuffer[] = [];
  const openMany = () => {
    for (let n = 0; n < 10_000; n++) {
      feeds.push(hub.open('ann', filter(`shop/${n}`)));
    }
  };
  assert.match(refusal(openMany), /^limit_reached: .*"openFeeds".*Close some feeds/);
  assert.ok(feeds.length > 2_000 && feeds.every(({ id }) => hub.find(id)));
  assert.is(hub.open('ann', filter('shop/0')), feeds[0]);
  assert.ok(hub.open('bob', queue(1)));

  clock.tick(limits.feedKeepMs);
  hub.tick();
  assert.ok(hub.open('ann', filter('shop/new')));
});

test('a full share drops the oldest messages, so feeds between two polls keep their new ones', () => {
  const { hub, budget, accept } = rig();
  const feeds = Array.from({ length: 2_000 }, (_, n) => hub.open('ann', filter(`shop/${n}`)));
  for (let step = 0; step < 15; step++) {
    for (const { subject } of feeds) {
      accept(subject.name, 10_000);
    }
    assert.ok(feeds.every((feed) => feed.read(step).entries.length === 1));
  }
  assert.ok(feeds.every(({ first }) => first > 0) && budget.hasRoom('ann'));

  hub.closeAll();
  assert.is(budget.total, 0);
});

test('a thousand feeds that nobody reads cost a bounded memory, and the one that is read loses nothing', () => {
  const { hub, budget, accept } = rig();
  for (let n = 1; n < 1_000; n++) {
    hub.open(`user${n % 20}`, filter(`a/${'*/'.repeat(n % 5)}#/${n % 200}/#`));
  }
  for (let n = hub.size; n < 1_000 - 1; n++) {
    hub.open(`user${n % 20}`, queue(n));
  }
  const used = hub.open('ann', filter('#'));
  let position = 0;
  let seen = 0;
  let dropped = 0;
  for (let n = 0; n < 400; n++) {
    accept(`a/1/2/3/4/${n % 200}/5`, 256 * 1024);
    hub.touch(used);
    const page = used.read(position);
    seen += page.entries.length;
    dropped += page.dropped;
    position = page.next;
    assert.ok(budget.total <= limits.feedsBytesMax, `${budget.total} bytes`);
  }
  assert.equal([seen, dropped], [400, 0]);
  assert.ok(budget.total > limits.feedsBytesMax / 2, 'the limit was met');
});

test("one user's feeds stay within the user's share, and take nothing from another user's unread feed", () => {
  const { hub, budget, accept } = rig();
  const neighbour = hub.open('ben', filter('b'));
  accept('b', 1024);
  for (let n = 0; n < 50; n++) {
    hub.open('ann', filter(`a/${n}`));
  }
  for (let n = 0; n < 150; n++) {
    accept(`a/${n % 50}`, 1024 * 1024);
  }
  assert.ok(budget.of('ann') <= limits.feedsBytesMax * 0.75);
  assert.is(neighbour.read(0).entries.length, 1);
});

test('closing all feeds wakes waiting polls', () => {
  const { hub, budget } = rig();
  let woken = 0;
  for (let n = 0; n < 3; n++) {
    hub.open('ann', queue(n)).onMore(() => woken++);
  }
  hub.closeAll();
  assert.equal([woken, hub.size, budget.total], [3, 0, 0]);
});

test.run();
