import type { MachineClock } from '../../runtime/time/clock.ts';
import type { Random } from './random.ts';
import type { World } from './world.ts';

/** Returns the clocks of a simulated machine, whose date can be set. Timers stop when `isOver` returns true. */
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
        if (isOff || isOver()) return;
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
 * In half of all seeds, sets the date of one machine or of all by up to a day, and restores it at the end. No jump
 * lasts a minute, so no node may follow it.
 */
export async function setClocks(
  world: Pick<World, 'isEnding' | 'time'>,
  random: Random,
  machines: readonly { setAheadMs: number }[],
  count: (fault: string) => void,
): Promise<void> {
  const meanMs = random.pick([300, 2_000]);
  if (random.chance(0.5)) return;
  while (!world.isEnding) {
    await world.time.wait(random.between(1, 2 * meanMs));
    const aheadMs = random.chance(0.3) ? 0 : random.between(-dayMs, dayMs);
    const struck = random.chance(0.3) ? machines : [random.pick(machines)];
    for (const machine of struck) machine.setAheadMs = aheadMs;
    count('clock set');
  }
  for (const machine of machines) machine.setAheadMs = 0;
}
