// A dead letter that has moved by `deadTo` stays a failure of the queue that it left, for an hour.
// That ends sooner if somebody has emptied the target by hand, as it does for dead letters that are
// purged or redriven.
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { QueueRunner } from '../../runtime/partition/partition-runner.ts';
import type { CatalogService } from '../catalog-service.ts';

/**
 * The interval between two checks of a target is this part of the time since the last move, but at
 * least a second.
 */
const interval = { part: 0.02, msMin: 1_000 };

/** The monotonic time of each group's next check. */
const nextChecks = new WeakMap<DeliveryGroup, number>();

/** Starts the checks that are due in a partition. */
export function checkDeadLetterTargets(catalog: CatalogService, runner: QueueRunner): void {
  const { attempts } = runner.machine!;
  const { runtime } = catalog;
  for (const group of runner.log.state.moving) {
    const moved = attempts.movedOf(group.id, runtime.now);
    if (moved === undefined || runtime.steadyNow < (nextChecks.get(group) ?? 0)) {
      continue;
    }
    const { count, lastAt } = moved;
    nextChecks.set(group, Number.POSITIVE_INFINITY);
    const end = (isEmptied: boolean) => {
      if (isEmptied && moved.count === count) {
        attempts.forgetMoved(group.id);
      }
      nextChecks.set(
        group,
        runtime.steadyNow + Math.max(interval.msMin, interval.part * (runtime.now - lastAt)),
      );
    };
    isEmptiedByHand(catalog, group.definition.deadTo ?? '').then(end, () => end(false));
  }
}

/**
 * Whether a queue is empty or gone. A queue with a consumer is always empty, which does not mean
 * that somebody has seen its messages.
 */
async function isEmptiedByHand({ state, ports }: CatalogService, name: string): Promise<boolean> {
  const target = state.queues.get(name);
  if (target === undefined) {
    return true;
  }
  const [part] = await ports.ofName(name).query({ type: 'groups', ids: [target.id] });
  if (part === undefined || target.options.webhook !== undefined) {
    return false;
  }
  const { ready, leased, scheduled } = part.counts;
  return ready + leased + scheduled + part.consumers.length === 0;
}
