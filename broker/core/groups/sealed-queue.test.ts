import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GroupState, type IEntry, PartState } from '../../../proto/log/protobuf-types.ts';
import { DataPartitionState } from './data-partition-state.ts';

const queue = 3;
const defined = (catalogOffset: number): IEntry => ({
  groupDefined: {
    id: queue,
    name: 'orders',
    options: { leaseMs: 1, maxAttempts: 1 },
    catalogOffset,
  },
});
const sealed = (definedAt: number, timestamp = 50): IEntry => ({
  timestamp,
  groupSealed: { group: queue, definedAt },
});

function stateOf(...entries: readonly IEntry[]): DataPartitionState {
  const state = new DataPartitionState();
  for (const [offset, entry] of entries.entries()) {
    state.apply(offset, entry);
  }
  return state;
}

const sealOf = (state: DataPartitionState) => state.groups.get(queue)?.seal;

/** The state as restored from its checkpoint. */
function restored(state: DataPartitionState): DataPartitionState {
  const other = new DataPartitionState();
  const parts = state.takeDirtyParts().map(({ group, state }) => ({ group, state: state! }));
  other.restore(state.header(), parts);
  return other;
}

test('a seal keeps its definition offset and date, also in a checkpoint', () => {
  const state = stateOf(defined(3), sealed(3));
  assert.equal(sealOf(state), { definedAt: 3, at: 50 });
  const again = restored(state);
  assert.equal(sealOf(again), { definedAt: 3, at: 50 });
  assert.equal(
    [...again.sealed].map(({ id }) => id),
    [queue],
  );
  assert.is(again.hash(), state.hash());
});

test('a newer definition ends a seal, and the one that it names does not', () => {
  const same = stateOf(defined(3), sealed(7), defined(7));
  assert.equal(sealOf(same), { definedAt: 7, at: 50 });
  const newer = stateOf(defined(3), sealed(7), defined(7), defined(8));
  assert.is(sealOf(newer), undefined);
  assert.is(newer.sealed.size, 0);
  assert.is(sealOf(restored(newer)), undefined);
});

test('a seal of a queue that has a newer definition is void', () => {
  const state = stateOf(defined(8), sealed(3));
  assert.is(sealOf(state), undefined);
  assert.is(state.sealed.size, 0);
});

test('of two seals, the one for the newer definition wins', () => {
  for (const both of [
    [3, 7],
    [7, 3],
  ]) {
    const state = stateOf(defined(3), ...both.map((definedAt) => sealed(definedAt)));
    assert.is(sealOf(state)?.definedAt, 7, both.join());
    assert.is(
      sealOf(stateOf(defined(3), ...both.map((at) => sealed(at)), defined(7)))?.definedAt,
      7,
      both.join(),
    );
  }
});

test('removing a queue removes its seal', () => {
  const state = stateOf(defined(3), sealed(3), { groupRemoved: { id: queue, catalogOffset: 9 } });
  assert.is(state.sealed.size, 0);
});

test('a queue that is not sealed has the same checkpoint as before there were seals', () => {
  for (const partitionState of [stateOf(defined(3)), stateOf(defined(2), sealed(2), defined(3))]) {
    const state = GroupState.decode(
      PartState.decode(partitionState.takeDirtyParts()[0]!.state!).group!,
    );
    assert.not(Object.hasOwn(state, 'sealDefinedAt'));
    assert.not(Object.hasOwn(state, 'sealedAt'));
  }
});

test.run();
