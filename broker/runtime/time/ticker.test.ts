import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../test/with-runtime.ts';

/** Moves the clock by `ms` in small steps, and returns the number of the node's ticks. */
async function ticksIn({ runtime, clock }: RuntimeRig, ms: number): Promise<number> {
  let ticks = 0;
  runtime.addHooks({ tickQuotas: () => void ticks++ });
  for (let passed = 0; passed < ms; passed += 50) {
    clock.tick(50);
    await new Promise(setImmediate);
  }
  return ticks;
}

test('an idle node wakes once a second', () =>
  withRuntime(async (rig) => {
    await ticksIn(rig, 3_000);
    assert.is(await ticksIn(rig, 10_000), 10);
  }));

test('an input of a partition ends the rest, even if it has no effect', () =>
  withRuntime(async (rig) => {
    await ticksIn(rig, 3_000);
    rig.runtime.queueRunners[0]!.notify({ type: 'tick' });
    assert.is(await ticksIn(rig, 500), 10);
  }));

test('a resting node meets a deadline within 50 ms', () =>
  withRuntime(async (rig) => {
    const machine = rig.runtime.queueRunners[0]!.machine!;
    const nextDeadline = rig.clock.now() + 5_230;
    Object.defineProperty(machine, 'nextDeadline', { value: nextDeadline });
    assert.ok((await ticksIn(rig, 5_200)) < 45);
    assert.is(await ticksIn(rig, 50), 1);
  }));

test('a busy node checks for due checkpoints twice per second, and not at each tick', () =>
  withRuntime(async (rig) => {
    const { span } = rig.runtime.queueRunners[0]!.log;
    let checks = 0;
    span.dueTrim = () => void checks++;

    rig.runtime.queueRunners[0]!.notify({ type: 'tick' });
    assert.is(await ticksIn(rig, 1_000), 20);
    assert.is(checks, 2);
  }));

test.run();
