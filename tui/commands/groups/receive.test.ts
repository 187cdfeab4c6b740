import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  problem,
  type ScriptedResponse,
  withScriptedNode,
} from '../../client/test/scripted-node.ts';
import { startCommandLine } from '../test/with-commands.ts';

const times = { leaseUntil: '2030-01-01T00:00:30.000Z', publishedAt: '2030-01-01T00:00:00.000Z' };
const message = {
  id: '1-1',
  lease: 'l',
  attempt: 1,
  contentType: 'application/json',
  payload: 7,
  ...times,
};
const one: ScriptedResponse = { body: { messages: [message] } };
/** The transport does not retry this error without a `Retry-After`, so it reaches the command. */
const outage = problem('storage_full');

/** Runs `queue receive` against a node that gives these responses in order. */
async function receiveFrom(responses: ScriptedResponse[], options: string) {
  let result!: Awaited<ReturnType<typeof startCommandLine>['ended']>;
  await withScriptedNode(
    () => responses.shift()!,
    async ({ url }) => {
      result = await startCommandLine(`queue receive q --raw ${options} --url ${url} --token x`)
        .ended;
    },
  );
  return result;
}

test('receive retries during an outage once a node has responded, and says so once', async () => {
  const { exitCode, out, err } = await receiveFrom(
    [one, outage, outage, one],
    '--count 2 --timeout 1h',
  );
  assert.equal([exitCode, out], [0, '7\n7\n']);
  assert.match(err, /^[^\n]*; trying again\n$/);
});

test('receive fails at once if no node has responded, or if a retry would come after --timeout', async () => {
  for (const { err } of [
    await receiveFrom([outage, one], '--timeout 1h'),
    await receiveFrom([one, outage, one], '--count 2 --timeout 0'),
  ]) {
    assert.match(err, /^chasqui: .*storage_full/);
  }
});

test.run();
