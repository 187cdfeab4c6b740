import { randomUUID } from 'node:crypto';
import { parseZooKeeperUrl } from '../coordinator/zookeeper/parse-zookeeper-url.ts';
import { ZooKeeperCoordinator } from '../coordinator/zookeeper/zookeeper-coordinator.ts';
import { RecoveryRefusal } from '../core/cluster/recovery/combine-store-reports.ts';
import type { RecoveryPlan } from '../core/cluster/recovery/plan-recovery.ts';
import type { CoordinatorView } from '../core/cluster/recovery/store-admission.ts';
import {
  applyRecoveryPlan,
  prepareRecovery,
  type RecoveryOptions,
} from '../runtime/recovery/recover-cluster.ts';
import { systemAfter, withinTime } from '../runtime/time/clock.ts';
import { replaceSecret } from './replace-secret.ts';

export type { RecoveryPlan };

/** How long an operator's command waits for ZooKeeper's first response. */
const responseTimeoutMs = 15_000;
/** How long it waits for the ZooKeeper that the stores remember, which is often gone. */
const elsewhereMs = 5_000;

type PlanOptions = Pick<
  RecoveryOptions,
  'nodes' | 'copies' | 'minInSync' | 'partitions' | 'waitMs' | 'say'
>;

/**
 * Opens a ZooKeeper session that does not register as a node. Its calls reject when `signal`
 * aborts.
 */
export function openOperatorSession(
  coordinatorUrl: string,
  secret: string,
  signal: AbortSignal | undefined,
) {
  const ended = Promise.withResolvers<never>();
  ended.promise.catch(() => {});
  const abort = () => ended.reject(signal?.reason);
  signal?.addEventListener('abort', abort);
  if (signal?.aborted) {
    abort();
  }
  const options = {
    ...parseZooKeeperUrl(coordinatorUrl),
    node: 'operator',
    secret,
    onFailure: ended.reject,
  };
  const coordinator = new ZooKeeperCoordinator(options);
  coordinator.open(() => {});
  const calls = coordinator.recovery;
  const unlessEnded = <T>(work: Promise<T>) => Promise.race([work, ended.promise]);
  const inspect = () =>
    unlessEnded(new Promise<CoordinatorView>((resolve) => calls.inspect(resolve)));
  const inspectWithin = (ms: number) => withinTime(systemAfter, ms, inspect());
  const inspectAt = async (other: string): Promise<CoordinatorView | undefined> => {
    using session = openOperatorSession(other, secret, signal);
    return await session.inspectWithin(elsewhereMs).catch(() => undefined);
  };
  return {
    inspect,
    inspectWithin,
    /** Collects the nodes' reports, and returns the plan. Undefined if nothing is lost. */
    async plan(given: PlanOptions): Promise<RecoveryPlan | undefined> {
      if ((await inspectWithin(responseTimeoutMs)) === undefined) {
        throw new RecoveryRefusal(
          `ZooKeeper does not respond at ${coordinatorUrl}. Start it, or correct --coordinator.`,
        );
      }
      return unlessEnded(
        prepareRecovery({
          ...given,
          id: randomUUID(),
          coordinatorUrl,
          calls,
          after: systemAfter,
          inspectAt,
        }),
      );
    },
    carryOut: (plan: RecoveryPlan) => unlessEnded(applyRecoveryPlan(plan, calls)),
    [Symbol.dispose]() {
      signal?.removeEventListener('abort', abort);
      coordinator.close();
    },
  };
}

/** Replaces the secret of a stopped cluster in ZooKeeper, and returns the number of znodes. */
export const replaceClusterSecret = (
  coordinatorUrl: string,
  oldSecret: string,
  secret: string,
): Promise<number> => replaceSecret(parseZooKeeperUrl(coordinatorUrl), oldSecret, secret);
