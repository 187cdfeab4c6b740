import type { Profile } from '../profile.ts';
import { Random } from '../random.ts';
import { RunningImage } from '../running-image.ts';
import type { SimulationOptions } from '../simulation-types.ts';
import type { DiskMishap, StruckCluster } from './disk-mishap.ts';
import { FullDisks, forFullDisks } from './full-disks.ts';

function kindOf(seed: number, options: SimulationOptions): SimulationOptions['diskMishap'] {
  const { cluster, change, unique, deadTo, disaster, restores, diskMishap } = options;
  if (diskMishap !== undefined || !cluster || change || unique || deadTo || disaster || restores) {
    return diskMishap;
  }
  if (seed % 10 === 9) {
    return 'full disks';
  }
  return seed % 20 === 11 ? 'image' : undefined;
}

/** Adapts a profile to the seed's mishap, if it has one. */
export function forDiskMishap(seed: number, options: SimulationOptions, drawn: Profile): Profile {
  return kindOf(seed, options) === 'full disks' ? forFullDisks(drawn) : drawn;
}

export function diskMishapOf(
  seed: number,
  options: SimulationOptions,
  cluster: StruckCluster,
): DiskMishap | undefined {
  const kind = kindOf(seed, options);
  const Mishap = kind === 'image' ? RunningImage : FullDisks;
  return kind && new Mishap(cluster, new Random(seed + 64));
}
