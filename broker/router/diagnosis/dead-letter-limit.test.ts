import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { ann, buildsOf } from '../test/troubled-queue.ts';

const rejectAll = () => ({ error: 'no licence' });

async function withLimitOf16(body: (rig: RuntimeRig) => Promise<void>): Promise<void> {
  const { deadMax } = limits;
  Object.assign(limits, { deadMax: 16 });
  try {
    await withRuntime(body);
  } finally {
    Object.assign(limits, { deadMax });
  }
}

const aboutLimit = async (q: ReturnType<typeof buildsOf>) =>
  (await q.why())
    .filter(({ cause }) => cause.startsWith('dead_letters_'))
    .map(({ severity, sentence }) => `${severity}: ${sentence}`);

test('why warns at half of the limit on dead letters, whatever failures are allowed', () =>
  withLimitOf16(async (rig) => {
    await rig.router.createQueue(ann, 'q', { allowFailuresPercent: 100 });
    const q = buildsOf(rig);
    await q.work(1, rejectAll);
    assert.equal(await aboutLimit(q), []);
    await q.work(1, rejectAll);
    assert.equal(await aboutLimit(q), [
      'warning: Delivery will stop at 16 dead letters, and there are 8.',
    ]);

    await q.work(90, rejectAll);
    const troubles = (await q.why()).filter(({ severity }) => severity !== 'fine');
    assert.equal(
      troubles.map(({ sentence }) => sentence),
      ['Delivery has stopped: 16 dead letters, and the limit is 16.'],
    );
  }));

test('a dead-letter queue ends the stop', () =>
  withLimitOf16(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    await rig.router.createQueue(ann, 'morgue', {});
    const q = buildsOf(rig);
    await q.work(5, rejectAll);
    const request = { max: 9, waitMs: 20_000, leaseMs: 9_000, consumer: 'w' };
    const waiting = rig.router.queues.receive(ann, 'q', request, new AbortController().signal);

    await rig.router.updateQueue(ann, 'q', { deadTo: 'morgue' });
    await waitUntil('the move', async () => {
      await q.pass(10);
      return (await aboutLimit(q)).length === 0;
    });
    assert.is((await waiting).length, 4);
  }));

test.run();
