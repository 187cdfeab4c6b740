import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { DataPartitionState } from '../groups/data-partition-state.ts';

const shop = 1;
const lab = 2;
const group = 3;
const routed = (catalogOffset: number, ...routes: string[]): IEntry => ({
  groupDefined: { id: group, name: 'g', filter: '#', routes: ['#', ...routes], catalogOffset },
});
const sent = (stream: number, address: string): IEntry => ({ message: { stream, address } });

function stateOf(...entries: IEntry[]): DataPartitionState {
  const state = new DataPartitionState();
  const topics = [shop, lab].map(
    (id): IEntry => ({ topicDefined: { id, name: `${id}`, catalogOffset: id } }),
  );
  for (const [offset, entry] of [...topics, ...entries].entries()) {
    state.apply(offset, entry);
  }
  return state;
}

test('a group gets a private message once, if any of its routes matches', () => {
  const state = stateOf(
    routed(3, '$*/shop.*/#', 'shop.a/#'),
    sent(shop, '$shop.a/x'),
    sent(lab, '$shopping/x'),
  );
  assert.is(state.groups.get(group)!.accepted, 1);
});

test('a group that has lost a route still holds its older messages, also after a restart', () => {
  const trimmed = { topicTrimmed: { topic: lab, below: 6 } };
  const state = stateOf(
    routed(3, 'lab/#'),
    sent(lab, '$lab/x'),
    routed(4),
    sent(lab, '$lab/x'),
    trimmed,
  );
  const restored = new DataPartitionState();
  restored.restore(
    state.header(),
    state.takeDirtyParts().map((part) => ({ group: part.group, state: part.state! })),
  );
  for (const one of [state, restored]) {
    assert.equal(
      [one.isRetained(3, lab, '$lab/x'), one.isRetained(5, lab, '$lab/x')],
      [true, false],
    );
  }
  assert.is(restored.hash(), state.hash());
});

test.run();
