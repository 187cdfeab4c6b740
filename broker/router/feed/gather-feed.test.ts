import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { feedCursorMax } from '../../../proto/http/feeds.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { TestClock } from '../../runtime/test/with-runtime.ts';
import { afterOn } from '../../runtime/time/clock.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { formatCursor } from '../lists/cursor.ts';
import type { FeedMessage, FeedQuery, FeedView } from './feed-types.ts';
import { type FeedNodes, gatherFeed } from './gather-feed.ts';

/** A node with a list of feed messages. Without new ones, a call waits for its abort signal. */
class FakeNode {
  readonly came: number[] = [];
  /** Increases with each restart. */
  life = 1;
  isUnavailable = false;
  /** The node accepts calls but never responds. */
  isSilent = false;
  readonly asked: FeedQuery[] = [];

  async ask(query: FeedQuery, signal: AbortSignal): Promise<FeedView> {
    this.asked.push(query);
    if (this.isUnavailable) {
      throw new Error('It does not answer.');
    }
    if (this.isSilent) {
      await new Promise(() => {});
    }
    const [life, position] =
      query.cursor === undefined
        ? []
        : Buffer.from(query.cursor, 'base64url').toString().slice(1).split('.').map(Number);
    const gap = life !== undefined && life !== this.life;
    const from = gap || position === undefined ? this.came.length : position;
    const messages = this.came.slice(from).map((publishedAt) => ({ publishedAt }) as FeedMessage);
    if (messages.length === 0 && !gap && query.waitMs > 0) {
      await new Promise<void>((resolve) =>
        signal.addEventListener('abort', () => resolve(), { once: true }),
      );
    }
    return {
      messages,
      cursor: formatCursor('f', `${this.life}.${this.came.length}`),
      dropped: 0,
      gap,
    };
  }
}

/** A fake timer: delays under a second fire at once, longer ones never. */
const after: FeedNodes['after'] = (delayMs, callback) => {
  const timer = delayMs < 1_000 ? setImmediate(callback) : undefined;
  return () => clearImmediate(timer);
};

function cluster() {
  const nodes = { n1: new FakeNode(), n2: new FakeNode(), n3: new FakeNode() } as const;
  type Name = keyof typeof nodes;
  const poll = (
    own: Name,
    cursor?: string,
    signal = new AbortController().signal,
  ): Promise<FeedView> => {
    const others = (Object.keys(nodes) as Name[]).filter((name) => name !== own);
    const ask: FeedNodes['ask'] = (node, query, until) => nodes[node as Name].ask(query, until);
    return gatherFeed(
      { own, others, ask, after },
      { queue: 'orders', cursor, waitMs: 50_000 },
      signal,
    );
  };
  return { nodes, poll };
}

const noAbort = new AbortController().signal;

const times = ({ messages }: FeedView): number[] => messages.map(({ publishedAt }) => publishedAt);

test('messages of all nodes are merged in order, and any node continues from the cursor', async () => {
  const { nodes, poll } = cluster();
  const opened = await poll('n1');
  nodes.n2.came.push(2, 4);
  nodes.n3.came.push(3);
  const page = await poll('n2', opened.cursor);
  assert.equal([times(page), page.gap], [[2, 3, 4], false]);
  assert.equal(
    times(await poll('n3', opened.cursor)),
    [2, 3, 4],
    'a response that was lost is sent again',
  );
  nodes.n1.came.push(5);
  assert.equal(times(await poll('n3', page.cursor)), [5]);
});

test('an unreachable node does not block the feed, and causes a gap if it returns without its messages', async () => {
  const { nodes, poll } = cluster();
  const opened = await poll('n1');
  nodes.n3.isUnavailable = true;
  nodes.n2.came.push(1);
  const page = await poll('n1', opened.cursor);
  assert.equal([times(page), page.gap], [[1], false]);
  Object.assign(nodes.n3, { isUnavailable: false, life: 2 });
  assert.is((await poll('n1', page.cursor)).gap, true);
});

test('a frozen node delays neither the messages of others nor a disconnect', async () => {
  const { nodes, poll } = cluster();
  const opened = await poll('n1');
  nodes.n3.isSilent = true;
  nodes.n2.came.push(1);
  const page = await poll('n1', opened.cursor);
  assert.equal(times(page), [1]);
  const reader = new AbortController();
  const left = poll('n1', page.cursor, reader.signal);
  reader.abort();
  assert.equal(times(await left), []);
  Object.assign(nodes.n3, { isSilent: false, came: [2] });
  assert.equal(times(await poll('n1', page.cursor)), [2], 'its position is kept');
});

test('a node that joins causes a gap and is asked by the next call', async () => {
  const { nodes, poll } = cluster();
  nodes.n3.isUnavailable = true;
  const opened = await poll('n1');
  nodes.n3.isUnavailable = false;
  nodes.n1.came.push(1);
  const page = await poll('n1', opened.cursor);
  nodes.n3.came.push(2);
  assert.equal([times(await poll('n1', page.cursor)), page.gap], [[2], true]);
});

