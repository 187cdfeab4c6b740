import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { atBothSizes } from './test/at-both-sizes.ts';
import { busyBroker } from './test/given.ts';
import { enter } from './test/keystrokes.ts';
import { withScreen } from './test/with-screen.tsx';

test(
  'what has the keys takes all the room, and the other list with Tab',
  atBothSizes('zoom', busyBroker, async ({ type, frame: shown }, frame) => {
    await type('jjj+');
    frame('-list');
    await type('\t');
    frame('-messages');
    await type('_');
    assert.match(shown(), /Queues 7[\s\S]*orders \[ready 40\]/);
  }),
);

test('a message that is looked at may have all the room, too', () =>
  withScreen({ columns: 120, rows: 40, given: busyBroker }, async ({ type, frame }) => {
    await type(`jjj\t${enter}`);
    assert.match(frame(), /\[ready 40\]/);
    await type('+');
    assert.not.match(frame(), /\[ready 40\]/);
    await type('+');
    assert.match(frame(), /It has all the room already/);
    await type('_');
    assert.match(frame(), /\[ready 40\]/);
  }));

test.run();
