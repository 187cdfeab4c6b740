import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ConnectOptions } from '../connect.ts';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from '../test/scripted-node.ts';
import { type ClientRig, withClient } from '../test/with-client.ts';

type Fate = (accept: () => ScriptedResponse) => ScriptedResponse;

/**
 * Runs `body` with a client on the socket. `sendWith` sends one message, whose tries meet these
 * fates in turn.
 */
function withSocket(
  body: (
    rig: ClientRig,
    sendWith: (...fates: Fate[]) => Promise<unknown>,
    tries: ScriptedRequest[],
    log: ScriptedLog,
  ) => Promise<void>,
  options?: ConnectOptions,
): Promise<void> {
  const log = new ScriptedLog();
  const tries: ScriptedRequest[] = [];
  let fates: Fate[] = [];
  const script = (asked: ScriptedRequest) => {
    tries.push(asked);
    return fates.shift()?.(() => log.accept(asked)) ?? log.accept(asked);
  };
  const action = async (rig: ClientRig) => {
    const queue = rig.client.queue('q');
    rig.node.offerSocket();
    await waitUntil('the socket is used', () =>
      queue.send({ payload: 'warm' }).then(() => rig.node.socketCalls > 0),
    );
    const sendWith = (...given: Fate[]) => {
      fates = given;
      tries.length = 0;
      return queue.send({ payload: 'one' });
    };
    await body(rig, sendWith, tries, log);
  };
  return withClient(script, action, options);
}

test('a final refusal on the socket is not sent again', () =>
  withSocket(async ({ node }, sendWith, tries) => {
    const { code, requestId } = await rejection(sendWith(() => problem('forbidden')));
    assert.equal(
      [code, requestId, tries.length, node.socketCalls],
      ['forbidden', 'request-1', 1, 2],
    );
  }));

test('a temporary refusal on the socket counts as the first failure, and the retry has the same number and socket', () => {
  const failures: number[] = [];
  return withSocket(
    async ({ node }, sendWith, tries) => {
      await sendWith(() => problem('too_many_requests'));
      assert.equal([failures, tries.length, tries[1]!.body], [[1], 2, tries[0]!.body]);
      assert.equal([node.socketCalls, node.upgrades], [3, 1]);
    },
    { onRetry: (retry) => failures.push(retry.failures) },
  );
});

test('a send whose socket is lost after the work is stored once', () =>
  withSocket(async (_rig, sendWith, tries, log) => {
    await sendWith((accept) => ({ ...accept(), drop: true }));
    assert.equal(
      [tries.length, log.accepted.filter(({ payload }) => payload === 'one').length],
      [2, 1],
    );
  }));

test('a send whose socket is lost stays uncertain when its retry is refused', () =>
  withSocket(async (_rig, sendWith) => {
    const sent = sendWith(
      () => ({ drop: true }),
      () => problem('forbidden'),
    );
    assert.is((await rejection(sent)).code, 'outcome_unknown');
  }));

test('a token that expires on the socket is renewed, and the socket goes on with the new one', () => {
  let tokens = 0;
  return withSocket(
    async ({ node }, sendWith, tries) => {
      await sendWith(() => problem('token_expired'));
      await sendWith();
      assert.equal([tries[0]!.headers.authorization, node.socketCalls], ['Bearer t2', 4]);
    },
    { token: () => `t${++tokens}` },
  );
});

test.run();