test('a node that leaves the cluster causes one gap, because its last messages cannot be fetched', async () => {
  const { nodes, poll } = cluster();
  const opened = await poll('n1');
  nodes.n3.came.push(1);
  nodes.n1.came.push(2);
  Reflect.deleteProperty(nodes, 'n3');
  const page = await poll('n1', opened.cursor);
  nodes.n1.came.push(3);
  assert.equal([times(page), page.gap, (await poll('n1', page.cursor)).gap], [[2], true, false]);
});

test('the refusal of another node is passed on, and an invalid cursor is refused', async () => {
  const { nodes, poll } = cluster();
  const { cursor } = await poll('n1');
  nodes.n2.ask = () => Promise.reject(new BrokerError('queue_not_found'));
  assert.is(await refusalOf(poll('n1', cursor)), 'queue_not_found');
  assert.is(await refusalOf(poll('n1', formatCursor('g', 'n1'))), 'invalid_cursor');
});

test('an overloaded node does not block the feed', async () => {
  const { nodes, poll } = cluster();
  const { cursor } = await poll('n1');
  nodes.n2.ask = () => Promise.reject(new BrokerError('too_many_requests'));
  nodes.n3.came.push(1);
  assert.equal(times(await poll('n1', cursor)), [1]);
});

test('the feed of a deleted subscription delivers the remaining messages of every node', async () => {
  const { nodes, poll } = cluster();
  const { cursor } = await poll('n1');
  nodes.n1.ask = () => Promise.reject(new BrokerError('subscription_not_found'));
  nodes.n2.came.push(1);
  const rest = await poll('n1', cursor);
  assert.equal(times(rest), [1]);
  nodes.n2.ask = nodes.n1.ask;
  nodes.n3.ask = nodes.n1.ask;
  assert.is(await refusalOf(poll('n1', rest.cursor)), 'subscription_not_found');
});

test('the cursor of a cluster whose nodes have been replaced again and again is still taken', async () => {
  const node = new FakeNode();
  const ask: FeedNodes['ask'] = async (_, query, signal) => {
    const view = await node.ask({ ...query, cursor: undefined, waitMs: 0 }, signal);
    return { ...view, cursor: formatCursor('f', `${'0'.repeat(36)}.${'9'.repeat(15)}`) };
  };
  let cursor: string | undefined;
  for (let generation = 0; generation < 4; generation++) {
    const others = Array.from({ length: 64 }, (_, index) =>
      `${generation}-${index}`.padEnd(64, 'x'),
    );
    const view = await gatherFeed(
      { own: 'n1', others, ask, after },
      { queue: 'q', cursor, waitMs: 0 },
      noAbort,
    );
    cursor = view.cursor;
    assert.ok(cursor.length <= feedCursorMax, `${cursor.length}`);
  }
});

test('a standalone node gets the query unchanged, whatever cluster the cursor came from', async () => {
  const { nodes, poll } = cluster();
  const alone: FeedNodes = {
    own: 'n1',
    others: undefined,
    after,
    ask: (_, query, signal) => nodes.n1.ask(query, signal),
  };
  const query = { queue: 'orders', waitMs: 0 };
  const opened = await gatherFeed(alone, { ...query, cursor: undefined }, noAbort);
  nodes.n1.came.push(1);
  assert.equal(times(await gatherFeed(alone, { ...query, cursor: opened.cursor }, noAbort)), [1]);
  assert.equal(times(await poll('n1', opened.cursor)), [1], 'others have come');
});

test('a feed is refused if another node has no capacity for it', async () => {
  const { nodes, poll } = cluster();
  nodes.n2.ask = () => Promise.reject(new BrokerError('limit_reached'));
  assert.is(await refusalOf(poll('n1')), 'limit_reached');
});

/** Polls two idle nodes, and returns the whole seconds until the poll has ended. */
async function secondsOfPoll(other: Partial<FakeNode>, isCurrent: boolean, cursor?: string) {
  const clock = new TestClock();
  const nodes: FeedNodes = {
    own: 'n1',
    others: ['n2'],
    after: afterOn(clock),
    isCurrent: () => isCurrent,
    ask: (node, query, signal) =>
      Object.assign(new FakeNode(), node === 'n2' ? other : {}).ask(query, signal),
  };
  const polling = gatherFeed(nodes, { queue: 'q', cursor, waitMs: cursor ? 50_000 : 0 }, noAbort);
  let seconds = 0;
  while (!(await Promise.race([polling, new Promise((resolve) => setImmediate(resolve))]))) {
    clock.tick(1_000);
    seconds += 1;
  }
  return seconds;
}

test('an idle poll ends early only if the cluster has changed or a node was unreachable', async () => {
  const cursor = formatCursor('g', 'n1=1.0,n2=1.0');
  assert.is(await secondsOfPoll({}, true, cursor), 20);
  assert.is(await secondsOfPoll({}, false, cursor), 2);
  assert.is(await secondsOfPoll({ isUnavailable: true }, true, cursor), 2);
});

test('a new feed waits some seconds for a slow node, whose messages it would miss', async () => {
  assert.is(await secondsOfPoll({}, true), 0);
  assert.is(await secondsOfPoll({ isSilent: true }, true), 5);
});

test.run();
