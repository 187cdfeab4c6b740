import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { Budget } from '../../core/memory/budget.ts';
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
  const told: string[] = [];
  const budget = new Budget('feeds', limits.feedsBytesMax);
  const hub = new FeedHub(clock, budget, ({ what, on }) =>
    told.push(`${on ? 'watch' : 'leave'} ${what}`),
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
  return { clock, told, hub, budget, accept };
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
  const { hub, told } = rig();
  for (const subject of [queue(1), queue(1), filter('a/#'), filter('#')]) {
    hub.open('ann', subject);
  }
  assert.equal(told, ['watch 1', 'watch addresses']);
  hub.closeAll();
  assert.equal(told.slice(2), ['leave 1', 'leave addresses']);
});

test('each feed gets what it looks at, and nothing else', () => {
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
  clock.tick(1);
  hub.tick();
  assert.equal(
    [left, waiting, used].map(({ id }) => hub.find(id) !== undefined),
    [false, true, true],
  );
});

test('at the limit per user the longest idle feed is closed, and without an idle one the new feed is refused', () => {
  const { hub } = rig();
  const feeds = Array.from({ length: limits.feedsPerUserMax }, (_, n) => hub.open('ann', queue(n)));
  hub.touch(feeds[0]!);
  hub.open('ann', queue(1_000)).onMore(() => {});
  assert.equal([hub.find(feeds[0]!.id), hub.find(feeds[1]!.id)], [feeds[0], undefined]);
  for (const feed of feeds) {
    feed.onMore(() => {});
  }
  assert.is(hub.size, limits.feedsPerUserMax);
  assert.match(
    refusal(() => hub.open('ann', queue(1_001))),
    /^limit_reached: .*\(feedsPerUserMax\)/,
  );
  assert.is(
    refusal(() => hub.open('bob', queue(1_001))),
    'none',
  );
});

test('a thousand feeds that nobody reads cost a bounded memory, and the one that is read loses nothing', () => {
  const { hub, budget, accept } = rig();
  for (let n = 1; n < limits.feedsMax; n++) {
    hub.open(`user${n % 20}`, filter(`a/${'*/'.repeat(n % 5)}#/${n % 200}/#`));
  }
  for (let n = hub.size; n < limits.feedsMax - 1; n++) {
    hub.open(`user${n % 20}`, queue(n));
  }
  const used = hub.open('ann', filter('#'));
  assert.match(
    refusal(() => hub.open('late', queue(0))),
    /^limit_reached: .*\(feedsMax\)/,
  );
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
