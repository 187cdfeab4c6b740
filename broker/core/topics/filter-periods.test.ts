import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { FilteredLeader } from '../partition/test/filtered-leader.ts';
import { matchedAt } from './filter-periods.ts';

const consumed = (leader: FilteredLeader) => leader.pathsOf(leader.consume());
const kept = (leader: FilteredLeader, offsets: number[]) =>
  leader.pathsOf(offsets.filter((offset) => leader.isKept(offset)));
const sought = (dropped: number, again: number) => ({
  type: 'sought',
  dropped,
  again,
  seeking: false,
});

/** Checks that the subscription is empty, and that no entry has contradicted its state. */
function assertDrained({ group, state }: FilteredLeader): void {
  assert.equal([group.live, group.liveBytes, state.miscounted.size], [0, 0, 0]);
  assert.is(group.accepted, group.acked + group.droppedTotal);
}

/** Removes more filters than the subscription remembers. */
function changeOften(leader: FilteredLeader): void {
  for (let count = 0; count < limits.filterPeriodsMax + 5; count++) {
    leader.subscribe(`other-${count}`);
  }
}

test('a message that several filters match is delivered once, in the order of the log', () => {
  const leader = new FilteredLeader();
  leader.subscribe('*/paid', 'eu/#', '*/refunded');
  leader.publish('us/refunded', 'eu/paid', 'us/sent', 'us/paid', 'eu/sent');
  leader.checkpoint();
  leader.restart();
  leader.publish('eu/refunded');
  assert.is(consumed(leader), 'us/refunded eu/paid us/paid eu/sent eu/refunded');
  assertDrained(leader);
});

test('a subscription that gains the filter of a younger one is routed to first', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a');
  leader.restartAfter({ groupDefined: { id: 3, name: 'younger', filter: 't/b' } });
  leader.subscribe('b');
  const routed = leader.state.subscriptionsOf('t/b').map(({ id }) => id);
  assert.equal(routed, [leader.group.id, 3]);
});

test('a change applies to later messages, and the backlog stays', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a', 'b');
  leader.publish('a', 'b', 'c');
  leader.whileSlow(() => {
    leader.publish('b');
    leader.subscribe('b', 'c');
    leader.publish('a', 'b', 'c');
  });
  leader.checkpoint();
  leader.restart();
  assert.is(consumed(leader), 'a b b b c');
  assertDrained(leader);
});

test('pruning keeps the backlog of a removed filter, and nothing that lies between', () => {
  const leader = new FilteredLeader({ maxAttempts: 1 });
  leader.subscribe('a');
  const offsets = leader.publish('a', 'b', 'a', 'c', 'a');
  leader.settle(leader.receive(1), { kind: 'nack', delayMs: 0, error: '' });
  leader.subscribe('b');
  leader.checkpoint();
  leader.trim();
  assert.is(kept(leader, offsets), 'a a a');

  leader.consume();
  leader.trim();
  assert.equal([kept(leader, offsets), leader.group.dead.count], ['a', 1]);
});

test('the periods are forgotten with the backlog and the history', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a');
  leader.publish('a');
  leader.subscribe('b');
  leader.trim();
  leader.checkpoint();
  assert.is(leader.group.definition.filterPeriods?.length, 2);

  leader.consume();
  leader.trim();
  leader.checkpoint();
  leader.restart();
  assert.is(leader.group.definition.filterPeriods, undefined);
});

test('a filter that is removed and added again does not match the time between', () => {
  const leader = new FilteredLeader();
  const offsets = [['a'], ['b'], ['a', 'b']].flatMap((filters) => {
    leader.subscribe(...filters);
    return leader.publish('a');
  });
  const matched = offsets.map((offset) => matchedAt(leader.state, leader.group, offset, 't/a'));
  assert.equal(matched, [true, false, true]);
});

test('after many changes, the periods stay bounded and the oldest backlog is kept', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a');
  const offsets = leader.publish('a', 'b');
  changeOften(leader);
  leader.trim();
  assert.is(leader.group.definition.filterPeriods!.length, limits.filterPeriodsMax + 1);
  assert.not.ok(matchedAt(leader.state, leader.group, offsets[1]!, 't/b'));
  assert.is(kept(leader, offsets), 'a');
  assert.is(consumed(leader), 'a');
});

