import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { connect } from '../../client/connect.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

type Run = CommandRig['run'];

/** Runs a command that must succeed, and returns its rows. */
async function ok(run: Run, ...command: Parameters<Run>) {
  const { exitCode, err, rows } = await run(...command);
  assert.is(exitCode, 0, `${command[0]}: ${err}`);
  return rows;
}

async function refused(run: Run, command: string, reason: RegExp): Promise<void> {
  const { exitCode, err } = await run(command);
  assert.is.not(exitCode, 0, command);
  assert.match(err, reason);
}

async function rejectOne(run: Run, group = 'queue', name = 'q'): Promise<void> {
  const [{ lease }] = await ok(run, `${group} receive ${name}`);
  await ok(run, `${group} reject ${name} ${lease}`);
}

const countsOf = async (run: Run, queue: string) =>
  (await ok(run, `queue info ${queue}`))[0].counts;
const arrived = (run: Run, count: number) =>
  waitUntil(`${count} letters arrive`, async () => (await countsOf(run, 'dlq')).ready === count);
const stays = (run: Run, reason: string) =>
  waitUntil(`why says ${reason}`, async () =>
    (await ok(run, 'queue why q')).some(({ facts }) => facts.reason === reason),
  );

test('a dead letter moves to another queue, and comes back as it was sent', () =>
  withCommands(async ({ run }) => {
    await ok(run, 'queue create dlq');
    await ok(run, 'queue create q --dead-to dlq');
    const payload = '{"n":  12345678901234567890}';
    await ok(run, [
      'queue',
      'send',
      'q',
      payload,
      ...'--key k --header a=1 --priority 4 --max-attempts 2'.split(' '),
    ]);
    const contentOf = async () =>
      (await ok(run, 'queue browse q')).map(({ id, publishedAt, dedupId, ...rest }) => rest);
    const sent = await contentOf();
    for (const _round of [1, 2]) {
      await rejectOne(run);
      await arrived(run, 1);
      assert.equal(await ok(run, 'queue move dlq q'), [
        { from: 'dlq', to: 'q', moved: 1, left: 0 },
      ]);
      assert.equal(await contentOf(), sent);
    }
    assert.is((await run('queue receive q --raw')).out, payload);
  }));

test("a subscription's dead letters name it and their address, also those from before the option", () =>
  withCommands(async ({ run }) => {
    for (const command of [
      'queue create dlq',
      'topic create t --partitions 3',
      'sub create dlq t/#',
    ]) {
      await ok(run, command);
    }
    for (const path of ['a', 'b', 'c']) {
      await ok(run, `topic publish t/${path} 1`);
    }
    for (const _letter of [1, 2, 3]) {
      await rejectOne(run, 'sub', 'dlq');
    }
    await ok(run, 'sub update dlq --dead-to dlq');
    await arrived(run, 3);
    const facts = (await ok(run, 'queue browse dlq')).map(
      ({ headers }) => `${headers['chasqui-dead-subscription']} ${headers['chasqui-dead-address']}`,
    );
    assert.equal(facts.sort(), ['dlq t/a', 'dlq t/b', 'dlq t/c']);
  }));

test('a missing target and a cycle are refused, and an empty text removes the option', () =>
  withCommands(async ({ run }) => {
    await refused(run, 'queue create a --dead-to typo', /Create that queue first/);
    await refused(run, 'queue create a --dead-to a', /cycle/);
    for (const words of ['a', 'b --dead-to a', 'c --dead-to b']) {
      await ok(run, `queue create ${words}`);
    }
    await refused(run, 'queue update a --dead-to c', /cycle/);
    assert.is(
      (await ok(run, ['queue', 'update', 'b', '--dead-to', '']))[0].options.deadTo,
      undefined,
    );
    await ok(run, 'queue update a --dead-to c');
  }));

test('moving needs the permissions of the user who set the option and of the owner, and stops with them', () =>
  withCommands(async ({ run }) => {
    await ok(run, 'queue create q --private yes');
    await ok(run, 'queue create dlq --private yes --context bob');
    await refused(run, 'queue update q --dead-to dlq', /publish to dlq/);
    await ok(run, 'grant add bob q --admin');
    await refused(run, 'queue update q --dead-to dlq --context bob', /consume q/);
    await ok(run, 'grant add bob q --admin --consume');
    await ok(run, 'queue update q --dead-to dlq --context bob');
    await ok(run, 'queue send q 1');
    await rejectOne(run);
    await stays(run, 'owner_may_not_send');
    await ok(run, 'grant add bob q --admin');
    await ok(run, 'grant add ana dlq --publish --context bob');
    await ok(run, 'queue update q --lease 1m');
    await stays(run, 'setter_has_no_right');
    assert.is((await countsOf(run, 'dlq')).accepted, 0);
    await ok(run, 'queue update q --dead-to dlq');
    await arrived(run, 1);
  }));

