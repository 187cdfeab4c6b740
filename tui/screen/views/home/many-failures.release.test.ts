import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type } from '../../../../broker/test/incidents/on-call.ts';
import { onOneNode } from '../../../../broker/test/incidents/table.ts';
import { slowly, waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { lineText } from '../../terminal/styled-line.ts';
import { FailureScenario } from '../../test/failure-scenario.ts';
import { detailsOf, TestScreen } from '../../test/with-screen.ts';

const setOption = (value: string) => ({ offer: 'O options', answer: `<ctrl-u>${value}<enter>` });
const postpone = { offer: 'P postpone', answer: '<enter>' };

/**
 * The incidents by harm, as `why` lists them: the words of the row, the key that home offers, and
 * its dialog's keys.
 */
const ranks = [
  [
    { name: 'uploads', says: 'Full: no consumers', ...setOption('5000') },
    { name: 'quotes', says: 'Expiring: no consumers', ...setOption('1h') },
  ],
  [
    { name: 'invoices', says: 'Late: paused', offer: 'Z resume', answer: '' },
    { name: 'confirmations', says: 'Late: rock-1 ', offer: 'b take back', answer: '<down><enter>' },
    { name: 'sync', says: 'Late: a flood with connection c-77', ...postpone },
    { name: 'export', says: 'Late: slow jobs with shard db-3', ...postpone },
    {
      name: 'steps',
      says: 'Late: a failed message blocks key "order-7"',
      offer: 'R retry',
      answer: '',
    },
  ],
  [
    { name: 'eu.mail, us.mail', says: 'Failing: smtp 421', offer: 'R retry 60', answer: '<enter>' },
    {
      name: 'payments',
      says: 'Failing: bad amount',
      offer: 'M redrive 32',
      answer: '<enter>',
    },
  ],
  [{ name: 'latest', says: 'Dropping: no consumers', ...setOption('5000') }],
];
const incidents = ranks.flat();
/** Home lists the failures above the warnings. */
const ranksOnHome = [0, 2, 1, 3].map((index) => ranks[index]!);

const rowsOf = ({ frame }: TestScreen): string[] =>
  frame.picture.panes[0]!.lines.map((line) => lineText(line).replace(/ +/g, ' '));
const areasOf = ({ frame }: TestScreen) => frame.picture.panes.map(({ area }) => area);

/** Fails unless there is one line for each incident, the worst first. */
function expectRanks(lines: readonly string[], order = ranks): true {
  const rankOf = (line: string) =>
    order.findIndex((rank) => rank.some(({ name, says }) => line.includes(`${name} ${says}`)));
  const wanted = order.flatMap((rank, index) => rank.map(() => index));
  assert.equal(lines.map(rankOf), wanted, lines.join('\n'));
  return true;
}

async function expectSameInWhy(): Promise<void> {
  const { text, paragraphs } = await type('why', '--quiet');
  const headlines = paragraphs.map((one) => one.says(/^.* since .*/));
  expectRanks(headlines.map((line) => line.replace(':', '').replace(/ since .*?: /, ': ')));

  const lineCounts = paragraphs.map((one) => one.text.split('\n').length);
  assert.ok(Math.max(...lineCounts) <= 5, text);
  assert.match(text, 'chasqui queue postpone sync --search json.connection:c-77');
  assert.not.match(text, 'If this is normal');
}

async function expectSteadyPanes(ui: TestScreen): Promise<void> {
  await ui.press('g');
  const areas = areasOf(ui);
  for (const _ of incidents) {
    await ui.press('j');
    assert.equal(areasOf(ui), areas, ui.text);
  }
}

async function repair(ui: TestScreen, { name, offer, answer }: (typeof incidents)[number]) {
  const isSelected = () => rowsOf(ui).some((row) => row.startsWith('▸') && row.includes(name));
  await ui.press('g');
  for (let row = 0; row < incidents.length && !isSelected(); row++) {
    await ui.press('j');
  }

  const isOffered = () => isSelected() && detailsOf(ui).includes(offer);
  await waitUntil(`home offers ${offer} for ${name}`, isOffered, { seen: () => ui.text });

  // An earlier incident may have ended under the cursor. The first key then only names this one.
  if ((await ui.press(offer[0]!)).includes('The cursor has moved')) {
    await ui.press(offer[0]!);
  }
  if (ui.screen.page.isDialog) {
    await ui.press(answer);
  }
  assert.not.ok(ui.screen.page.isDialog, ui.text);
}

test('home lists ten incidents by their signs, and its keys repair each for a user who is no admin', () =>
  onOneNode({}, async (scene) => {
    await using scenario = new FailureScenario(scene);
    await scenario.stage();
    await using ui = new TestScreen(scene.client);
    const patiently = { ...slowly, seen: () => ui.text };

    await ui.resize(80, 24);
    await waitUntil('home lists all ten', () => expectRanks(rowsOf(ui), ranksOnHome), patiently);
    assert.match(ui.text, /payments .* with currency JPY +\d\d:\d\d /);
    await expectSameInWhy();

    assert.match(await ui.resize(140, 40), /── 10 incidents.*╭ Queues.*╭ Live feed.*╭ Topics/s);
    await expectSteadyPanes(ui);
    await ui.resize(80, 24);
    await expectSteadyPanes(ui);

    scenario.areBugsFixed = true;
    for (const incident of incidents) {
      await repair(ui, incident);
    }
    await waitUntil('home is calm', () => ui.text.includes('Nothing needs attention'), patiently);
    for (const name of ['invoices', 'steps', 'payments', 'eu.mail', 'us.mail']) {
      await scene.allDone(name);
    }
  }));

test.run();
