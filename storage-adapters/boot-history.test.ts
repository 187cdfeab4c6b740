import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bootsMax, withBoot } from './boot-history.ts';

/** The boot names after `registered`, followed by `times` processes that never registered. */
function openedAfter(registered: readonly string[], times: number): readonly string[] {
  let boots = registered;
  for (let i = 0; i < times; i++) {
    boots = withBoot(boots, `unregistered ${i}`);
  }
  return boots;
}

test('a new boot name is added at the end', () => {
  assert.equal(withBoot([], 'first'), ['first']);
  assert.equal(withBoot(['first', 'second'], 'third'), ['first', 'second', 'third']);
});

test('a full list keeps the registered boot and the newest ones', () => {
  const boots = openedAfter(['registered'], 5_000);
  assert.is(boots.length, bootsMax);
  assert.is(boots[0], 'registered');
  assert.is(boots[1], `unregistered ${5_000 - bootsMax + 1}`);
  assert.is(boots.at(-1), 'unregistered 4999');
});

test('no name is dropped before the list is full', () => {
  assert.is(openedAfter(['registered'], bootsMax - 1).length, bootsMax);
  assert.ok(openedAfter(['registered'], bootsMax - 1).includes('unregistered 0'));
});

test.run();
