import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { ListRequest } from './list-types.ts';
import type { QueueView } from './view-types.ts';

const sorts = [
  ...(['name', 'depth', 'bytes', 'ready', 'leased', 'scheduled', 'dead'] as const),
  ...(['consumers', 'rate', 'in', 'out'] as const),
] as const;
const ann = { user: 'ann', admin: false };
const bob = { user: 'bob', admin: false };
const wish: ListRequest = { sort: 'name', order: 'asc', limit: 7 };
const namesOf = (items: readonly QueueView[]): string[] => items.map(({ name }) => name);

/**
 * Creates thirty queues with up to four messages, in several partitions. Every fifth is private to
 * Ann.
 */
async function withQueues(body: (rig: RuntimeRig) => Promise<void>): Promise<void> {
  await withRuntime(async (rig) => {
    for (let index = 0; index < 30; index += 1) {
      const name = `${index % 2 ? 'eu' : 'us'}.${(index * 7) % 30}`;
      await rig.router.createQueue(ann, name, { private: index % 5 === 0 });
      const more = {
        contentType: 'text/plain',
        headers: [],
        key: '',
        dueAt: 0,
        sequence: undefined,
      };
      const message = { queue: name, payload: Buffer.from('x'), ...more };
      await rig.router.send(ann, Array(index % 5).fill(message), {});
    }
    await body(rig);
  });
}

async function walk({ router }: RuntimeRig, query: ListRequest, actor = ann): Promise<string[]> {
  const names: string[] = [];
  for (let cursor: string | undefined = ''; cursor !== undefined;) {
    const page = await router.listQueues(actor, { ...query, ...(cursor === '' ? {} : { cursor }) });
    assert.is(page.place, undefined);
    names.push(...namesOf(page.items));
    cursor = page.cursor;
  }
  return names;
}

test('each page begins where the last one ended, in every order', () =>
  withQueues(async (rig) => {
    for (const sort of sorts) {
      for (const order of ['asc', 'desc'] as const) {
        const names = await walk(rig, { ...wish, sort, order });
        assert.equal([names.length, new Set(names).size], [30, 30], `${sort} ${order}`);
      }
    }
    const { items } = await rig.router.listQueues(ann, { ...wish, sort: 'ready', order: 'desc' });
    assert.equal(
      items.map(({ counts }) => counts.ready),
      [4, 4, 4, 4, 4, 4, 3],
    );
  }));

const orders = [
  { ...wish, sort: 'name', order: 'asc' },
  { ...wish, sort: 'name', order: 'desc' },
  { ...wish, sort: 'depth', order: 'asc' },
  { ...wish, sort: 'depth', order: 'desc' },
] as const;

test('a page can be centred on a name, and reports its position', () =>
  withQueues(async (rig) => {
    for (const query of orders) {
      const all = await walk(rig, query);
      for (const [row, around] of all.entries()) {
        const { items, place } = await rig.router.listQueues(ann, { ...query, part: { around } });
        const start = Math.max(0, Math.min(row - 3, 23));
        assert.equal(
          [namesOf(items), place],
          [all.slice(start, start + 7), { start, total: 30 }],
          around,
        );
      }
    }
  }));

test('the first and the last page can be requested, with a cursor if more follows', () =>
  withQueues(async (rig) => {
    for (const query of orders) {
      const all = await walk(rig, query);
      const last = await rig.router.listQueues(ann, { ...query, part: 'last' });
      assert.equal([namesOf(last.items), last.place], [all.slice(-7), { start: 23, total: 30 }]);
      assert.is(last.cursor, undefined);
      const first = await rig.router.listQueues(ann, { ...query, part: 'first' });
      assert.equal([namesOf(first.items), first.place], [all.slice(0, 7), { start: 0, total: 30 }]);
      const second = await rig.router.listQueues(ann, { ...query, cursor: first.cursor! });
      assert.equal(namesOf(second.items), all.slice(7, 14));
    }
  }));

