// The table of incidents on a screen of 80×24. Home names each cause, and at most three keys start
// the broker's repair.
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { detailsOf, keyEvents, TestScreen } from '../../../tui/screen/test/with-screen.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { Scene } from './scene.ts';

interface OnScreen {
  /** The words of the selected cause's details in the first frame. */
  readonly names: RegExp;
  /**
   * The keys, and the text after them. They repair the incident, or open the view about a cause
   * outside the broker.
   */
  readonly keys: string;
  readonly shows: RegExp;
  /** The queue whose messages are all acked after the keys, because no problem is left. */
  readonly finishes?: string;
}

const redriven = { keys: 'M<enter>', shows: /✔ \d+ dead letters/ };
const nodesShown = { keys: '<enter>', shows: /\[4 cluster\]/ };

const expected: Readonly<Record<string, OnScreen>> = {
  'a broken worker': {
    names: /EROFS.*All 60 failed attempts were on web-3/,
    keys: 'R',
    shows: /60 messages ready now/,
  },
  'a bad field value': { names: /amount # is not valid.*have currency JPY/, ...redriven },
  'a bad job name': { names: /handler is not a function.*name payout/, ...redriven },
  'two causes at once': { names: /EROFS.*on web-3/, ...redriven },
  'failures by chance': {
    names: /^(?!.*All \d+).*timeout after # ms/,
    ...redriven,
    finishes: 'payments',
  },
  'one error in 120 queues': {
    names: /smtp 421 try later.*120 queues.* 1,440 waiting for a retry, 120 on the last attempt/,
    keys: 'R<enter>',
    shows: /1,440 messages ready now in 120 queues/,
  },
  'a hung worker': {
    names: /holds a message too long.*:\d+ has held.*restart their workers/,
    keys: 'b<down><enter>',
    shows: /cannot ack it/,
    finishes: 'reports',
  },
  'no workers': {
    names: /no consumers.* 50 waiting.*Start the workers/,
    keys: '<enter>',
    shows: /▸ ! +invoices/,
  },
  'a blocked key': { names: /Blocked key "order-7"/, keys: 'R', shows: /1 message ready now/ },
  'a key at its limit': {
    names: /Key "acme" has \d+ leased.*O options/,
    keys: 'O',
    shows: /queue update exports/,
  },
  "a webhook's target down": {
    names: /is down.*HTTP 503/,
    keys: '<enter>',
    shows: /▸ ✖ +shipments/,
  },
  'a full quota': {
    names: /quota of bob is full.*topic camera/,
    keys: '<enter>',
    shows: /▸ .*bob/,
  },
  'a used-up memory budget': {
    names: /memory budget "uploads".*Send fewer large requests/,
    ...nodesShown,
  },
  'a full disk': { names: /The disk of node1 is full.*Enlarge the disk/, ...nodesShown },
  'a full disk after a restart': {
    names: /The disk of node1 is full.*purge a backlog/,
    ...nodesShown,
  },
  'a dead node': { names: /n3 does not respond.*Start the node.*Your data is safe/, ...nodesShown },
  'a cut-off node': { names: /n3 is cut off.*Repair the network/, ...nodesShown },
  'one broken link': { names: /link between n1 and n3 is broken.*Repair the route/, ...nodesShown },
  'two dead nodes of three': {
    names: /n[23] does not respond.*Start the node/,
    ...nodesShown,
  },
};

async function withHome(
  { access }: Scene,
  body: (ui: TestScreen) => Promise<unknown>,
): Promise<void> {
  await using client = await connect({ nodes: access.nodes[0]!, token: access.onCallToken });
  await using ui = new TestScreen(client);
  await ui.resize(80, 24);
  await body(ui);
}

/** Fails unless home names the cause of the staged incident, and its keys help. */
export function expectOnScreen(incident: { readonly name: string }, scene: Scene): Promise<void> {
  const { names, keys, shows, finishes } = expected[incident.name]!;
  return withHome(scene, async (ui) => {
    await waitUntil(`the details say ${names}`, () => names.test(detailsOf(ui)), {
      seen: () => ui.text,
    });
    assert.match(ui.text, /▸ [✖!].*Queues.*Topics/s);
    assert.ok(keyEvents(keys).length <= 3);
    for (const key of keys.match(/<\w+>|./g)!) {
      await ui.press(key);
    }
    await ui.until(shows);
    if (finishes !== undefined) {
      await scene.allDone(finishes);
    }
  });
}

export function expectCalmHome(scene: Scene): Promise<void> {
  return withHome(scene, (ui) => ui.until(/✔ Nothing needs attention.*newsletter/s));
}
