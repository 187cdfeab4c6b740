import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { NodeRouter } from '../node-router.ts';
import { override } from '../test/override.ts';

const ann = { user: 'ann', admin: false };

async function rejectOne({ router }: RuntimeRig): Promise<void> {
  await router.createQueue(ann, 'q', {});
  const payload = Buffer.from('1');
  const message = { queue: 'q', key: '', contentType: '', headers: [], dueAt: 0, payload };
  await router.send(ann, [{ ...message, sequence: undefined }], {});

  const { signal } = new AbortController();
  const asked = { max: 1, waitMs: 0, leaseMs: 60_000, consumer: 'ann' };
  const [taken] = await router.queues.receive(ann, 'q', asked, signal);
  const reject = [{ lease: taken!.lease, reason: 'bad' }];
  await router.queues.settle(ann, 'q', { ack: [], nack: [], reject, extend: [], release: [] });
}

/** Compares the failures of `q` as a node of a cluster does. `beforeSample` disturbs the leader. */
async function compareInCluster(rig: RuntimeRig, beforeSample: () => Promise<void>) {
  const query = async (runner: never, asked: { type: string }) => {
    if (asked.type === 'failureSample') {
      await beforeSample();
    }
    return rig.runtime.query(runner, asked as never);
  };
  const membership = override(rig.runtime.membership, { isAlone: false });
  const router = new NodeRouter(override(rig.runtime, { membership, query }), 'memory');
  return (await router.overview.why(ann, 'queue', 'q', { compare: true }))[0]!;
}

test('a comparison waits for a sample that takes half a minute', () =>
  withRuntime(async (rig) => {
    await rejectOne(rig);
    const reason = await compareInCluster(rig, async () => {
      // The survey starts its timer after it has asked.
      await Promise.resolve();
      rig.clock.tick(30_000);
    });
    assert.equal([reason.causes?.[0]?.error, reason.missingComparison], ['bad', undefined]);
  }));

test('a comparison whose leader is lost says so', () =>
  withRuntime(async (rig) => {
    await rejectOne(rig);
    const lose = () => Promise.reject(new BrokerError('partition_unavailable'));
    const { causes, missingComparison, details } = await compareInCluster(rig, lose);
    assert.equal([causes, missingComparison], [undefined, 'incomplete']);
    assert.match(details!.at(-1)!, 'a partition did not respond');
  }));

test.run();
