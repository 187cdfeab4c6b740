import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import { EventLog } from '../../runtime/events/event-log.ts';
import { formatCursor } from '../lists/cursor.ts';
import { type EventSources, gatherEvents } from './gather-events.ts';

function sources(...names: string[]) {
  const time = { now: 0 };
  const logs = new Map(names.map((name) => [name, new EventLog(name, { now: () => time.now })]));
  const silent = new Set<string>();
  const all: EventSources = {
    nodes: names,
    ask: async (node, after) => (silent.has(node) ? undefined : logs.get(node)!.since(after)),
  };
  return { time, logs, silent, all };
}

test('events of all nodes are sorted by time, without duplicates', async () => {
  const { time, logs, all } = sources('n1', 'n2');
  time.now = 2;
  logs.get('n1')!.record('node_down', { peer: 'n3' }, 'x:1');
  time.now = 1;
  logs.get('n2')!.record('node_down', { peer: 'n3' }, 'x:1');
  logs.get('n2')!.record('coordinator_away', {});
  const { events } = await gatherEvents(all, undefined);
  assert.equal(
    events.map(({ node, code }) => [node, code]),
    [
      ['n2', 'node_down'],
      ['n2', 'coordinator_away'],
    ],
  );
});

test('a cursor continues after the events that were read, also for a node that was down meanwhile', async () => {
  const { logs, silent, all } = sources('n1', 'n2');
  logs.get('n1')!.record('coordinator_away', {});
  logs.get('n2')!.record('coordinator_away', {});
  const first = await gatherEvents(all, undefined);
  silent.add('n2');
  logs.get('n2')!.record('coordinator_back', { seconds: 1 });
  const second = await gatherEvents(all, first.cursor);
  assert.equal(second.events, []);
  silent.clear();
  const third = await gatherEvents(all, second.cursor);
  assert.equal(
    third.events.map(({ code }) => code),
    ['coordinator_back'],
  );
});

test('a cursor that no node gave out is refused', async () => {
  for (const cursor of ['', 'x', formatCursor('e', 'null'), formatCursor('e', '[["n1","r",-1]]')]) {
    try {
      await gatherEvents(sources('n1').all, cursor);
      assert.unreachable(cursor);
    } catch (error) {
      assert.ok(error instanceof BrokerError && error.code === 'invalid_cursor', cursor);
    }
  }
});

test.run();