for (const isStored of [false, true]) {
  const where = isStored ? 'a stored index' : 'an index in memory';

  test(`a forward seek drops exactly the backlog after a change, with ${where}`, () => {
    const leader = new FilteredLeader();
    leader.subscribe('a');
    leader.publish('a', 'b', 'a', 'b', 'b', 'a');
    leader.subscribe('b');
    const [first] = leader.publish('b', 'a', 'b');
    if (isStored) {
      leader.checkpoint();
    }
    assert.equal(leader.seek(first!), sought(3, 0));
    assert.is(consumed(leader), 'b b');
    assertDrained(leader);
  });

  test(`a seek puts the messages of an added filter between the backlog, with ${where}`, () => {
    const leader = new FilteredLeader();
    leader.subscribe('a');
    const before = leader.publish('a', 'b', 'a', 'b', 'b', 'b', 'a', 'b');
    leader.consume(1);
    leader.subscribe('a', 'b');
    const after = leader.publish('a', 'b');
    if (isStored) {
      leader.checkpoint();
    }
    assert.equal(leader.seek(0), sought(0, 6));
    assert.equal(leader.consume(), [...before, ...after]);
    assert.is(leader.group.accepted, 11);
    assertDrained(leader);
  });
}

test('a seek keeps the backlog of a removed filter, but does not repeat its acked messages', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a', 'b');
  leader.publish('a', 'b', 'a', 'b');
  leader.consume(2);
  leader.subscribe('b');
  assert.equal(leader.seek(0), sought(0, 1));
  assert.is(consumed(leader), 'b a b');
  assertDrained(leader);
});

test('a seek finds the messages of an added filter after the history has ended', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a');
  const before = leader.publish('a', 'b', 'b', 'b', 'b', 'b');
  leader.consume();
  leader.subscribe('a', 'b');
  leader.trim({ withTopic: false });
  leader.whileSlow(() => {
    leader.seek(before[1]!);
    leader.store();
    leader.read();
    before.push(...leader.publish('a'));
  });
  assert.equal(leader.consume(), before.slice(1));
  assertDrained(leader);
});

test('a seek keeps the filters that it began with, also under the next leader', () => {
  const leader = new FilteredLeader();
  leader.subscribe('a');
  leader.publish('a', 'b', 'c', 'a', 'b', 'c', 'a');
  leader.subscribe('a', 'b');
  leader.whileSlow(() => {
    leader.seek(0);
    leader.store();
    leader.read();
    changeOften(leader);
    leader.subscribe('c');
    leader.store();
    leader.checkpoint();
    leader.restart();
  });
  assert.is(consumed(leader), 'a b a b a');
  assertDrained(leader);
});

test('a backfill matches each message by the filters at its offset', () => {
  const leader = new FilteredLeader({ fill: { from: 0, time: 0 } });
  leader.publish('a', 'b', 'c');
  leader.whileSlow(() => {
    leader.subscribe('a', 'b');
    leader.store();
    changeOften(leader);
    leader.subscribe('b', 'c');
    leader.publish('a', 'b', 'c');
    leader.store();
  });
  assert.is(consumed(leader), 'a b b c');
});

test('a backfill does not end by filters that an uncommitted entry replaces', () => {
  const leader = new FilteredLeader({ fill: { from: 0, time: 0 } });
  leader.publish('a', 'b');
  leader.whileSlow(() => {
    leader.subscribe('a');
    leader.store();
    leader.subscribe('b');
    leader.publish('a', 'b');
    leader.read(100);
  });
  assert.is(consumed(leader), 'a b');
});

test('a size limit counts the messages after an uncommitted change by the new filters', () => {
  const leader = new FilteredLeader({ maxLength: 2 });
  leader.subscribe('a');
  leader.publish('a');
  leader.whileSlow(() => {
    leader.subscribe('b');
    leader.publish('b', 'a', 'a', 'a', 'a', 'b');
  });
  assert.is(consumed(leader), 'b b');
  assertDrained(leader);
});

test.run();
