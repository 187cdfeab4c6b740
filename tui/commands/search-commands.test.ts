import { gzipSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../client/client.ts';
import { type CommandResult, type CommandRig, withCommands } from './test/with-commands.ts';

function succeeded(ran: CommandResult): CommandResult {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

const keysOf = ({ rows }: CommandResult): string[] => rows.map(({ key }) => key);

/** Sends messages so large that a node searches only eight per call. */
async function sendLarge({ run }: CommandRig, count: number): Promise<void> {
  succeeded(await run('queue create q'));
  await using chasqui = await connect({ context: 'ana' });
  const payload = Buffer.alloc(1_000_000, 'x');
  for (let n = 0; n < count; n += 1) {
    await chasqui
      .queue('q')
      .send({ payload, key: `order-${n}`, headers: { parity: n % 2 ? 'odd' : 'even' } });
  }
}

test('a search continues over several calls and shows its progress', () =>
  withCommands(async (rig) => {
    await sendLarge(rig, 30);
    const command = ['queue', 'browse', 'q', '--json', '--search'];
    const ran = succeeded(
      await rig.run([...command, 'key:order-2* header.parity:odd !key:order-21'], person),
    );
    assert.equal(keysOf(ran), ['order-23', 'order-25', 'order-27', 'order-29']);
    assert.match(ran.err, /█+░+ \d+ % {2}\d+ messages looked at/);
    assert.ok(ran.err.endsWith('\r\u001b[K'), 'the line is gone in the end');
    assert.equal(keysOf(succeeded(await rig.run([...command, 'key:nobody']))), []);
    assert.is(succeeded(await rig.run([...command, 'key:order-29'])).err, '', 'nobody watches');
  }));

const person = { terminal: { stderr: true } };

test('a topic is searched in the same words, and one that cannot be read is refused with its position', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('topic create orders'));
    for (const city of ['Cusco', 'Lima', 'Quito']) {
      succeeded(await run(`topic publish orders/${city} "${city}"`));
    }
    const search = (text: string) => run(['topic', 'read', 'orders', '--json', '--search', text]);
    assert.equal(
      succeeded(await search('!cusco address:orders/*')).rows.map(({ payload }) => payload),
      ['Lima', 'Quito'],
    );
    const refused = await search('lima colour:red');
    assert.is(refused.exitCode, 2);
    assert.match(refused.err, /invalid_search.*At character 6: there is no colour/);
    assert.is((await run('topic read orders --newest --search x')).exitCode, 2);
  }));

test('a search that finds nothing suggests the json term, or says that no message has the field', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('queue create q'));
    const advice = async (search: string, command = 'queue browse q') =>
      succeeded(await run([...command.split(' '), '--search', search])).err;
    assert.is(await advice('a=b'), '', 'an empty queue has no fields to name');
    succeeded(await run('queue send q {"order_id":42,"name":"Ana","customer":{"id":4711}}'));
    assert.match(await advice('customer.id=4711'), 'write json.customer.id:4711\n');
    assert.match(await advice('Ana order_id:42'), 'write json.order_id:42\n');
    assert.match(await advice('name:Ana'), 'write json.name:Ana\n');
    assert.is(
      await advice('json.id:4711'),
      'No message has the field json.id. The first one has json.order_id, json.name, json.customer.id.\n',
    );
    for (const search of ['json.order_id:43', 'key:a', 'lima']) {
      assert.is(await advice(search), '', search);
    }
    const [{ lease }] = succeeded(await run('queue receive q --json')).rows;
    succeeded(await run(`queue reject q ${lease}`));
    assert.match(await advice('order_id:42', 'queue redrive q'), 'write json.order_id:42\n');
    assert.is(
      succeeded(await run('queue redrive q --search json.order_id:42')).rows[0].redriven,
      1,
    );
  }));

test('a finished message is found by a field, with its end and its result', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('queue create q'));
    for (const n of [1, 2, 3]) {
      succeeded(await run(`queue send q {"order":${n}}`));
    }
    const [{ lease }] = succeeded(await run('queue receive q --json')).rows;
    succeeded(await run(`queue ack q ${lease} --result {"invoice":9007199254740993}`));
    const found = succeeded(await run('queue browse q --state finished --search json.order:1'));
    assert.match(
      found.out,
      /^\{[^\n]*"state":"acked"[^\n]*"result":\{"invoice":9007199254740993\}[^\n]*\n$/,
    );
    assert.match(found.err, /The history has the messages sent since \d{4}-/);
    succeeded(await run('queue purge q --yes'));
    const { out } = await run('queue browse q --state finished', {
      terminal: { stdout: true, columns: 200 },
    });
    assert.match(
      out,
      /dropped: purged +\(deleted\)\n.*\n.*acked +\d+s ago +\{"invoice":9007199254740993\} +\{"order":1\}/,
    );
  }));

/** Sends three compressed paid orders, a plain paid one and an open one. */
async function sendOrders({ run }: CommandRig): Promise<void> {
  succeeded(await run('queue create q'));
  await using chasqui = await connect({ context: 'ana' });
  const compressed = Array.from({ length: 3 }, () => gzipSync('{"state":"paid"}'));
  for (const payload of [...compressed, { state: 'paid' }, { state: 'open' }]) {
    await chasqui.queue('q').send({ payload });
  }
}

test('a negated search deletes no message that it cannot read, and counts those', () =>
  withCommands(async (rig) => {
    await sendOrders(rig);
    const remove = (options: string) => rig.run(`queue delete q --yes --search ${options}`);
    assert.equal(succeeded(await remove('!json.state:paid')).rows, [
      { name: 'q', state: 'ready', matched: 1, deleted: 1, unexamined: 3 },
    ]);
    assert.match(
      (await remove('!paid --table')).out,
      '0 ready messages deleted. Could not examine 3',
    );
    assert.is((await rig.run('queue browse q')).rows.length, 4);
    assert.is((await rig.run('queue browse q --search !json:*')).rows.length, 3);
  }));

test('postpone, retry and redrive leave out the messages that they cannot read, and count them', () =>
  withCommands(async (rig) => {
    const run = async (command: string) => succeeded(await rig.run(command));
    await sendOrders(rig);
    const search = 'q --search !json.state:paid';

    const postponed = await run(`queue postpone ${search} --yes`);
    assert.is(postponed.rows[0].postponed, 1);
    assert.match(postponed.err, 'Could not examine 3 messages');
    await run('queue retry q --postponed');

    const settleAll = async (verb: string) => {
      for (const { lease } of (await run('queue receive q --count 5')).rows) {
        await run(`queue ${verb} q ${lease}${verb === 'nack' ? ' --delay 1h' : ''}`);
      }
    };
    await settleAll('nack');
    assert.equal((await run(`queue retry ${search}`)).rows, [
      { name: 'q', retried: 1, unexamined: 3 },
    ]);
    await run('queue retry q');
    await settleAll('reject');
    assert.equal((await run(`queue redrive ${search}`)).rows, [
      { name: 'q', redriven: 1, unexamined: 3 },
    ]);
  }));

test.run();
