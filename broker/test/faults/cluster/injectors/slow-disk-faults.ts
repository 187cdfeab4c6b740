import { slowStoreSettings } from '../../../../core/cluster/replica/slow-store-detector.ts';
import { FlapDetector } from '../../../rig/cluster/flap-detector.ts';
import type { SlowDisk } from '../../../rig/disks/slow-disk.ts';
import { waitUntil } from '../../../rig/wait-until.ts';
import type { Random } from '../../../simulation/random.ts';
import { now } from '../cluster-client.ts';
import type { Fault, Storm } from '../storm.ts';

const pollMs = 300;

export const slowDisk: Fault = (storm, random) =>
  slowOneDisk(storm, random, 'disk: slow', async (disk, delayMs) => {
    disk.delay(delayMs);
    await storm.endure(random.between(15_000, 40_000));
  });

export const slowDiskInBursts: Fault = (storm, random) =>
  slowOneDisk(storm, random, 'disk: slow in bursts', async (disk, delayMs) => {
    for (let burst = 0; burst < 6; burst++) {
      disk.delay(delayMs);
      await storm.hold(random.between(2_000, 6_000));
      disk.heal();
      await storm.hold(random.between(1_000, 6_000));
    }
  });

/** Lets `slow` work on the disk of one node, heals that disk, and waits for the node's return. */
async function slowOneDisk(
  storm: Storm,
  random: Random,
  kind: string,
  slow: (disk: SlowDisk, delayMs: number) => Promise<void>,
): Promise<boolean> {
  const node = storm.anyFree(
    random,
    ({ slowDisk, database }) => slowDisk !== undefined && database === undefined,
  );
  if (node === undefined) {
    return false;
  }
  const delayMs = random.pick([250, 800, 6_000]);
  await storm.holding([node], async () => {
    storm.strike(kind, `${node.name}, ${delayMs} ms for a sync`, storm.map.keptBy(node.name));
    using _watch = watchReturns(storm, node.name);
    await slow(node.slowDisk!, delayMs).finally(() => node.slowDisk!.heal());
  });
  // After some relapses the node waits longer than the end of a run allows for healing.
  const isBack = async () => {
    await storm.map.refresh();
    return (
      !storm.map.keepsAny(node.name) ||
      storm.map.partitions.some((one) => storm.map.isInSync(one, node.name))
    );
  };
  const patience = { deadlineMs: slowStoreSettings.returnAfterMsMax, everyMs: pollMs };
  await waitUntil('the slow node is back', isBack, patience).catch(() =>
    storm.log(`${node.name} has not returned`),
  );
  return true;
}

/**
 * Reports a node that comes and goes. Only a fault that is alone is judged, because others make the
 * node stand in.
 */
function watchReturns(storm: Storm, node: string): Disposable {
  const returns = new FlapDetector();
  return setInterval(() => {
    if (!storm.isAlone) {
      return;
    }
    for (const partition of storm.map.keptBy(node)) {
      const text = returns.saw(partition, node, storm.map.isInSync(partition, node), now());
      if (text !== undefined) {
        storm.anomalies.push({ kind: 'comesAndGoes', text });
      }
    }
  }, pollMs);
}
