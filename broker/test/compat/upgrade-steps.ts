import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { useQueue, useTopic } from './forwarded-calls.ts';
import { type Operator, operateUnderLoad, type ThreeNodes } from './operator.ts';
import type { Release } from './releases.ts';

const refusal = `feature level ${supportedFeatureLevel}`;

type Step = (operator: Operator, nodes: ThreeNodes, old: Release) => Promise<void>;

/** Upgrades all nodes while the feature level is held, and then returns them to the old release. */
export async function upgradeAndGoBack(operator: Operator, nodes: ThreeNodes, old: Release): Promise<void> {
  const [n1, n2, n3] = nodes;
  const holding = ['--max-feature-level', `${old.featureLevel}`];

  // One node holds the level for the whole cluster.
  await operator.restart(n1, 'new', holding);
  await operator.restart(n2, 'new');
  await operator.restart(n3, 'new');
  await operator.letLead(n3);
  await operator.use(n2, useQueue);
  assert.is((await operator.status(n3)).featureLevel, old.featureLevel);

  // An old node forwards to new leaders, and later leads with their entries and checkpoints.
  await operator.restart(n1, old);
  await operator.whileDrained(n1, async () => {
    await operator.use(n1, useQueue);
    await operator.use(n1, useTopic);
  });
  await operator.restart(n2, old);
  await operator.restart(n3, old);
  assert.is((await operator.status(n3)).featureLevel, old.featureLevel);
}

/** Upgrades the nodes one by one. The feature level then rises, and the old release is refused. */
export async function upgrade(operator: Operator, nodes: ThreeNodes, old: Release): Promise<void> {
  const [n1, n2, n3] = nodes;

  // A new node forwards to old leaders.
  await operator.restart(n1, 'new');
  await operator.whileDrained(n1, async () => {
    await operator.use(n1, useQueue);
    await operator.use(n1, useTopic);
  });
  await operator.restart(n2, 'new');
  assert.is((await operator.status(n2)).featureLevel, old.featureLevel);
  await operator.restart(n3, 'new');
  for (const node of nodes) {
    await operator.until('the level rises', node, ({ featureLevel }) => featureLevel === supportedFeatureLevel);
  }
  await operator.tryTooOld(n3, old, refusal);
}

/** Takes three nodes of an old release through the steps, under MQTT sessions, a schedule and key order. */
export async function runUnderLoad(old: Release, steps: readonly Step[]): Promise<void> {
  const { history, mqtt } = await operateUnderLoad({ release: old, mqtt: true, refusal }, async (operator, nodes) => {
    for (const step of steps) await step(operator, nodes, old);
  });
  console.log(mqtt);
  assert.match(mqtt!, /QoS 1 sent \d{3}/, 'the devices were busy');
  assert.ok(history.deliveries.filter(({ group }) => group === 'keyed').length > 100, 'the ordered queue was busy');
  assert.ok(history.schedules[0]!.runs.length > 10, 'the schedule ran');
}
