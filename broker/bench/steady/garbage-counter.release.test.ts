import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { testUnless } from '../../test/rig/test-unless.ts';
import { queue, startBroker } from '../bench-broker.ts';
import { keepSending } from '../harness/traffic.ts';
import { queueCalls } from '../rivals/chasqui.ts';
import { GarbageCounter } from './garbage-counter.ts';
import { payload, withWorker } from './load.ts';

const test = testUnless(process.versions.v8.startsWith('14.') ? undefined : 'the flags need V8 14');

test('a job that is sent, received and acked leaves few bytes in the old generation', () =>
  withTemporaryDirectory(async (directory) => {
    const counter = new GarbageCounter(directory);
    await using broker = await startBroker({ environmentOf: () => counter.environment });
    const work = (messages: number) =>
      withWorker(queueCalls(broker.client, queue), (send) =>
        keepSending(() => send(payload), { inFlight: 2, messages }),
      );
    await work(15_000);

    const messages = 15_000;
    const { oldBytes } = await counter.during(broker.processes[0]!.pid, () => work(messages));

    const perJob = Math.round(oldBytes / messages);
    assert.ok(perJob > 0 && perJob < 900, `${perJob} bytes for each job`);
  }));

test.run();