test('moving stops when the token that set the option is deleted', () =>
  withCommands(async ({ run, url }) => {
    for (const name of ['q', 'dlq']) {
      await ok(run, `queue create ${name}`);
    }
    const [{ id, token }] = await ok(
      run,
      'token create deploy --for * --admin --consume --publish',
    );
    await using client = await connect({ nodes: url, token });
    await client.queues.update('q', { deadTo: 'dlq' });
    await ok(run, `token rm -- ${id}`);
    await ok(run, 'queue send q 1');
    await rejectOne(run);
    await stays(run, 'setter_has_no_right');
  }));

test('a definitions file may list targets last and reverse a chain, but has no cycle', () =>
  withCommands(async ({ run, directory }) => {
    const file = join(directory, 'defs.json');
    const define = (targets: Record<string, string>) => {
      const queues = Object.entries(targets).map(([name, deadTo]) => ({
        name,
        ...(deadTo && { deadTo }),
      }));
      writeFileSync(file, JSON.stringify({ queues }));
    };
    await using client = await connect();
    for (const targets of [
      { a: 'b', b: 'c', c: '' },
      { a: '', b: 'a', c: 'b' },
      { a: 'c', b: '', c: 'b' },
    ]) {
      define(targets);
      await ok(run, ['defs', 'apply', file]);
      const exported = await client.definitions.export();
      assert.equal(
        Object.fromEntries(exported.queues!.map(({ name, deadTo = '' }) => [name, deadTo])),
        targets,
      );
      assert.equal(await client.definitions.plan(exported), []);
    }
    const reasonsFor = async (deadTo: string) =>
      (await client.definitions.plan({ queues: [{ name: 'b', deadTo }] })).flatMap(
        ({ reason }) => reason ?? [],
      );
    assert.equal(await reasonsFor('a'), ['deadTo makes a cycle.']);
    assert.equal(await reasonsFor('typo'), ['There is no queue typo. Define it too.']);
  }));

test('queue move takes a count, keeps the order, and leaves the messages that the target refuses', () =>
  withCommands(async ({ run }) => {
    await ok(run, 'queue create from --max-attempts 1');
    await ok(run, 'queue create to --max-length 150');
    const numbers = Array.from({ length: 230 }, (_, index) => index);
    await ok(run, 'queue send from --lines -', { stdin: numbers.join('\n') });
    await ok(run, 'queue send from later --delay 1h');
    await refused(run, 'queue move from from', /different/);
    await refused(run, 'queue move from typo', /queue_not_found/);
    assert.equal(await ok(run, 'queue move from to --count 3'), [
      { from: 'from', to: 'to', moved: 3, left: 228 },
    ]);
    await refused(run, 'queue move from to', /queue_full/);
    assert.is((await countsOf(run, 'from')).ready, 80);
    await ok(run, 'queue update to --max-length 0');
    assert.equal(await ok(run, 'queue move from to'), [
      { from: 'from', to: 'to', moved: 80, left: 1 },
    ]);
    const moved = await ok(run, 'queue receive to --count 230');
    assert.equal(
      moved.map(({ payload }) => payload),
      numbers,
    );
  }));

test('message status takes a UUID, and says where a dead letter has moved', () =>
  withCommands(async ({ run }) => {
    for (const words of ['create dlq', 'create q --dead-to dlq']) {
      await ok(run, `queue ${words}`);
    }
    const [{ id }] = await ok(run, 'queue send q 1');
    const [{ uuid }] = await ok(run, `message status ${id}`);
    await rejectOne(run);
    await waitUntil('the letter is deleted', async () => (await countsOf(run, 'q')).dropped === 1);
    const [copy] = await ok(run, 'queue browse dlq');
    const { out } = await run(`message status ${uuid}`, { terminal: { stdout: true } });
    assert.match(out, /queue q +dead letter, moved to dlq\n/);
    assert.match(out, `moved to the queue dlq as ${copy.id}`);
  }));

test('queue move is not misled by the copy of a lost message with the same id', () =>
  withCommands(async ({ run }) => {
    for (const name of ['from', 'to']) {
      await ok(run, `queue create ${name}`);
    }
    const [{ id }] = await ok(run, 'queue send from 1');
    await ok(run, `queue send to 1 --dedup-id moved-${id}`);
    await ok(run, 'queue move from to');
    assert.is((await countsOf(run, 'to')).ready, 2);
  }));

test('queue move takes more bytes than fit one request, and two at once make no duplicate', () =>
  withCommands(async ({ run }) => {
    for (const name of ['from', 'to']) {
      await ok(run, `queue create ${name}`);
    }
    await using client = await connect();
    const payload = new Uint8Array(limits.payloadBytesMax).fill(200);
    await client.queue('from').send(Array.from({ length: 3 }, () => ({ payload })));
    const both = await Promise.all([ok(run, 'queue move from to'), ok(run, 'queue move from to')]);
    assert.is(both[0][0].moved + both[1][0].moved, 3);
    assert.is((await ok(run, 'queue info to'))[0].bytes, 3 * payload.length);
  }));

test.run();
