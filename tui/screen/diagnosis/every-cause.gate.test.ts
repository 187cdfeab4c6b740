// Takes every row of the tables of causes through `queue why`, `chasqui why`, home, the map and the
// reference page. The node, its routes, the commands and the screen are real. Only the facts that
// the rules judge come from a case.

import { readFileSync } from 'node:fs';
import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderSurvey } from '../../../broker/router/lists/leader-survey.ts';
import { NodeRouter } from '../../../broker/router/node-router.ts';
import { readOnlyCommands } from '../../../broker/test/incidents/on-call.ts';
import { adviceOf, commandLines, generalAdvice } from '../../../proto/shared/diagnosis/advice.ts';
import { fullAdviceText } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { nodeRowOf, nodeRows } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import {
  causes,
  queueRowOf,
  shortSentenceOf,
} from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { commandForms } from '../../commands/command-form-registry.ts';
import { type CommandRig, withCommands } from '../../commands/test/with-commands.ts';
import { lineText } from '../terminal/styled-line.ts';
import { detailsOf, TestScreen } from '../test/with-screen.ts';
import { adviceText } from './advice-text.ts';
import { calmQueue, nodeCases, queueCases, secret } from './test/cause-cases.ts';

const onTerminal = { terminal: { stdout: true } };
const reference = readFileSync('docs/rules/why.md', 'utf8').split('\n');

/**
 * The causes whose JSON field `command` already changed something in the first release that had
 * them.
 */
const changedFromTheStart = [
  'full',
  'paused',
  'dead_not_moved',
  'key_at_limit',
  'failing',
  'dead_letters',
];

/** Fails unless a text has each of the parts. A full stop may give way to the next step. */
function expectParts(where: string, text: string, ...parts: string[]): void {
  for (const part of parts) {
    assert.ok(text.includes(part.replace(/\.$/, '')), `${where} lacks "${part}":\n${text}`);
  }
}

const referenceRow = (cause: string) =>
  reference.find((line) => line.startsWith(`| \`${cause}\` |`)) ?? '';

/** Opens a new screen of 80×24, and returns the words of home's details and of the map. */
async function captureScreen(): Promise<{ home: string; map: string }> {
  await using client = await connect({ context: 'ana' });
  await using ui = new TestScreen(client);
  await ui.until(/● live/);
  await ui.resize(80, 24);
  const home = detailsOf(ui);
  await ui.press('F');
  return {
    home,
    map: ui.frame.picture.panes[0]!.lines.map(lineText).join(' ').replace(/ +/g, ' '),
  };
}

async function checkQueueCause(cause: string, says: string, { run }: CommandRig): Promise<void> {
  const all = (await run('queue why q')).rows;
  // A harmless finding follows `keeping_up`, and is no cause of the broker.
  const isHarmless = all.at(-1).severity === 'fine';
  const rows = isHarmless ? all.slice(-1) : all;
  assert.equal(
    rows.map((row) => [row.cause, row.sentence]),
    [[cause, says]],
  );
  const [reason] = rows;
  const advice = adviceOf(reason, { noun: 'queue', name: 'q' });
  const { key, repair } = advice;
  const text = fullAdviceText(advice);
  if (key?.[0] === 'options') {
    assert.ok(
      commandForms['queue update'].fields.some(({ name }) => name === key[2]),
      `O has no field for ${cause}`,
    );
  }
  // A queue that waits for an unhealthy node gets the advice of that node's cause.
  const documented = referenceRow(cause === 'sick_node' ? reason.facts.problem : cause);
  const usual = cause === 'dead_not_moved' ? generalAdvice(cause).text : text;
  assert.ok(documented.endsWith(`| ${usual} |`), `the reference page lacks "${usual}"`);
  const listed = (await run('why')).rows;
  if (isHarmless) {
    return assert.equal(listed, []);
  }
  assert.equal(
    listed.map(({ kind, advice }) => [kind, advice]),
    [[cause, text]],
  );
  const [action, ...more] = commandLines(advice, repair && `chasqui ${repair.command.join(' ')}`);
  for (const line of ['queue why q', 'why --by-cause']) {
    const { out } = await run(line, onTerminal);
    expectParts(line, out, says, action!, ...more, ...reason.look);
    assert.match(/chasqui .*/.exec(out)![0], readOnlyCommands);
  }
  if (!changedFromTheStart.includes(cause)) {
    for (const command of [reason.command, ...listed[0].commands]) {
      assert.match(command, readOnlyCommands);
    }
  }
  const { home, map } = await captureScreen();
  const { title } = listed[0];
  const brief = (await run('why', onTerminal)).out;
  const [headline, ...lines] = brief.trimEnd().split('\n  ');
  assert.match(headline!, /^queue q: /);
  assert.equal(lines.slice(0, 2), [shortSentenceOf(reason), action]);

  // A key that has no real message to act on gives way to its command.
  const actions = [adviceText(advice), action!.replace('  (', ' --context ana (')];
  const hasAction = actions.some((one) => home.includes(`${shortSentenceOf(reason)} ${one}`));
  assert.ok(hasAction || key?.[0] === 4, `home lacks "${actions[0]}" after its fact:\n${home}`);
  expectParts('home', home, shortSentenceOf(reason), key?.[0] === 4 ? text : '');
  assert.not.match(home + map + brief, /normal/i);
  // The start of the incident stands in for the ages.
  expectParts('home', home, ...(says.match(/\b\d+\b/g) ?? []));
  const start = says.split(/[ :,]+/, 2).join(' ');
  for (const once of [title, start, /(?<!chasqui queue \S+) q\b/]) {
    assert.ok(home.split(once).length <= 2, `home repeats "${once}":\n${home}`);
  }
  expectParts('the map', map, says, adviceText(advice));
}

