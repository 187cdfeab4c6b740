import { limits } from '../../../../proto/limits.ts';
import type { Router } from '../../../router/router-interface.ts';
import { countsOf, isLive } from '../models/naive-queue.ts';
import { areSeeksStalled } from './audit-contents.ts';
import { type LiveGroup, liveGroups } from './audit-groups.ts';
import type { Audited } from './audited.ts';

/**
 * After this long without a delivery, the remaining messages count as lost. Forgotten leases have
 * expired by then.
 */
const giveUpMs = 15_000;

/** Receives and acks all messages. Reports any message that cannot be received. */
export async function drain(simulation: Audited): Promise<void> {
  let gotAt = simulation.time.now;
  while (simulation.time.now - gotAt < giveUpMs) {
    await simulation.pass('a move', () => isMoved(simulation));
    const open = liveGroups(simulation).filter((group) => leftIn(group).length > 0);
    if (open.length === 0 || simulation.ledger.anomalies.length > 0) {
      return;
    }
    for (const group of open) {
      const isPurged = await purgeDeadAtLimit(simulation, group);
      if ((await take(simulation, group)) > 0 || isPurged) {
        gotAt = simulation.time.now;
      }
    }
  }
  const groups = liveGroups(simulation);
  const report = (isSubscription: boolean) => {
    const left = groups.filter((group) => group.isSubscription === isSubscription).flatMap(leftIn);
    const kind = isSubscription ? 'missed' : 'lost';
    if (left.length > 0) {
      simulation.ledger.report(kind, `never delivered: ${left.join(', ')}`);
    }
  };
  report(false);
  report(true);
}

function leftIn({ parts }: LiveGroup): string[] {
  return parts.flatMap(({ partition, queue }) =>
    queue.messages
      .filter(isLive)
      .map(({ offset, state }) => `${partition}-${offset} ${state} in ${queue.name}`),
  );
}

/** Whether all seeks have gone as far as they can without a consumer. */
function isMoved({ models, stateOf }: Audited): boolean {
  const states = [...models.keys()].map(stateOf);
  return states.every((state) => state !== undefined && areSeeksStalled(state));
}

/** Resumes the subscription if it is paused. */
async function resume(simulation: Audited, { name, parts }: LiveGroup): Promise<void> {
  if (!parts.some(({ queue }) => queue.isPaused)) {
    return;
  }
  const { world } = simulation;
  await simulation.wait(
    'a last resumption',
    world.call(`drain resumes ${name}`, (router) =>
      router.subscriptions.pause(world.actor, name, false),
    ),
  );
}

/** Purges the dead letters if they stop delivery. Returns whether it did. */
async function purgeDeadAtLimit(simulation: Audited, group: LiveGroup): Promise<boolean> {
  const { name, isSubscription, parts } = group;
  if (parts.every(({ queue }) => countsOf(queue).dead < limits.deadMax)) {
    return false;
  }
  const { world, ledger } = simulation;
  ledger.purgeAsked(name);
  await simulation.wait(
    'a last purge',
    world.call(`drain purges the dead letters of ${name}`, ({ queues, subscriptions }) =>
      (isSubscription ? subscriptions : queues).purge(world.actor, name, 'dead'),
    ),
  );
  return true;
}

/** Receives and acks one batch. Returns its size. */
async function take(simulation: Audited, group: LiveGroup): Promise<number> {
  await resume(simulation, group);
  const { name, isSubscription } = group;
  const callsOf = ({ queues, subscriptions }: Router) => (isSubscription ? subscriptions : queues);
  const { world, ledger, time } = simulation;
  const forever = new AbortController().signal;
  const request = { max: 50, waitMs: 300, leaseMs: 10_000, consumer: 'drain' };
  const askedAt = ledger.tick();
  const deliveries = await simulation.wait(
    'a last receive',
    world.call(`drain receives of ${name}`, (router) =>
      callsOf(router).receive(world.actor, name, request, forever),
    ),
  );
  if (deliveries === undefined || deliveries.length === 0) {
    return 0;
  }
  ledger.delivered(name, deliveries, { askedAt, now: time.now, leaseMs: request.leaseMs });
  for (const { lease } of deliveries) {
    ledger.settleAsked(lease, 'ack');
  }
  let left = deliveries.map(({ lease }) => lease);
  // A leader change refuses the acks without effect, so they are retried.
  while (left.length > 0) {
    left = await acknowledge(simulation, group, left);
  }
  return deliveries.length;
}

/** Acks the leases. Returns the leases that need a retry. */
async function acknowledge(
  simulation: Audited,
  group: LiveGroup,
  ack: readonly string[],
): Promise<string[]> {
  const { name, isSubscription } = group;
  const { world, ledger, time } = simulation;
  const settling = { ack, nack: [], reject: [], extend: [], release: [] };
  const results = await simulation.wait(
    'a last ack',
    world.call(`drain acks ${ack.length} of ${name}`, ({ queues, subscriptions }) =>
      (isSubscription ? subscriptions : queues).settle(world.actor, name, settling),
    ),
  );
  const again: string[] = [];
  for (const [index, result] of (results ?? []).entries()) {
    if (!('error' in result)) {
      ledger.recordSettleResult(ack[index]!, result, time.now);
    } else if (result.error.code === 'partition_unavailable') {
      again.push(ack[index]!);
    } else {
      ledger.report('settled wrongly', `a last ack is refused: ${result.error.code}`);
    }
  }
  return again;
}
