import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { CatalogState } from '../catalog/catalog-state.ts';
import { memoryGrowthOf } from './catalog-heap-estimate.ts';
import { ByteTally, MemoryBudget } from './memory-budget.ts';

test('a user gets three quarters of the bytes that the others leave, and the refusal names the budget', () => {
  const budget = new MemoryBudget('connections', 1_600);
  const ana = budget.hold('ana', 1_200);
  assert.throws(() => ana.take(1), /memory budget "connections"/);
  assert.equal(
    [budget.hasRoom('ben', 300), budget.hasRoom('ben', 301), budget.total],
    [true, false, 1_200],
  );
  ana[Symbol.dispose]();
  assert.ok(budget.hasRoom('ben', 1_200));
});

test('a holding is given back once, and counts nothing afterwards', () => {
  const budget = new MemoryBudget('queued', 1_000);
  const holding = budget.hold('ana', 100);
  holding[Symbol.dispose]();
  holding.add(-100);
  holding[Symbol.dispose]();
  assert.equal([budget.total, budget.of('ana')], [0, 0]);
});

test('stored bytes count, and a user over the share may still do what needs no more', () => {
  const stored = new ByteTally();
  const budget = new MemoryBudget('definitions', 1_000, () => stored);
  stored.set(1, 'ana', 900);
  assert.throws(() => budget.hold('ana', 1));
  budget.hold('ana', 0);
  stored.set(1, 'ben', 200);
  assert.equal([budget.hasRoom('ana', 600), budget.hasRoom('ana', 601)], [true, false]);
});

function catalogOf8() {
  const catalog = new CatalogState();
  let offset = 0;
  /** Applies an entry. Returns its offset, and the bytes that it adds for ana. */
  const apply = (entry: IEntry) => {
    const before = catalog.bytes.of('ana');
    catalog.apply(offset, entry);
    return { id: offset++, bytes: catalog.bytes.of('ana') - before };
  };
  apply({ clusterDefined: { id: 'c', partitions: 8 } });
  return { catalog, apply };
}

test('filters and wills count as memory until they are gone', () => {
  const { catalog, apply } = catalogOf8();
  const text = 'x'.repeat(1_000);
  const will = {
    name: text,
    payload: new Uint8Array(1_000),
    headers: [{ name: text, value: text }],
  };
  const bare = apply({ clientAttached: { user: 'ana', client: 'door' } });
  const { id, bytes } = apply({ clientAttached: { user: 'ana', client: 'lamp', will } });
  assert.ok(bytes >= bare.bytes + 4_000);
  const subscribe = (filter: string) => {
    const change = { session: id, epoch: id, ifVersion: catalog.clientById(id)!.version };
    return apply({ clientSubscribed: { ...change, added: [{ filter, routes: [filter] }] } }).bytes;
  };
  subscribe('#');
  const flat = subscribe(`t/${'a'.repeat(199)}`);
  const deep = subscribe(`t${'/a'.repeat(100)}`);
  assert.ok(deep > flat + 100 * 60, 'each level is a node of a trie');
  assert.ok(
    subscribe(`*${'/a'.repeat(100)}`) > 7 * deep,
    'a leading wildcard is in every partition',
  );
  apply({ clientDetached: { session: id, epoch: id, dropsWill: true } });
  assert.is(catalog.bytes.total, bare.bytes);
  catalog.restore(catalog.header(), []);
  assert.is(catalog.bytes.total, 0);
});

test('a definition needs as many bytes as it then counts, and a change needs only its growth', () => {
  const { catalog, apply } = catalogOf8();
  const groupDefined = { name: 'all', owner: 'ana', filter: '#/a' };
  const needed = memoryGrowthOf(catalog, { groupDefined });
  const { id, bytes } = apply({ groupDefined });
  assert.equal(needed, ['ana', bytes]);
  const longer = {
    groupDefined: { id, name: 'all', filter: '#/a', options: { description: 'x'.repeat(100) } },
  };
  assert.equal(memoryGrowthOf(catalog, longer), ['ana', apply(longer).bytes]);
  assert.equal(memoryGrowthOf(catalog, { groupDefined: { ...groupDefined, id } }), ['ana', 0]);
  apply({ groupRemoved: { id } });
  assert.is(catalog.bytes.total, 0);
});

test.run();
