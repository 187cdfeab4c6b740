import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { NodeMemory } from '../../runtime/node-memory.ts';
import { TestClock } from '../../runtime/test/with-runtime.ts';
import type { After } from '../../runtime/time/clock.ts';
import { WaitingReceives } from '../../runtime/waiting/waiting-receives.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { RoutingTarget } from '../catalog-service.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { type LeasedMessage, receiveMessages } from './receive-messages.ts';

const never = new AbortController().signal;
const backlogOf = () => undefined;
const request = { max: 5, leaseMs: undefined, consumer: 'c', user: 'u' };

/** A fake partition that responds at once with a message, a refusal or nothing. */
function portTo(
  partition: number,
  outcome: 'message' | 'refusal' | 'nothing',
  isReady = true,
): PartitionPort {
  const values: Record<typeof outcome, ReplyValue> = {
    message: { type: 'received', grants: [{ lease: { offset: partition } }] as never },
    refusal: { type: 'refused', refused: 'queue_not_found' },
    nothing: { type: 'received', grants: [] },
  };
  const port = {
    partition,
    request: async () => values[outcome],
    isEmpty: () => !isReady,
    backlogOf,
  };
  return port as never;
}

/** A fake partition that responds only when the test calls `respond`. */
function silentPort(partition: number, isReady: boolean) {
  const { promise, resolve } = Promise.withResolvers<ReplyValue>();
  const respond = () =>
    resolve({ type: 'received', grants: [{ lease: { offset: partition } }] as never });
  return {
    port: {
      partition,
      request: () => promise,
      isEmpty: () => !isReady,
      backlogOf,
    } as never as PartitionPort,
    respond,
  };
}

const clock = new TestClock();
const after: After = (delayMs, callback) => {
  const stop = clock.every(delayMs, () => {
    stop();
    callback();
  });
  return stop;
};
const givenBack: number[] = [];
const giveBack = (granted: readonly LeasedMessage[]) =>
  givenBack.push(...granted.map(({ partition }) => partition));

/** A watch of leaders that send no notices. */
const backlogs = {
  survey: () => async () => false,
  lineOf(_group: number, partitions: readonly number[]) {
    const line: WaitingReceives = new WaitingReceives({
      steady: () => clock.steady(),
      polled: () => line.partitions,
      workersChanged: () => {},
    });
    for (const partition of partitions) {
      line.partitions.add(partition);
    }
    return line;
  },
};

const tools = () => ({
  backlogs,
  signal: never,
  steady: () => clock.steady(),
  reservation: new NodeMemory().answers.open('u'),
});

const receive = async (
  ports: PartitionPort[],
  waitMs: number,
  roundRobin = 0,
  isDefined = false,
) => {
  const target = new RoutingTarget(
    { id: 1, kind: 'subscription' } as never,
    ports,
    () => isDefined,
  );
  const receiving = { ...tools(), roundRobin, after, giveBack };
  const granted = await receiveMessages(target, { ...request, waitMs }, receiving);
  return granted.map(({ grant }) => grant.lease.offset);
};

test('messages from some partitions are delivered although another one refuses', async () => {
  assert.equal(
    await receive([portTo(1, 'message'), portTo(2, 'refusal'), portTo(3, 'message')], 0),
    [1],
  );
  const late = [
    portTo(1, 'refusal', false),
    portTo(2, 'message', false),
    portTo(3, 'nothing', false),
  ];
  assert.equal(await receive(late, 1_000), [2]);
});

test('a refusal is reported if no partition delivered a message', async () => {
  assert.is(
    await refusalOf(receive([portTo(1, 'refusal'), portTo(2, 'message')], 0)),
    'queue_not_found',
  );
  assert.is(
    await refusalOf(receive([portTo(1, 'nothing', false), portTo(2, 'refusal', false)], 1_000)),
    'queue_not_found',
  );
});

test('a partition without a leader holds back no messages of the others, and refuses only if they have none', async () => {
  const request = async () => ({ type: 'refused', refused: 'partition_unavailable' });
  const down = { ...portTo(1, 'refusal'), request, lacksLeader: true } as never;
  assert.equal(await receive([down, portTo(2, 'message'), portTo(3, 'message')], 0), [2, 3]);
  assert.is(await refusalOf(receive([down, portTo(2, 'nothing')], 0)), 'partition_unavailable');
});

test('a partition that does not know the group counts as empty while the catalog has the group', async () => {
  const ports = () => [portTo(1, 'refusal'), portTo(2, 'message')];
  assert.equal(await receive(ports(), 0, 0, true), [2]);
  assert.is(await refusalOf(receive(ports(), 0, 0, false)), 'queue_not_found');
  const waiting = [portTo(1, 'refusal', false), portTo(2, 'message', false)];
  assert.equal(await receive(waiting, 1_000, 0, true), [2]);
});

test('a group that no partition knows is unknown: its name may be that of a newer one', async () => {
  const ports = [portTo(1, 'refusal'), portTo(2, 'refusal')];
  for (const waitMs of [0, 1_000]) {
    assert.is(await refusalOf(receive(ports, waitMs, 0, true)), 'subscription_not_found');
  }
});

test('ready messages do not wait for a slow partition, and its late messages are released', async () => {
  const silent = silentPort(2, true);
  const receiving = receive([portTo(1, 'message'), silent.port, portTo(3, 'message')], 0);
  await settled();
  clock.tick(250);
  assert.equal(await receiving, [1, 3]);
  silent.respond();
  await settled();
  assert.equal(givenBack.splice(0), [2]);
});

test('a wait that ends without messages leaks no memory', async () => {
  const waitInVain = async () => {
    const ports = [portTo(1, 'nothing', false), portTo(2, 'nothing', false)];
    const target = new RoutingTarget({ id: 1, kind: 'subscription' } as never, ports, () => false);
    const receiving = {
      ...tools(),
      roundRobin: 0,
      after: (...asked: Parameters<After>) => after(...asked),
      giveBack,
    };
    assert.equal(await receiveMessages(target, { ...request, waitMs: 1_000 }, receiving), []);
    return new WeakRef(receiving.after);
  };
  const known = await waitInVain();
  await settled();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  assert.is(known.deref(), undefined);
});

test('a waiting consumer does not wait for a slow partition once another has delivered', async () => {
  const silent = silentPort(2, false);
  const receiving = receive([portTo(1, 'message', false), silent.port], 1_000);
  await settled();
  clock.tick(250);
  assert.equal(await receiving, [1]);
  silent.respond();
  await settled();
  assert.equal(givenBack.splice(0), [2]);
});

test('each receive starts at another partition', async () => {
  const all = [1, 2, 3].map((partition) => portTo(partition, 'message'));
  assert.equal(
    [await receive(all, 0, 1), await receive(all, 0, 5)],
    [
      [2, 3, 1],
      [3, 1, 2],
    ],
  );
});

/** Waits for pending promise callbacks. */
function settled(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

test.run();
