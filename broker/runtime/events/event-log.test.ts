import { writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { eventHelp, eventTable } from '../../../proto/event-table.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { openEventLog } from './event-file.ts';
import { EventLog, type NodeEvent } from './event-log.ts';

const clock = { now: () => 1_000 };

test('an event is written to the log of the node with its facts in the text', () => {
  const written: NodeEvent[] = [];
  new EventLog('n1', clock, (event) => written.push(event)).record('coordinator_back', {
    seconds: 7,
  });
  assert.equal(written, [
    {
      id: 'n1:rs:0',
      at: 1_000,
      node: 'n1',
      code: 'coordinator_back',
      level: 'info',
      text: 'ZooKeeper responds again, after 7 s.',
      facts: { seconds: 7 },
    },
  ]);
});

test('a reader gets each event once, and all of them after a restart of the node', () => {
  const log = new EventLog('n1', clock);
  log.record('node_joined', { peer: 'n2' }, 'x');
  const first = log.since();
  assert.equal(
    first.events.map(({ id }) => id),
    ['node_joined:x'],
  );
  log.record('node_left', { peer: 'n2' });
  assert.equal(
    log.since(first).events.map(({ code }) => code),
    ['node_left'],
  );
  assert.equal(log.since(log.since(first)).events, []);
  assert.is(log.since({ run: 'earlier', next: 70 }).events.length, 2);
});

test('the newest thousand events are kept', () => {
  const log = new EventLog('n1', clock);
  for (let seconds = 0; seconds < 3_500; seconds++) {
    log.record('store_back', { seconds });
  }
  const { events } = log.since();
  assert.is(events.length, 1_000);
  assert.equal([events[0]!.facts.seconds, events.at(-1)!.facts.seconds], [2_500, 3_499]);
});

test('every event has a section in the troubleshooting page', () => {
  for (const code of Object.keys(eventTable)) {
    assert.ok(eventHelp(code), code);
  }
});

test('the events of the last day survive a restart and a flood of dead letters, and a damaged file is ignored', () =>
  withTemporaryDirectory(async (data) => {
    const openAt = (hour: number) =>
      openEventLog({ node: 'n1', data }, { now: () => hour * 3_600_000 }, () => {});
    const { events, eventsSaved } = await openAt(1);
    events.record('node_down', { peer: 'n2' });
    for (let n = 0; n < 1_100; n++) {
      events.record('dead_letters', { count: 10, kind: 'queue', name: 'q' });
    }
    await eventsSaved();
    const restarted = (await openAt(2)).events;
    assert.is(restarted.since().events[0]!.code, 'node_down');
    assert.equal(
      restarted.since(events.since()).events,
      [],
      'a reader that follows gets nothing twice',
    );
    assert.equal((await openAt(26)).events.since().events, []);
    for (const damaged of ['[{"at":', '[null,{"at":7200000}]']) {
      await writeFile(`${data}/events.json`, damaged);
      assert.equal((await openAt(2)).events.since().events, []);
    }
  }));

test.run();