/** Fails if a user who may not read the messages gets a private fact. */
async function checkPrivacy(cause: string, client: Chasqui): Promise<void> {
  const reasons = await client.queues.why('q');
  assert.is(reasons.at(-1)!.cause, cause);
  for (const name of Object.keys(reasons.at(-1)!.facts)) {
    assert.is(queueRowOf(cause)!.facts[name], 'public');
  }
  assert.not.match(
    JSON.stringify([reasons, await client.why(), await client.why({ byIncident: true })]),
    secret,
  );
}

test.after.each(() => mock.restoreAll());

test('every row of a cause has a case, and every case has a row', () => {
  assert.equal(Object.keys(queueCases).sort(), causes.toSorted());
  assert.equal(Object.keys(nodeCases).sort(), nodeRows.map(({ cause }) => cause).sort());
});

test('each cause of a queue has the same words and the same advice everywhere, and keeps its private facts', () =>
  withCommands(async (rig) => {
    await rig.run('queue create q');
    await rig.run('queue send q 1');
    const token = (await rig.run('token create sender --for q --publish --raw')).out.trim();
    await using sender = await connect({ nodes: rig.url, token });
    for (const [cause, { health, says }] of Object.entries(queueCases)) {
      mock.method(LeaderSurvey.prototype, 'health', () => ({ ...calmQueue, ...health }));
      await checkQueueCause(cause, says, rig);
      await checkPrivacy(cause, sender);
      mock.restoreAll();
    }
  }));

test('each cause of the broker has the same words and the same advice everywhere', () =>
  withCommands(async ({ run }) => {
    const describe = NodeRouter.prototype.cluster;
    for (const [cause, { cluster, n3, says }] of Object.entries(nodeCases)) {
      mock.method(NodeRouter.prototype, 'cluster', async function (this: NodeRouter, actor: never) {
        const view = await describe.call(this, actor);
        const [own] = view.nodes;
        return {
          ...view,
          nodes: [own, { ...own, name: 'n2' }, { ...own, name: 'n3', ...n3 }],
          ...cluster,
        };
      });
      const { rows } = await run('why');
      const { text } = nodeRowOf(cause)!.advise(rows[0].facts);
      assert.equal(
        rows.map(({ kind, title, advice }) => [kind, title, advice]),
        [[cause, says, text]],
      );
      for (const command of rows[0].commands) {
        assert.match(command, readOnlyCommands);
      }
      expectParts('why', (await run('why', onTerminal)).out, says, text, ...rows[0].commands);
      expectParts('home', (await captureScreen()).home, says, text);
      expectParts('the reference page', referenceRow(cause), nodeRowOf(cause)!.advise({}).text);
      mock.restoreAll();
    }
  }));

test.run();
