import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { loadCommands } from '../../commands/registry.ts';
import { createShop } from '../test/shop-fixture.ts';
import { keyEvents, type TestScreen, withScreen } from '../test/with-screen.ts';
import { synonymsOf } from './palette-commands.ts';

/** The commands that make no sense on a screen, by the reason. */
const onlyInShells: Readonly<Record<string, RegExp>> = {
  'starts a process or a screen': /^(up|serve|ui)$/,
  'works on the files of a node, or on ZooKeeper':
    /^(storage .*|cert dev|cluster (recover|replace-secret))$/,
  'reads or prints a file': /^(defs .*|completion)$/,
  'needs the id of a cause; on home, the keys of the selected cause run it': /^cause /,
  'logs everybody out, also the screen': /^cluster replace-key$/,
  'blocks a script, while the screen shows the life of a message as it goes on': /^message wait$/,
};

/** The name of the entry that the open `:` offers first. Commands need no response of the node. */
function firstFor(ui: TestScreen, typed: string): string {
  ui.session.input([...keyEvents('<ctrl-u>'), { pasted: typed }]);
  return /▸ (.+?) {2}/.exec(ui.text.split(' > ')[1]!)?.[1] ?? '';
}

test(': finds each command of the command line from any view, unless it is listed with a reason', () =>
  withScreen({ view: 'events' }, async (ui) => {
    const missing: string[] = [];
    await ui.press(':');
    for (const { name } of await loadCommands()) {
      if (Object.values(onlyInShells).some((names) => names.test(name))) {
        continue;
      }
      const first = firstFor(ui, name);
      if (!synonymsOf(first).includes(name)) {
        missing.push(`${name}: ${first}`);
      }
    }
    assert.equal(missing, []);
  }));

test(': finds a command by other words, and prefers the open view', () =>
  withScreen({ view: 'topics', given: createShop }, async (ui) => {
    const wanted = {
      logout: 'logout',
      unsub: 'sub rm',
      follow: 'live feed',
      tail: 'topic tail',
      work: 'queue work',
      consume: 'queue work',
      'queue list': 'queue ls',
    };
    await ui.press(':');
    for (const [typed, name] of Object.entries(wanted)) {
      assert.is(firstFor(ui, typed), name);
    }
    assert.match(
      await ui.press('<escape>:work<enter>'),
      /\[1 queues.*select a queue, then press C/s,
    );
    assert.match(await ui.press(':work<enter>'), 'Ack each by key');
  }));

test.run();
