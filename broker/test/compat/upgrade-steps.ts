import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import type { ServedNode } from '../faults/cluster/served-node.ts';
import { useDiagnosis, useQueue, useTopic } from './forwarded-calls.ts';
import { whileGuestConsumes } from './guest-consumer.ts';
import { type Operator, operateUnderLoad, type ThreeNodes } from './operator.ts';
import { type Release, unpackRelease } from './releases.ts';

const refusal = `feature level ${supportedFeatureLevel}`;

type Step = (operator: Operator, nodes: ThreeNodes, old: Release) => Promise<void>;

/**
 * Upgrades all nodes while the feature level is held, and then returns the first to the old
 * release.
 */
export async function upgradeAndReturnFirst(
  operator: Operator,
  nodes: ThreeNodes,
  old: Release,
): Promise<void> {
  const [n1, n2, n3] = nodes;

  // One node holds the level for the whole cluster. It is the first new one, and forwards to old
  // leaders.
  await operator.restart(n1, 'new', ['--max-feature-level', `${old.featureLevel}`]);
  await forwardEverything(operator, n1);
  await operator.restart(n2, 'new');
  await operator.restart(n3, 'new');
  await operator.letLead(n3);
  await operator.use(n2, useQueue);
  assert.is((await operator.status(n3)).featureLevel, old.featureLevel);

  // An old node leads with the entries and checkpoints of new leaders, and forwards to them.
  await operator.restart(n1, old);
  await forwardEverything(operator, n1);
  assert.is((await operator.status(n2)).featureLevel, old.featureLevel);
}

/** Returns the second and the third node to the old release. */
export async function returnOthers(
  operator: Operator,
  [, n2, n3]: ThreeNodes,
  old: Release,
): Promise<void> {
  await operator.restart(n2, old);
  await operator.restart(n3, old);
  assert.is((await operator.status(n3)).featureLevel, old.featureLevel);
}

/** Upgrades the first node, which is the last old one. */
export async function upgradeFirst(
  operator: Operator,
  nodes: ThreeNodes,
  old: Release,
): Promise<void> {
  await operator.restart(nodes[0], 'new');
  await expectNewLevel(operator, nodes, old);
}

/** Upgrades only the first node. */
export async function upgradeOne(
  operator: Operator,
  [n1]: ThreeNodes,
  old: Release,
): Promise<void> {
  await operator.restart(n1, 'new');
  await forwardEverything(operator, n1);
  assert.is((await operator.status(n1)).featureLevel, old.featureLevel);
}

/** Upgrades the nodes one by one. */
export async function upgrade(operator: Operator, nodes: ThreeNodes, old: Release): Promise<void> {
  const [, n2, n3] = nodes;
  await upgradeOne(operator, nodes, old);

  // The last old node leads new followers, and then forwards to new leaders.
  await operator.restart(n2, 'new');
  await forwardEverything(operator, n3);
  assert.is((await operator.status(n2)).featureLevel, old.featureLevel);

  await operator.restart(n3, 'new');
  await expectNewLevel(operator, nodes, old);
}

/** Lets a node lead, drains it, and makes every kind of call that it must then forward. */
function forwardEverything(operator: Operator, node: ServedNode): Promise<void> {
  return operator.whileDrained(node, async () => {
    await operator.use(node, useQueue);
    await operator.use(node, useTopic);
    await operator.use(node, useDiagnosis);
  });
}

/**
 * Fails unless the cluster reaches today's feature level, and refuses a release with a lower one.
 */
async function expectNewLevel(operator: Operator, nodes: ThreeNodes, old: Release): Promise<void> {
  for (const node of nodes) {
    await operator.until(
      'the level rises',
      node,
      ({ featureLevel }) => featureLevel === supportedFeatureLevel,
    );
  }

  if (old.featureLevel < supportedFeatureLevel) {
    await operator.tryTooOld(nodes[2], old, refusal);
  }
}

/**
 * Takes three nodes of the previous release through the steps, under MQTT sessions, a schedule and
 * key order. Programs with the SDK of each release stay connected, and one consumes another user's
 * queue.
 */
export async function runUnderLoad(steps: readonly Step[]): Promise<void> {
  const old = unpackRelease();
  const { history, mqtt } = await operateUnderLoad({ release: old, refusal }, (operator, nodes) =>
    whileGuestConsumes(nodes, async () => {
      for (const step of steps) {
        await step(operator, nodes, old);
      }
    }),
  );
  console.log(mqtt);
  assert.match(mqtt!, /QoS 1 sent \d{3}/, 'the devices were busy');
  assert.ok(
    history.deliveries.filter(({ group }) => group === 'keyed').length > 100,
    'the ordered queue was busy',
  );
  assert.ok(history.schedules[0]!.runs.length > 10, 'the schedule ran');
}
