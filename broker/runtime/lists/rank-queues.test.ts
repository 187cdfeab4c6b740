import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RankPosition } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { rankQueues } from './rank-queues.ts';

const group = fc.record({
  live: fc.integer({ min: 0, max: 4 }),
  dead: fc.integer({ min: 0, max: 2 }),
  owner: fc.constantFrom('ann', 'bob'),
  kind: fc.constantFrom('a', 'b'),
  isSubscription: fc.boolean(),
  isPrivate: fc.boolean(),
});

test('a ranking lists the visible queues around a position, sorted', async () => {
  const wishes = fc.record({
    by: fc.constantFrom('depth', 'held', 'dead'),
    order: fc.constantFrom('asc', 'desc'),
    owner: fc.constantFrom(undefined, 'ann'),
    prefix: fc.constantFrom('', 'a'),
    match: fc.constantFrom(undefined, '1', '!1'),
    from: fc.oneof(
      fc.constantFrom('first' as const, 'last' as const),
      fc.record({
        value: fc.integer({ min: 0, max: 5 }),
        name: fc.constantFrom('a', 'a7', 'b30', 'c'),
      }),
    ),
    before: fc.integer({ min: 0, max: 12 }),
    after: fc.integer({ min: 0, max: 12 }),
  });
  await fc.assert(
    fc.property(fc.array(group, { maxLength: 60 }), wishes, fc.boolean(), (drawn, wish, admin) => {
      const groups = drawn.map(({ live, dead, owner, kind, isSubscription, isPrivate }, id) => {
        const definition = { id, name: `${kind}${(id * 7) % 61}`, owner, private: isPrivate };
        return { id, live, dead: { count: dead }, definition, isSubscription };
      });
      const source = {
        log: { state: { groups: new Map(groups.map((one) => [one.id, one])) } },
        now: 0,
      };
      const sign = wish.order === 'asc' ? 1 : -1;
      const compare = (
        a: Exclude<RankPosition, string>,
        b: Exclude<RankPosition, string>,
      ): number => (a.value - b.value) * sign || (a.name < b.name ? -1 : Number(a.name > b.name));
      const all = groups
        .filter(
          ({ isSubscription, definition: { name } }) =>
            !isSubscription && name.startsWith(wish.prefix),
        )
        .filter(({ definition }) => wish.owner === undefined || definition.owner === wish.owner)
        .filter(
          ({ definition: { name } }) =>
            wish.match === undefined || name.includes('1') === (wish.match === '1'),
        )
        .filter(({ definition }) => admin || !definition.private || definition.owner === 'ann')
        .map(({ id, live, dead, definition: { name } }) => {
          return {
            id,
            name,
            value: { depth: live, held: live + dead.count, dead: dead.count }[wish.by],
          };
        })
        .sort(compare);
      const { from } = wish;
      const preceding =
        from === 'first'
          ? 0
          : all.filter((queue) => from === 'last' || compare(queue, from) < 0).length;
      const shownTo = { user: 'ann', admin };
      const result = rankQueues(source as unknown as QuerySource, {
        type: 'ranking',
        ...wish,
        shownTo,
      });
      assert.equal(result, {
        before: all.slice(0, preceding).reverse().slice(0, wish.before),
        after: all.slice(preceding, preceding + wish.after),
        preceding,
        total: all.length,
      });
    }),
    { numRuns: 1_000 },
  );
});

test.run();
