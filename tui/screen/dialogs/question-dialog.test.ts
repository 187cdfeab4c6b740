import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lineText } from '../terminal/styled-line.ts';
import { type TestScreen, withScreen } from '../test/with-screen.ts';
import { askQuestion } from './question-dialog.ts';

const numbered = (word: string, length: number) => Array.from({ length }, (_, n) => `${word}${n}.`);

/** Asks a question with a text and a note of so many words, and returns all those words. */
function askWith({ screen }: TestScreen, length: number): string[] {
  const text = numbered('fact', length);
  const note = numbered('option', length);
  const answers = ['Cancel', 'Postpone'].map((label) => ({
    label,
    note: note.join(' '),
    run: () => {},
  }));

  askQuestion(screen, { title: 'Postpone', text: text.join(' '), answers });
  return [...text, ...note];
}

test('every word of a question can be read, and its answers stay in sight', () =>
  withScreen({}, async (ui) => {
    for (const [width, height] of [
      [80, 24],
      [60, 16],
    ] as const) {
      for (const length of [12, 25, 100]) {
        const words = askWith(ui, length);
        const pages = [await ui.resize(width, height)];
        while (/line (\d+) of (?!\1 )/.test(ui.text)) {
          assert.match(ui.text, 'page down');
          pages.push(await ui.press('<pagedown>'));
        }

        const unseen = words.filter((word) => !pages.some((page) => page.includes(word)));
        assert.equal(unseen, [], pages.join('\n'));
        assert.ok(pages.every((page) => /▸ Cancel.*Postpone/s.test(page)));
        await ui.press('<escape>');
      }
    }
  }));

test('a question leaves the diagnosis in sight, and a long status does not cover it', () =>
  withScreen({}, async (ui, client) => {
    await client.queues.create({ name: 'orders', lateAfterMs: 1 });
    await client.queue('orders').send({ payload: 1 });
    await ui.resize(80, 24);
    await ui.press('<ctrl-r>');
    const diagnosis = ui.frame.picture.panes[0]!.lines.map((line) => lineText(line).trim());

    ui.screen.activity.report('ok', numbered('done', 30).join(' '));
    const words = askWith(ui, 12);
    const text = await ui.pass(0);
    const hidden = [...diagnosis.slice(0, 3), ...words].filter((part) => !text.includes(part));
    assert.equal(hidden, [], text);
    assert.match(text.split('\n').at(-3)!, /^╰─+╯$/);
  }));

test.run();
