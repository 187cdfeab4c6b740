import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ann, forever, openReader, publish } from '../router/test/mqtt-calls.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { settled } from './test/runner-rig.ts';
import { type RuntimeRig, withRuntime } from './test/with-runtime.ts';

/** Returns the number of partitions, out of three, whose MQTT reader `change` wakes. */
function countWoken(change: (rig: RuntimeRig, lines: readonly string[]) => Promise<unknown>) {
  return withRuntime(async (rig) => {
    const woken = new Set<number | undefined>();
    const waiting = new Set<number | undefined>();
    const onChange = rig.runtime.onChange.bind(rig.runtime);
    rig.runtime.onChange = (callback, partition) => {
      waiting.add(partition);
      return onChange(() => {
        woken.add(partition);
        callback();
      }, partition);
    };

    await rig.router.topics.create(ann, 'home', { partitions: 3 });
    const { reader, lines } = openReader(rig);
    await reader.watch('#', forever);
    await waitUntil('each partition has a reader', () =>
      [1, 2, 3].every((one) => waiting.has(one)),
    );
    await settled();

    woken.clear();
    await change(rig, lines);
    reader.close();
    return woken.size;
  });
}

test('a new message wakes only the MQTT reader of its partition', async () => {
  const woken = await countWoken(async (rig, lines) => {
    await publish(rig, ['home/lamp=on']);
    await waitUntil('the message has arrived', () => lines.length === 1);
  });
  assert.is(woken, 1);
});

test('a change of the catalog wakes the MQTT readers of all partitions', async () => {
  assert.is(await countWoken(({ router }) => router.topics.create(ann, 'garden', {})), 3);
});

test('a leader that steps down wakes the MQTT reader of its partition', async () => {
  const woken = await countWoken(async ({ runtime }) => {
    const runner = runtime.runner(2)!;
    const { record: known, version } = runtime.membership.leaders.record(2)!;
    const record = { ...known, leader: 'n2', leaderEpoch: known.leaderEpoch + 1 };
    runner.notifyReplica({
      type: 'record',
      versioned: { record, version: version + 1 },
      isCurrent: true,
    });
  });
  assert.is(woken, 1);
});

test('a node that stops wakes the callbacks of every partition', async () => {
  let calls = 0;
  await withRuntime(async ({ runtime }) => {
    await settled();
    runtime.onChange(() => calls++, 2);
  });
  assert.is(calls, 1);
});

test.run();
