import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { userPaths } from '../../../proto/http/paths.ts';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem, type Script } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import type { Retry } from './transport.ts';

const mine = new Error('I give up');
const onRetry = ({ failures }: Retry) => {
  if (failures >= 2) {
    throw mine;
  }
};
const refusing: Script = () => problem('partition_unavailable');

/** Runs `action` with a function that returns the errors that were printed so far. */
async function withPrinted(action: (printed: () => unknown[]) => Promise<void>): Promise<void> {
  const print = mock.method(console, 'error', () => {});
  await action(() => print.mock.calls.map((call) => call.arguments[1])).finally(() =>
    print.mock.restore(),
  );
}

test('a throw of onRetry ends a read with that error', () =>
  withClient(
    refusing,
    async ({ client, node }) => {
      assert.is(
        await client
          .queue('jobs')
          .info()
          .catch((error) => error),
        mine,
      );
      assert.is(node.asked.length, 2);
    },
    { onRetry },
  ));

test('a throw of onRetry ends a refused send with that error, and the next send is stored', () =>
  withClient(
    refusing,
    async ({ client, node }) => {
      assert.is(
        await client
          .queue('jobs')
          .send({ payload: 1 })
          .catch((error) => error),
        mine,
      );
      const log = new ScriptedLog();
      node.script = (asked) => log.accept(asked);
      await client.queue('jobs').send({ payload: 2 });
      assert.equal(
        log.accepted.map(({ payload }) => payload),
        [2],
      );
    },
    { onRetry },
  ));

test('a send that is given up after a lost response says that it may be stored', () =>
  withClient(
    () => ({ drop: true }),
    async ({ client, sends }) => {
      const error = await rejection(client.queue('jobs').send({ payload: 1 }));
      assert.equal([error.code, error.cause, sends().length], ['outcome_unknown', mine, 2]);
    },
    { onRetry },
  ));

test("in a worker's polls and acks, a throw of onRetry is printed, and the job is done", () =>
  withPrinted(async (printed) => {
    const queue = new ScriptedQueue('jobs');
    queue.push('job');
    const refusalsLeft = { receive: 2, settle: 2 };
    const script: Script = (asked) => {
      const call = asked.path.split('/').at(-1) as keyof typeof refusalsLeft;
      return refusalsLeft[call]-- > 0 ? refusing(asked) : queue.script(asked);
    };
    await withClient(
      script,
      async ({ client }) => {
        const worker = client.queue('jobs').work(() => {});
        await waitUntil('the job is acked', () => queue.leases('ack').length === 1);
        await worker.stop();
        assert.equal(printed(), [mine, mine]);
      },
      { onRetry },
    );
  }));

test('a worker goes on if onRetry gives up the renewal of its token', () =>
  withPrinted(async (printed) => {
    const queue = new ScriptedQueue('jobs');
    queue.push('job');
    let renewals = 0;
    const script: Script = (asked) => {
      const isRenewal = asked.path === userPaths.refresh;
      if (isRenewal && [2, 3].includes(++renewals)) {
        return refusing(asked);
      }
      if (isRenewal) {
        return { body: { accessToken: `t${renewals}`, expiresAt: '2999-01-01T00:00:00Z' } };
      }
      return asked.path.endsWith('/receive') && renewals < 4
        ? problem('token_expired')
        : queue.script(asked);
    };
    await withClient(
      script,
      async ({ client }) => {
        const worker = client.queue('jobs').work(() => {}, { onError: () => {} });
        await waitUntil('the job is acked', () => queue.leases('ack').length === 1);
        await worker.stop();
        assert.ok(printed().includes(mine));
      },
      { onRetry, token: undefined, refreshToken: 'r' },
    );
  }));

test.run();
