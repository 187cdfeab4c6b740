import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry, IGroupDefined } from '../../../proto/log/protobuf-types.ts';
import { defaultGroupOptions } from '../groups/group-options.ts';
import { memoryChargeOf, memoryGrowthOf } from '../memory/catalog-heap-estimate.ts';
import { CatalogState } from './catalog-state.ts';

const audit = (fields: IGroupDefined): IEntry => ({
  groupDefined: {
    name: 'audit',
    owner: 'ada',
    options: defaultGroupOptions,
    filter: fields.filters?.[0] ?? 'shop/a',
    ...fields,
  },
});

/** A catalog whose subscription has the id 2 and the filter `shop/a`. */
function catalogWithAudit(): CatalogState {
  const state = new CatalogState();
  state.apply(1, { topicDefined: { name: 'shop', owner: 'ada', partitions: 1 } });
  state.apply(2, audit({}));
  return state;
}

test('changed and former filters outlast a change of options and a checkpoint', () => {
  const state = catalogWithAudit();
  state.apply(3, audit({ id: 2, filters: ['shop/b', 'shop/c'], formerFilters: ['shop/a'] }));
  state.apply(4, audit({ id: 2 }));

  const restored = new CatalogState();
  const parts = state.takeDirtyParts().map((part) => ({ ...part, state: part.state! }));
  restored.restore(state.header(), parts);
  const { filter, filters, formerFilters } = restored.subscriptions.get('audit')!;
  assert.equal([filter, filters, formerFilters], ['shop/b', ['shop/b', 'shop/c'], ['shop/a']]);
  assert.is(restored.hash(), state.hash());
});

test('a change to more filters needs the memory that they then count for', () => {
  const state = catalogWithAudit();
  const bytes = () => memoryChargeOf(state, state.subscriptions.get('audit')!)[1];
  const before = bytes();
  const entry = audit({ id: 2, filters: Array.from({ length: 100 }, (_, n) => `shop/${n}`) });
  const [, growth] = memoryGrowthOf(state, entry);
  state.apply(3, entry);
  assert.is(bytes() - before, growth);
  assert.ok(growth > 100 * 100);
});

test.run();
