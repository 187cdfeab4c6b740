import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const terminal = { stdout: true, columns: 120 };
const withTerminal = (body: (run: CommandRig['run']) => Promise<void>) =>
  withCommands(({ run }) => body((command, given) => run(command, { terminal, ...given })));

test('the commands create, show and change several filters', () =>
  withTerminal(async (run) => {
    await run('topic create shop');
    const created = await run('sub create audit shop/*/paid shop/+/refunded');
    assert.match(created.out, 'Subscription audit gets shop/*/paid, shop/*/refunded.');
    assert.match((await run('sub ls')).out, 'shop/*/paid and 1 more');
    assert.match(
      (await run('sub info audit')).out,
      /filter +shop\S+paid\nfilter +shop\S+refunded\n/,
    );

    const refused = await run('sub create audit shop/*/paid');
    assert.is(refused.exitCode, 6);
    assert.match(refused.err, 'use update');

    const changed = await run('sub update audit --filter shop/*/paid');
    assert.match(changed.err, 'Removed: shop/*/refunded. The backlog stays.');
    assert.equal((await run('sub info audit --json')).rows[0].filters, ['shop/*/paid']);
  }));

test('a plan lists only the filters that come and go', () =>
  withTerminal(async (run) => {
    await run('topic create shop');
    await run('sub create audit shop/a shop/b');
    const stdin = 'subscriptions:\n  - { name: audit, filters: [shop/c, shop/a] }';
    const { out } = await run('defs apply -', { stdin });
    assert.match(out, '~ subscription audit\n    filters:\n      + shop/c\n      - shop/b\n');
  }));

test.run();
