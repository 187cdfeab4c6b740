import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { rankQueues } from '../../runtime/lists/rank-queues.ts';
import type { RankPosition } from '../../runtime/queries/partition-query-types.ts';
import type { QuerySource } from '../../runtime/queries/query-source.ts';
import type { CatalogService } from '../catalog-service.ts';
import { mergeSortedPage, type SortedSource } from './merge-sorted-page.ts';
import { ResourceLister } from './resource-lister.ts';

/** An actor like a logged-in user: a class whose grants come from a getter. */
class LoggedIn implements Actor {
  readonly user = 'ann';
  readonly admin = false;
  get grants() {
    return [];
  }
}

const byDepth = {
  type: 'ranking',
  by: 'depth',
  order: 'desc',
  owner: undefined,
  prefix: '',
  match: undefined,
  shownTo: { user: 'ann', admin: true },
} as const;

interface Placed {
  readonly id: number;
  readonly name: string;
  readonly live: number;
  readonly port: number;
}

/** Four partitions with these queues. */
function rankersWith(queues: readonly Placed[]): SortedSource[] {
  return Array.from({ length: 4 }, (_, port) => {
    const own = queues.filter((queue) => queue.port === port);
    const groups = new Map(
      own.map(({ id, name, live }) => [id, { id, live, definition: { id, name } }]),
    );
    const source = { log: { state: { groups } } } as unknown as QuerySource;
    return async (window) => rankQueues(source, { ...byDepth, ...window });
  });
}

test('a ranking query for a logged-in user is plain data', async () => {
  const asked: { readonly shownTo: Actor }[] = [];
  const port = {
    query: async (query: { readonly shownTo: Actor }) => {
      asked.push(query);
      return { before: [], after: [], preceding: 0, total: 0 };
    },
  };
  const catalog = { ports: { all: [port] }, records: () => new Map() } as unknown as CatalogService;
  await new ResourceLister(catalog, new LoggedIn(), 'queue', { sort: 'held', limit: 5 }).page();
  const { shownTo } = asked[0]!;
  assert.is(Object.getPrototypeOf(shownTo), Object.prototype);
  assert.equal(shownTo, { user: 'ann', admin: false, grants: [], scope: undefined });
});

test('the queues next to a position are found even if one partition has them all', async () => {
  const positions = fc.constantFrom<RankPosition>(
    'first',
    'last',
    { value: 0, name: 'q-050' },
    { value: 1, name: 'q-020' },
  );
  const spread = fc.array(fc.nat(3), { minLength: 100, maxLength: 100 });
  const oneSided = fc.nat(3).map((port) => Array<number>(100).fill(port));
  const wish = fc.record({
    from: positions,
    limit: fc.integer({ min: 1, max: 60 }),
    isCentred: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.oneof(spread, oneSided), wish, async (portOf, { from, limit, isCentred }) => {
      const queues = portOf.map((port, id) => ({
        id,
        name: `q-${String(id).padStart(3, '0')}`,
        port,
        live: id % 3,
      }));
      const all = queues.toSorted((a, b) => b.live - a.live || a.id - b.id);
      const { items, start, total } = await mergeSortedPage(rankersWith(queues), {
        order: 'desc',
        from,
        limit,
        isCentred,
      });
      assert.is(total, 100);
      assert.equal(
        items.map(({ id }) => id),
        all.slice(start, start + limit).map(({ id }) => id),
      );
      assert.is(items.length, Math.min(limit, 100 - start));
    }),
  );
});

test.run();
