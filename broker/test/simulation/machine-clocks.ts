import type { MachineClock } from '../../runtime/time/clock.ts';
import type { Profile } from './profile.ts';
import type { Random } from './random.ts';
import type { SimulationOptions } from './simulation-types.ts';
import type { World } from './world.ts';

/**
 * Returns the clocks of a simulated machine, whose date can be set. Timers stop when `isOver`
 * returns true.
 */
export function machineClockOf(
  time: { readonly now: number; plan(delayMs: number, happen: () => void): unknown },
  aheadMs: () => number,
  isOver: () => boolean,
): MachineClock {
  return {
    date: () => Math.floor(time.now) + aheadMs(),
    steady: () => time.now,
    every: (intervalMs, callback) => {
      let isOff = false;
      const again = () => {
        if (isOff || isOver()) {
          return;
        }
        callback();
        time.plan(intervalMs, again);
      };
      time.plan(intervalMs, again);
      return () => {
        isOff = true;
      };
    },
  };
}

const dayMs = 86_400_000;

/**
 * In half of all seeds, sets the date of one machine or of all by up to a day, and restores it at
 * the end. No jump lasts a minute, so no node may follow it.
 */
export async function setClocks(
  world: Pick<World, 'isEnding' | 'time'>,
  random: Random,
  machines: readonly { setAheadMs: number }[],
  count: (fault: string) => void,
): Promise<void> {
  const meanMs = random.pick([300, 2_000]);
  if (random.chance(0.5)) {
    return;
  }
  while (!world.isEnding) {
    await world.time.wait(random.between(1, 2 * meanMs));
    const aheadMs = random.chance(0.3) ? 0 : random.between(-dayMs, dayMs);
    const struck = random.chance(0.3) ? machines : [random.pick(machines)];
    for (const machine of struck) {
      machine.setAheadMs = aheadMs;
    }
    count('clock set');
  }
  for (const machine of machines) {
    machine.setAheadMs = 0;
  }
}

/**
 * The error of a clock that is wrong at a start. It is longer than the delays and times to live of
 * a run.
 */
const wrongAtStartMs = 5_000;

/**
 * The error of the clock that is wrong at a start in this seed, or 0. Only plain runs of a cluster
 * have one.
 */
export function wrongClockMsOf(seed: number, options: SimulationOptions): number {
  const { cluster, change, unique, deadTo, disaster, restores, diskMishap } = options;
  const isPlain =
    cluster && ![change, unique, deadTo, disaster, restores, diskMishap].some(Boolean);
  return isPlain && (seed % 20 === 2 || seed % 20 === 5) ? wrongAtStartMs : 0;
}

/**
 * Makes a profile long enough for both wrong clocks, and small enough for a dispute. It leaves out
 * topics, because the models of seeks and backfills take an entry's timestamp for the time by which
 * the leader has decided.
 */
export function forWrongClocks(profile: Profile): Profile {
  const shape = { nodes: 3, latecomers: 0, copies: 3, minInSync: 2 };
  return { ...profile, ...shape, topics: undefined, durationMs: 32_000, faultEveryMs: 4_000 };
}

/**
 * Gives one machine a clock that is ahead, later one that is behind, and kills all nodes each time.
 * Another node then stays down for a while, so that the wrong clock is not outvoted at once.
 */
export async function startWithWrongClock(
  world: Pick<World, 'isEnding' | 'time'>,
  random: Random,
  machines: readonly { wrongAtStartMs: number; crash(): void }[],
  count: (fault: string) => void,
): Promise<void> {
  const wrong = random.pick(machines);
  const late = random.pick(machines.filter((machine) => machine !== wrong));
  for (const aheadMs of [wrongAtStartMs, -wrongAtStartMs]) {
    await world.time.wait(random.between(1_000, 3_000));
    if (world.isEnding) {
      return;
    }
    wrong.wrongAtStartMs = aheadMs;
    for (const machine of machines) {
      machine.crash();
    }
    count('wrong clock at a start');
    const until = world.time.now + random.between(10_000, 14_000);
    while (!world.isEnding && world.time.now < until) {
      late.crash();
      await world.time.wait(10);
    }
  }
}
