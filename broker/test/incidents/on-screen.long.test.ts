// The table of incidents on a screen of 80×24. Home names each cause, and at most three keys start the broker's repair.
// `INCIDENT=link npm test -- incidents/on-screen` runs the rows whose names contain that text.
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { detailsOf, keyEvents, TestScreen } from '../../../tui/screen/test/with-screen.ts';
import type { NodeSettings } from '../../main.ts';
import { FaultCluster, missingRoot } from '../faults/cluster/fault-cluster.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';
import { failingJobs } from './failing-jobs.ts';
import { fullDisks, onSmallDisk } from './full-disks.ts';
import { expectWhy, type Incident } from './incident.ts';
import { lostNodes } from './lost-nodes.ts';
import { type Scene, withScene } from './scene.ts';
import { stores } from './stores.ts';
import { waitingMessages } from './waiting-messages.ts';

interface OnScreen {
  /** The words of the selected cause's details in the first frame. */
  readonly names: RegExp;
  /** The keys, and the text after them. They repair the incident, or open the view about a cause outside the broker. */
  readonly keys: string;
  readonly answer: RegExp;
  /** The queue whose messages are all acked after the keys, because no fault is left. */
  readonly finishes?: string;
}

const redriven = { keys: 'M<enter>', answer: /✔ \d+ dead letters/ };
const nodesShown = { keys: '<enter>', answer: /\[4 cluster\]/ };

const expected: Readonly<Record<string, OnScreen>> = {
  'a broken worker': { names: /EROFS.*All 60 failures were on web-3/, keys: 'R', answer: /60 messages ready now/ },
  'a bad field value': { names: /amount # is not valid.*have currency JPY/, ...redriven },
  'a bad job name': { names: /handler is not a function.*name payout/, ...redriven },
  'two causes at once': { names: /EROFS.*on web-3/, ...redriven },
  'failures by chance': { names: /^(?!.*All \d+).*timeout after # ms/, ...redriven, finishes: 'payments' },
  'one error in 120 queues': {
    names: /smtp 421 try later.*120 queues: 1,440 waiting for a retry, 120 on the last attempt/,
    keys: 'R<enter>',
    answer: /1,440 messages ready now in 120 queues/,
  },
  'a hung worker': {
    names: /holds a message too long.*:\d+ has held/,
    keys: 'b<down><enter>',
    answer: /cannot ack it/,
    finishes: 'reports',
  },
  'no workers': { names: /No consumers, 50 waiting.*Start the workers/, keys: '<enter>', answer: /▸ ! +invoices/ },
  'a blocked key': { names: /Blocked key "order-7"/, keys: 'R', answer: /1 message ready now/ },
  'a key at its limit': { names: /Key "acme" is at its limit.*O options/, keys: 'O', answer: /queue update exports/ },
  "a webhook's target down": { names: /is down.*HTTP 503/, keys: '<enter>', answer: /▸ ✖ +shipments/ },
  'a full quota': { names: /quota of bob is full.*topic camera/, keys: '<enter>', answer: /▸ .*bob/ },
  'a used-up memory budget': { names: /memory budget "uploads".*Send fewer large requests/, ...nodesShown },
  'a full disk': { names: /The disk of node1 is full.*Enlarge the disk/, ...nodesShown },
  'a full disk after a restart': { names: /The disk of node1 is full.*purge a backlog/, ...nodesShown },
  'a dead node': { names: /n3 does not answer.*Start the node.*Your data is safe/, ...nodesShown },
  'a cut-off node': { names: /n3 is cut off.*Repair the network/, ...nodesShown },
  'one broken link': { names: /link between n1 and n3 is broken.*Repair the route/, ...nodesShown },
  'two dead nodes of three': { names: /n[23] does not answer.*newsletter.*Start the node/, ...nodesShown },
};

async function check<Given extends readonly unknown[]>(incident: Incident<Given>, scene: Scene, ...given: Given) {
  const { names, keys, answer, finishes } = expected[incident.name]!;
  const { causes } = await incident.stage(scene, ...given);
  await expectWhy(causes, scene.place.nodes.length > 1);
  await using client = await connect({ nodes: scene.place.nodes[0]!, token: scene.place.onCallToken });
  await using ui = new TestScreen(client);
  await ui.resize(80, 24);
  await waitUntil(`the details say ${names}`, () => names.test(detailsOf(ui)), { seen: () => ui.text });
  assert.match(ui.text, /Needs attention.*▸.*Queues.*Topics.*Live feed/s);
  assert.ok(keyEvents(keys).length <= 3);
  for (const key of keys.match(/<\w+>|./g)!) await ui.press(key);
  await ui.until(answer);
  if (finishes !== undefined) await scene.allDone(finishes);
}

function testIfChosen(title: string, reasonToSkip: string | undefined, body: () => Promise<void>): void {
  if (!title.includes(process.env.INCIDENT ?? '')) return;
  const test = testUnless(reasonToSkip);
  test(title, body);
  test.run();
}

function row({ name }: { name: string }, reasonToSkip: string | undefined, body: () => Promise<void>): void {
  testIfChosen(`${name}: home names the cause, and its keys help`, reasonToSkip, body);
}

function onOneNode(settings: Partial<NodeSettings>, body: (scene: Scene) => Promise<void>): Promise<void> {
  return withNodeProcess({ webhookAllow: ['127.0.0.1'], ...settings }, ({ address, token, adminToken }) =>
    withScene({ nodes: [address], token, onCallToken: adminToken }, body),
  );
}

for (const incident of [...failingJobs, ...waitingMessages])
  row(incident, undefined, () => onOneNode({}, (scene) => check(incident, scene)));

const lacksRoot = await missingRoot();

for (const incident of fullDisks)
  row(incident, lacksRoot, () => onSmallDisk((scene, node) => check(incident, scene, node)));

const shape = { nodes: 3, more: 0, hasNetwork: true, hasSmallDisk: false, partitions: 3, databases: false };

for (const incident of lostNodes) {
  row(incident, lacksRoot ?? missingPackage(...zookeeperPackages), async () => {
    const cluster = new FaultCluster(shape, console.log);
    try {
      await cluster.start();
      const nodes = cluster.nodes.map(({ url }) => url);
      const token = await registerUser(nodes[0]!);
      await withScene({ nodes, token, onCallToken: token }, (scene) => check(incident, scene, cluster));
    } finally {
      await cluster.close(false);
    }
  });
}

async function checkCalmHome(scene: Scene): Promise<void> {
  await using client = await connect({ nodes: scene.place.nodes[0]!, token: scene.place.onCallToken });
  await using ui = new TestScreen(client);
  await ui.resize(80, 24);
  await ui.until(/✔ Nothing needs attention.*newsletter/s);
}

for (const { name, packages, provide } of stores) {
  testIfChosen(`a healthy broker on ${name}: nothing on home needs attention`, missingPackage(...packages), () =>
    provide((settings) => onOneNode(settings, checkCalmHome)),
  );
}
