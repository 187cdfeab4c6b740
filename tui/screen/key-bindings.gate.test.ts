import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shownNames, views as viewNames } from '../commands/ui/view-names.ts';
import { keysOf, keyTable, noEffectText } from './key-bindings.ts';
import { pageActions } from './page-actions.ts';
import { createShop } from './test/shop-fixture.ts';
import { keyEvents, withScreen } from './test/with-screen.ts';
import { views } from './views/views.ts';

test('no key has a second meaning', () => {
  const keys = [
    ...Object.values(keyTable).flatMap((entry) => entry.keys),
    ...views.flatMap((_, index) => keysOf(index)),
  ];
  assert.equal(
    keys.filter((key, index) => keys.indexOf(key) !== index),
    [],
  );
});

test('--view knows every tab', () => {
  assert.equal(
    views.map(({ name }) => name),
    viewNames,
  );
  for (const { name, tab } of views) {
    if (tab) {
      assert.is(Object(shownNames)[tab], name);
    }
  }
});

test('at 80×24 the help shows every working key of a page, in at most four words', () =>
  withScreen({ given: createShop }, async (ui) => {
    await ui.resize(80, 24);
    for (const location of [
      '0',
      '1j',
      '1<tab>',
      '1<tab><enter>',
      '1D',
      '1f',
      '2',
      '2<tab>',
      '3',
      '4',
      '4<tab>',
      '5',
      '@',
    ]) {
      await ui.press(location);
      const actions = pageActions(ui.screen).filter(
        (action) => typeof action.key === 'string' && !ui.screen.refusalOf(action),
      );
      const help = await ui.press('?');
      for (const { label } of actions) {
        assert.ok(label.split(' ').length <= 4, label);
      }
      for (const [key, bound] of Map.groupBy(actions, (action) => action.key)) {
        assert.ok(
          bound.some(({ label }) => help.includes(label.slice(0, 14))),
          `${key} after ${location}:\n${help}`,
        );
      }
      await ui.press('<escape>');
    }
    assert.match(await ui.press('1?shells default'), /▸ U +Make the context the default of shells/);
    assert.match(await ui.press('<enter>'), 'U does nothing here. It works on a context (6).');
    assert.match(await ui.press('<ctrl-u>p<enter>'), 'Send to orders');
  }));

test('a key without effect says so, and where it works', () =>
  withScreen({ view: 'events' }, async (ui) => {
    assert.match(await ui.press('c'), 'c does nothing here. It works in the lists of queues (1)');
    assert.match(await ui.press('%'), '% does nothing here. ? shows the keys.');
    assert.match(
      await ui.press('в'),
      'в does nothing here. The keys are the letters a to z: switch your keyboard',
    );
    const working = pageActions(ui.screen).map(({ key }) => key);
    for (const [meaning, { keys }] of Object.entries(keyTable)) {
      if (![...working, 'back', 'interrupt'].includes(meaning)) {
        assert.match(noEffectText(keys[0], false), 'It works', meaning);
      }
    }
  }));

test('an arrow whose Esc arrives first moves the cursor, and the form keeps its text', () =>
  withScreen({ view: 'queues' }, async (ui) => {
    await ui.press('cordrs');
    ui.session.input(keyEvents('<escape>'));
    assert.not.match(ui.text, 'ordrs', 'Esc does not wait');
    assert.match(
      await ui.press('<undo-escape><left><escape><undo-escape><left>e<enter>'),
      'Queue orders created.',
    );
  }));

test.run();
