import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../client/client.ts';
import { type CommandRig, type Ran, withCommands } from './test/with-commands.ts';

function succeeded(ran: Ran): Ran {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

const keysOf = ({ rows }: Ran): string[] => rows.map(({ key }) => key);

/** Sends messages so large that a node searches only eight per call. */
async function sendLarge({ run }: CommandRig, count: number): Promise<void> {
  succeeded(await run('queue create q'));
  await using chasqui = await connect({ context: 'ana' });
  const payload = Buffer.alloc(1_000_000, 'x');
  for (let n = 0; n < count; n += 1)
    await chasqui.queue('q').send({ payload, key: `order-${n}`, headers: { parity: n % 2 ? 'odd' : 'even' } });
}

test('a search continues over several calls and shows its progress', () =>
  withCommands(async (rig) => {
    await sendLarge(rig, 30);
    const command = ['queue', 'browse', 'q', '--json', '--search'];
    const ran = succeeded(await rig.run([...command, 'key:order-2* header.parity:odd !key:order-21'], person));
    assert.equal(keysOf(ran), ['order-23', 'order-25', 'order-27', 'order-29']);
    assert.match(ran.err, /█+░+ \d+ % {2}\d+ messages looked at/);
    assert.ok(ran.err.endsWith('\r\u001b[K'), 'the line is gone in the end');
    assert.equal(keysOf(succeeded(await rig.run([...command, 'key:nobody']))), []);
    assert.is(succeeded(await rig.run([...command, 'key:order-29'])).err, '', 'nobody watches');
  }));

const person = { terminal: { stderr: true } };

test('a topic is searched in the same words, and one that cannot be read is refused with its place', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('topic create orders'));
    for (const city of ['Cusco', 'Lima', 'Quito']) succeeded(await run(`topic publish orders/${city} "${city}"`));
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

test.run();
