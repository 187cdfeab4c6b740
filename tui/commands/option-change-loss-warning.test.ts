import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../client/client.ts';
import { withCommands } from './test/with-commands.ts';

const warning = 'This change deletes 1 message of the queue orders.';

test('an update goes ahead, and warns only if it deletes messages', () =>
  withCommands(async ({ run }) => {
    await run('queue create orders');
    await run('queue send orders 1');
    assert.is((await run('queue update orders --ttl 1d')).err, '');

    const { exitCode, err, rows } = await run('queue update orders --ttl 2s --json');
    assert.equal([exitCode, err, rows[0].options.ttlMs], [0, `Warning: ${warning}\n`, 2_000]);
  }));

test('sub create warns if the options that it gives an existing subscription delete messages', () =>
  withCommands(async ({ run }) => {
    await run('topic create shop');
    assert.is((await run('sub create all shop/# --max-length 5')).err, '');
    await run('topic publish shop 1');
    await run('topic publish shop 2');
    assert.match((await run('sub create all shop/# --max-length 1')).err, 'deletes 1 message');
  }));

test('a dry run shows the messages that definitions would delete, and apply warns of them', () =>
  withCommands(async ({ run }) => {
    const definitions = { queues: [{ name: 'orders', ttlMs: 2_000 }] };
    await run('queue create orders --ttl 1d');
    await run('queue send orders 1');
    const shell = { stdin: JSON.stringify(definitions), terminal: { stdout: true } };
    assert.match((await run('defs apply - --dry-run', shell)).out, `warning: ${warning}`);

    await using client = await connect({ context: 'ana' });
    const warnings: string[] = [];
    await client.definitions.apply(definitions, { onWarning: (text) => void warnings.push(text) });
    assert.equal(warnings, [warning]);
    assert.is((await client.queues.info('orders')).options.ttlMs, 2_000);
  }));

test.run();
