// The table of incidents. Each row stages a real incident with a known cause, and asks
// `chasqui why` about it. Rows wait in real time, so several files share them.
// `INCIDENT=link npm test -- incidents` runs the rows whose names contain that text.
import type { NodeSettings } from '../../main.ts';
import { testUnless } from '../rig/test-unless.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { checkIncident, expectWhy, type Incident } from './incident.ts';
import type { WithTwin } from './no-harm.ts';
import { type Scene, withScene } from './scene.ts';

const isChosen = (name: string) => name.includes(process.env.INCIDENT ?? '');

/** Adds a test. A skipped one is reported at once, with its own reason. */
export function row(
  name: string,
  reasonToSkip: string | undefined,
  body: () => Promise<void>,
): void {
  const reason = isChosen(name) ? reasonToSkip : 'INCIDENT chooses other rows';
  const test = testUnless(reason);
  test(name, body);
  if (reason !== undefined) {
    test.run();
  }
}

export const titleOf = ({ name }: { name: string }) =>
  `${name}: why names the cause and nothing else, and its advice does no harm and repairs it`;

export function onOneNode(
  settings: Partial<NodeSettings>,
  body: (scene: Scene, node: NodeProcess) => Promise<void>,
): Promise<void> {
  return withNodeProcess({ webhookAllow: ['127.0.0.1'], ...settings }, (node) => {
    const access = { nodes: [node.address], token: node.token, onCallToken: node.adminToken };
    return withScene(access, (scene) => body(scene, node));
  });
}

function checkOnOneNode(incident: Incident): Promise<void> {
  const withTwin: WithTwin = (body) =>
    onOneNode({}, async (twin) => body(twin, await expectWhy((await incident.stage(twin)).causes)));
  return onOneNode({}, async (scene) =>
    checkIncident(scene, await incident.stage(scene), withTwin),
  );
}

/** Adds a row for each incident that needs only one node. */
export function rowsOnOneNode(incidents: readonly Incident[]): void {
  for (const incident of incidents) {
    row(titleOf(incident), undefined, () => checkOnOneNode(incident));
  }
}
