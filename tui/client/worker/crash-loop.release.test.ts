import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withCommands } from '../../commands/test/with-commands.ts';
import { type Chasqui, connect } from '../client.ts';
import { type AdvanceClock, withClock } from '../test/with-clock.ts';

const program = join(import.meta.dirname, '../test/crashing-consumer.js');

/**
 * Starts the program again whenever it ends, as a service manager does. The node's time passes only
 * after a crash, so no lease of a running consumer ends. Returns a function that stops it.
 */
function superviseConsumer(pass: AdvanceClock, ...args: string[]): () => Promise<void> {
  let isStopped = false;
  let child = spawn(process.execPath, [program, ...args], { stdio: 'inherit' });
  const running = (async () => {
    for (;;) {
      await once(child, 'exit');
      await pass(2_000);
      if (isStopped) {
        return;
      }
      child = spawn(process.execPath, [program, ...args], { stdio: 'inherit' });
    }
  })();
  return () => {
    isStopped = true;
    child.kill('SIGKILL');
    return running;
  };
}

/** Payloads of the dead letters after 30 messages were handled or given up by such a consumer. */
async function deadAfterCrashes(
  client: Chasqui,
  pass: AdvanceClock,
  maxAttempts: number,
  ...how: readonly string[]
): Promise<unknown[]> {
  const name = `${how.join('-')}-${maxAttempts}`;
  await client.queues.create({ name, leaseMs: 1_000, maxAttempts });
  const queue = client.queue(name);
  await queue.send(Array.from({ length: 30 }, (_, n) => ({ payload: n + 1 })));
  const stop = superviseConsumer(pass, name, ...how);
  try {
    const isOver = async () => {
      const { acked, dead } = (await queue.info()).counts;
      return acked + dead === 30;
    };
    await waitUntil(`${name} is empty`, isOver);
  } finally {
    await stop();
  }
  return (await queue.browse({ state: 'dead' })).messages.map(({ payload }) => payload);
}

test('a message that crashes its consumer each time is the only dead letter', () =>
  withClock((pass) =>
    withCommands(async () => {
      await using client = await connect();
      const dead = [
        await deadAfterCrashes(client, pass, 3, 'receive'),
        // Messages that only waited in the client's buffer keep their one attempt.
        await deadAfterCrashes(client, pass, 1, 'receive'),
        await deadAfterCrashes(client, pass, 3, 'work', '4'),
      ];
      assert.equal(dead, [[3], [3], [3]]);
    }),
  ));

test.run();
