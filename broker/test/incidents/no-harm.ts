// The fourth check: a person runs every command that stands on its own line, and fixes nothing.
// That must not give more dead letters or fewer acks than on a twin broker with the same incident,
// which is left alone.
import * as assert from 'uvu/assert';
import { waitUntil } from '../rig/wait-until.ts';
import { type Printed, readOnlyCommands, type, wordsOf } from './on-call.ts';
import type { Scene } from './scene.ts';

/**
 * Stages the incident once more, and runs `body` with that broker and its response to `chasqui
 * why`.
 */
export type WithTwin = (body: (twin: Scene, why: Printed) => Promise<void>) => Promise<void>;

/** The acks of a busy broker over which the two are compared. */
const acksCompared = 200;

export async function expectNoHarm(
  leftAlone: Scene,
  why: Printed,
  withTwin: WithTwin | undefined,
): Promise<void> {
  const changing = await runReadOnlyCommands(why);
  // Commands that only read leave the broker alone, so it is its own twin.
  if (changing.length === 0) {
    return;
  }
  assert.ok(withTwin, `the row has no twin on which to try ${changing.join(' and ')}`);
  await withTwin(async (treated, itsWhy) => {
    const commands = await runReadOnlyCommands(itsWhy);
    assert.is(commands.length, changing.length, `the twin got other advice:\n${itsWhy.text}`);
    const control = await countFromNow(leftAlone);
    const outcome = await countFromNow(treated);
    for (const command of commands) {
      await type(...wordsOf(command));
    }
    const hasRun = async () => {
      const [one, other] = await Promise.all([control(), outcome()]);
      const isOver = one.acked >= acksCompared || (one.isIdle && other.isIdle);
      return isOver && ([one, other] as const);
    };
    const [alone, after] = await waitUntil('both brokers have worked or are idle', hasRun);
    const story = `after ${commands.join(' and ')}: ${JSON.stringify(after)}, left alone: ${JSON.stringify(alone)}`;
    assert.ok(after.dead <= alone.dead, `more dead letters ${story}`);
    // The brokers share a busy machine, so their speed differs even without harm.
    assert.ok(after.acked >= alone.acked / 2, `fewer acks ${story}`);
  });
}

/**
 * Runs the bare commands that only read, also those that they print. Returns the bare commands that
 * change something.
 */
async function runReadOnlyCommands(why: Printed): Promise<string[]> {
  const commands = new Set(why.bareCommands);
  for (const command of commands) {
    if (!readOnlyCommands.test(command)) {
      continue;
    }
    const printed = await type(...wordsOf(command));
    for (const further of printed.bareCommands) {
      commands.add(further);
    }
  }
  return [...commands].filter((command) => !readOnlyCommands.test(command));
}

/** Returns a function that counts the acks and dead letters of all queues from now on. */
async function countFromNow({ client }: Scene) {
  const count = async () => {
    const { queues } = await client.queues.list({ limit: 500 });
    const sum = (state: 'acked' | 'dead') =>
      queues.reduce((total, { counts }) => total + counts[state], 0);
    const isIdle = queues.every(
      ({ counts, consumers }) => counts.ready + counts.leased === 0 || consumers === 0,
    );
    return { acked: sum('acked'), dead: sum('dead'), isIdle };
  };
  const start = await count();
  return async () => {
    const { acked, dead, isIdle } = await count();
    return { acked: acked - start.acked, dead: dead - start.dead, isIdle };
  };
}
