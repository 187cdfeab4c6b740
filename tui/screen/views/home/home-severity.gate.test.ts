import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderSurvey } from '../../../../broker/router/lists/leader-survey.ts';
import type { GroupHealth } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { Chasqui } from '../../../client/client.ts';
import { calmQueue, queueCases } from '../../diagnosis/test/cause-cases.ts';
import { type Line, lineText } from '../../terminal/styled-line.ts';
import { styleOf } from '../../terminal/theme.ts';
import { type TestScreen, withScreen } from '../../test/with-screen.ts';

const full = queueCases.full!.health;
/** The troubles by the names of their queues. Neither names nor severities give the right order. */
const troubles: Record<string, Partial<GroupHealth>> = {
  'b-drops': { ...full, options: { ...calmQueue.options, ...full.options, dropOldest: true } },
  'c-paused': queueCases.paused!.health,
  'd-expires': queueCases.expiring!.health,
  'e-fails': queueCases.dead_letters!.health,
};

async function createTroubles(client: Chasqui): Promise<void> {
  for (const name of ['a-calm', ...Object.keys(troubles)]) {
    await client.queues.create({ name });
  }
  for (const name of ['a-calm', 'c-paused', 'e-fails']) {
    await client.topics.create({ name: `${name}.topic` });
    await client.subscriptions.put(name, { filter: `${name}.topic/#` });
    await client.topic(`${name}.topic`).publish('x', { payload: 1 });
  }
  for (const name of Object.keys(troubles)) {
    await client.queue(name).send({ payload: 1 });
  }

  const health = ({ name }: { name: string }) => ({ ...calmQueue, ...troubles[name] });
  mock.method(LeaderSurvey.prototype, 'health', health);
}

const signOf = (row: Line): string => lineText(row)[2]!;

/** The rows with a sign in the pane with this title. */
function signedRows({ frame }: TestScreen, title: string): Line[] {
  const pane = frame.picture.panes.find((each) => lineText(each.title).startsWith(title))!;
  return pane.lines.filter((row) => '✖!·'.includes(signOf(row)));
}

/** The colours of a row's visible text. */
function colorsOf(row: Line): string[] {
  const styles = row
    .filter(({ text }) => text.trim() !== '')
    .map((each) => styleOf(each, { colors: 16 }).filter((parameter) => parameter.length > 1));
  return [...new Set(styles.map(String))];
}

function expectRanked(ui: TestScreen, title: string, signs: RegExp): void {
  const rows = signedRows(ui, title);
  assert.match(rows.map(signOf).join(''), signs, ui.text);

  const colors: Record<string, string> = { '✖': '91', '!': '33' };
  for (const row of rows.filter((each) => signOf(each) in colors)) {
    assert.equal(colorsOf(row), [colors[signOf(row)]], lineText(row));
  }
}

test.after.each(() => mock.restoreAll());

test('each list ranks its rows by their signs, and gives a whole row the colour of its sign', () =>
  withScreen({ given: createTroubles }, async (ui) => {
    await ui.resize(120, 60);
    expectRanked(ui, 'Needs attention', /^✖+!+·$/);
    expectRanked(ui, 'Queues', /^✖✖!·$/);
    expectRanked(ui, 'Topics', /^✖!$/);

    await ui.press('1');
    expectRanked(ui, 'Queues', /^✖✖!·$/);
    await ui.press('3');
    expectRanked(ui, 'Subscriptions', /^✖!$/);
  }));

test('a row that is too long keeps the start of its error', () => {
  const error = `undefined is not a mail template for ${'the label '.repeat(9)}security:embargo`;
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'mails' });
    await client.queues.create({ name: 'waiting', lateAfterMs: 1 });
    await client.queue('waiting').send({ payload: 1 });

    const queue = client.queue('mails');
    await queue.send(Array.from({ length: 96 }, (_, n) => ({ payload: { isVip: n % 3 === 0 } })));
    const messages = await queue.receiveBatch({ max: 96 });
    await Promise.all(messages.map((each, n) => (n % 3 ? each.ack() : each.reject(error))));
    await queue.why({ compare: true });
  };
  return withScreen({ given }, async (ui) => {
    for (const width of [60, 80, 140]) {
      await ui.resize(width, 40);
      const [, start] = /Failing: (.+)… +\d\d:\d\d/.exec(ui.text) ?? [];
      assert.ok(start && error.startsWith(start), ui.text);
    }
  });
});

test.run();
