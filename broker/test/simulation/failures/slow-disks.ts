import { calmProfile } from '../../replication/replica-profile.ts';
import type { Profile } from '../profile.ts';
import type { Random } from '../random.ts';
import type { SimulatedDisk } from '../simulated-disk.ts';
import type { World } from '../world.ts';

/** Whether a seed of a cluster has slow disks, and whether they are its only fault. */
export function slowDisksOf(seed: number): 'alone' | 'among others' | undefined {
  if (seed % 10 === 3) {
    return 'alone';
  }
  return seed % 10 === 6 || seed % 10 === 8 ? 'among others' : undefined;
}

/**
 * Removes the other faults from a profile, and gives a slow replica the time to come and go. Few
 * clients keep that cheap.
 */
export function withOnlySlowDisks(profile: Profile): Profile {
  const { network, coordinator } = calmProfile;
  const clients = {
    producers: profile.producers.slice(0, 1),
    consumers: profile.consumers.slice(0, 1),
    clientMs: 100,
  };
  const calm = { network, coordinator, faultEveryMs: 0 };
  return {
    ...profile,
    ...clients,
    ...calm,
    topics: undefined,
    guests: [],
    copies: 3,
    durationMs: 50_000,
  };
}

/** Slows one disk, sometimes two, until the run ends. Each is slow all the time, or in bursts. */
export async function slowDisks(
  world: Pick<World, 'isEnding' | 'time'>,
  random: Random,
  disks: readonly SimulatedDisk[],
  count: (fault: string) => void,
): Promise<void> {
  const slow = async (disk: SimulatedDisk, own: Random) => {
    const slowMs = own.pick([100, 250, 800, 5_000]);
    const gapMsMax = own.pick([0, 2_000, 8_000]);
    disk.isFaulty = true;
    while (!world.isEnding) {
      disk.slowMs = slowMs;
      count(gapMsMax === 0 ? 'slow disk' : 'slow disk in a burst');
      await world.time.wait(own.between(500, 7_000));
      disk.slowMs = 0;
      if (gapMsMax > 0) {
        await world.time.wait(own.between(gapMsMax / 4, gapMsMax));
      }
    }
  };
  const struck = new Set([
    random.pick(disks),
    ...(random.chance(0.25) ? [random.pick(disks)] : []),
  ]);
  await Promise.all([...struck].map((disk) => slow(disk, random.fork())));
}
