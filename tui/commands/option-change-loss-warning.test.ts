import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../client/client.ts';
import { type CommandRig, withCommands } from './test/with-commands.ts';

const warning = 'This change deletes 1 message of the queue orders.';
const terminalWithAnswer = (answer: string) => ({
  terminal: { stdin: true, stderr: true },
  answers: [answer],
});

async function givenMessages({ run }: CommandRig): Promise<void> {
  await run('queue create orders --ttl 1d');
  await run('queue send orders 1');
  await run('topic create shop');
  await run('sub create all shop/# --max-length 5');
  await run('topic publish shop 1');
  await run('topic publish shop 2');
}

test('a command that would delete messages changes nothing until the user agrees', () =>
  withCommands(async (rig) => {
    const { run } = rig;
    await givenMessages(rig);
    const optionsOf = async (name: string) =>
      (await run(name.replace(' ', ' info '))).rows[0].options;
    const changes = [
      ['queue orders', 'queue update orders --ttl 2s'],
      ['sub all', 'sub update all --max-length 1'],
      ['sub all', 'sub create all shop/# --max-length 1'],
      ['topic shop', 'topic update shop --retention 1m'],
    ] as const;
    for (const [name, command] of changes) {
      const before = await optionsOf(name);
      const { exitCode, err } = await run(command);
      assert.is(exitCode, 2, command);
      assert.match(err, /This change deletes \d message.*add --yes/);
      assert.is((await run(command, terminalWithAnswer('n'))).exitCode, 2, command);
      assert.equal(await optionsOf(name), before, command);
    }

    assert.is((await run(changes[0][1], terminalWithAnswer('y'))).rows[0].options.ttlMs, 2_000);
    for (const [, command] of changes.slice(2)) {
      const { exitCode, err } = await run(`${command} --yes`);
      assert.equal([exitCode, err.startsWith('Warning: This change deletes')], [0, true], err);
    }
  }));

test('a shorter or removed --keep-results needs consent once the queue has results', () =>
  withCommands(async ({ run }) => {
    await run('queue create done --keep-results 3d');
    assert.is((await run('queue update done --keep-results 2d')).exitCode, 0);
    await using ana = await connect({ context: 'ana' });
    await ana.queue('done').send({ payload: 1 });
    await (await ana.queue('done').receiveBatch())[0]!.ack({ result: 2 });

    for (const command of [
      'queue update done --keep-results 1d',
      'queue update done --keep-results default',
      'defs apply -',
    ]) {
      const { exitCode, err } = await run(command, { stdin: 'queues: [{ name: done }]' });
      assert.is(exitCode, 2, command);
      assert.match(err, /shortens how long the queue done keeps 1 result.*add --yes/);
    }

    const { rows } = await run('queue update done --keep-results default --yes');
    assert.is(rows[0].options.keepResultsMs, undefined);
  }));

test('a change that deletes nothing needs no consent', () =>
  withCommands(async (rig) => {
    await givenMessages(rig);
    for (const command of [
      'queue update orders --ttl 1h',
      'queue update orders --ttl 1m --expired-to dead',
      'sub update all --max-length 2',
      'sub create new shop/# --ttl 2s',
      'topic update shop --retention 1d',
    ]) {
      const { exitCode, err } = await rig.run(command);
      assert.equal([exitCode, err], [0, ''], command);
    }
  }));

test('a file that would delete messages is applied only with --yes, and a dry run shows them', () =>
  withCommands(async (rig) => {
    const { run } = rig;
    await givenMessages(rig);
    const stdin = 'queues: [{ name: new }, { name: orders, ttlMs: 2s }]';
    const { out } = await run('defs apply - --dry-run', { stdin, terminal: { stdout: true } });
    assert.match(out, `warning: ${warning}`);

    const refused = await run('defs apply -', { stdin });
    assert.equal([refused.exitCode, refused.err.includes(warning)], [2, true]);
    assert.is((await run('queue info new')).exitCode, 4);
    assert.is((await run('queue info orders')).rows[0].options.ttlMs, 86_400_000);

    const { err } = await run('defs apply - --yes', { stdin });
    assert.is(err, `Warning: ${warning}\n1 created, 1 updated.\n`);
  }));

test.run();