test('hidden queues do not count in the positions of a list', () =>
  withQueues(async ({ router }) => {
    for (const sort of ['name', 'depth'] as const) {
      const { items, place } = await router.listQueues(bob, {
        ...wish,
        sort,
        limit: 50,
        part: 'last',
      });
      assert.equal([items.length, place], [24, { start: 0, total: 24 }]);
    }
  }));

test('a list is narrowed to names with a text in them', () =>
  withQueues(async (rig) => {
    for (const sort of ['name', 'depth'] as const) {
      assert.equal((await walk(rig, { ...wish, sort, match: 'EU' })).length, 15);
      assert.equal((await walk(rig, { ...wish, sort, match: '^eu.*1$|^us.*2$' })).length, 6);
      const { place } = await rig.router.listQueues(ann, {
        ...wish,
        sort,
        match: '!eu',
        part: { around: 'zzz' },
      });
      assert.is(place?.total, 15);
    }
  }));

test('queues are sorted by leased and scheduled messages, consumers and bytes', () =>
  withQueues(async (rig) => {
    const more = { contentType: 'text/plain', headers: [], key: '', sequence: undefined };
    const at = (queue: string, size: number, dueAt: number) =>
      rig.router.send(ann, [{ ...more, queue, payload: Buffer.alloc(size), dueAt }], {});
    await at('us.0', 1_000, 0);
    await at('eu.7', 1, rig.clock.now() + 60_000);
    const waiting = new AbortController().signal;
    for (const consumer of ['one', 'two']) {
      await rig.router.queues.receive(
        ann,
        'us.14',
        { max: 1, waitMs: 0, leaseMs: undefined, consumer },
        waiting,
      );
    }
    const first = async (sort: NonNullable<ListRequest['sort']>) =>
      namesOf((await rig.router.listQueues(ann, { ...wish, sort, order: 'desc' })).items)[0];
    assert.equal(
      [
        await first('bytes'),
        await first('scheduled'),
        await first('leased'),
        await first('consumers'),
      ],
      ['us.0', 'eu.7', 'us.14', 'us.14'],
    );
  }));

test('a page around an unknown name is centred where the name would be', () =>
  withQueues(async (rig) => {
    const all = await walk(rig, wish);
    const { items } = await rig.router.listQueues(ann, {
      ...wish,
      part: { around: `${all[15]}0` },
    });
    assert.ok(namesOf(items).includes(all[15]!));
  }));

test("statistics do not count another user's private queue", () =>
  withRuntime(async ({ router }) => {
    await router.createQueue(ann, 'open', {});
    await router.createQueue(ann, 'wages', { private: true });
    const query = { scope: 'top', names: [], limit: 5, cursor: undefined, waitMs: 0 } as const;
    const countFor = async (user: string) =>
      (await router.stats({ user, admin: false }, query, new AbortController().signal)).node.queues;
    assert.equal([await countFor('ann'), await countFor('eve')], [2, 1]);
  }));

test("a name conflict does not reveal the filter of another user's private subscription", () =>
  withRuntime(async ({ router: { subscriptions } }) => {
    await subscriptions.put(ann, 'mine', { filter: '*/layoffs' }, { private: true });
    const error = await subscriptions
      .put({ user: 'eve', admin: false }, 'mine', { filter: '#' }, {})
      .catch((e) => e);
    assert.equal([error.code, error.detail], ['subscription_exists', undefined]);
  }));

test("deleting a topic does not reveal the name of another user's private subscription", () =>
  withRuntime(async ({ router: { topics, subscriptions } }) => {
    const eve = { user: 'eve', admin: false };
    await topics.create(eve, 'news', {});
    await subscriptions.put(ann, 'layoffs', { filter: 'news/#' }, { private: true });
    const error = await topics.delete(eve, 'news').catch((e) => e);
    assert.is(error.code, 'topic_in_use');
    assert.not.match(error.detail, 'layoffs');
  }));

test.run();
