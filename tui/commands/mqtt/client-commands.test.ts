import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MqttClientService } from '../../../broker/router/mqtt/client-service.ts';
import { replace } from '../../../broker/test/mqtt/mqtt-node.ts';
import { PacketClient } from '../../../broker/test/mqtt/packet-client.ts';
import { adminToken } from '../../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { clientRows } from '../../../proto/shared/diagnosis/client-causes.ts';
import { type CommandRig, password, withCommands } from '../test/with-commands.ts';

const settings = { listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'] };
const terminal = { terminal: { stdin: true, stdout: true, stderr: true } };
const persistent = {
  clean: false,
  properties: { sessionExpiryInterval: 3_600, receiveMaximum: 1 },
};

const connect = ({ addresses }: CommandRig, username: string, clientId: string, more = {}) =>
  new PacketClient(addresses[1]!).connect({
    username,
    clientId,
    password: Buffer.from(password),
    ...more,
  });

test('users manage their own clients, and an admin chooses between users who have the same client id', () =>
  withCommands(async (rig) => {
    const { run, url, directory } = rig;
    const asAdmin = `--url ${url} --token ${await adminToken(url, join(directory, 'data'))}`;
    await connect(rig, 'ana', 'lamp');
    const ofBob = await connect(rig, 'bob', 'lamp');
    const names = async (options: string) =>
      (await run(`client ls ${options}`)).rows.map(({ name }) => name);
    assert.equal(
      [await names('--state connected'), await names(asAdmin)],
      [['ana/lamp'], ['ana/lamp', 'bob/lamp']],
    );
    assert.equal(
      [await names('--state away'), await names(`--search !ANA ${asAdmin}`)],
      [[], ['bob/lamp']],
    );
    assert.is((await run('client disconnect lamp --user bob')).exitCode, 5);
    assert.match(
      (await run(`client disconnect lamp ${asAdmin}`)).err,
      'ana, bob. Choose one with --user',
    );
    assert.is(
      (await run(`client disconnect lamp --user BOB ${asAdmin}`)).rows[0].disconnected,
      true,
    );
    assert.is(await ofBob.closed(), 0x98);
    for (const id of ['a/b?c %', '..', 'ü:\u202e']) {
      await connect(rig, 'ana', id);
      const { out, err } = await run(['client', 'info', id], terminal);
      assert.match(out + err, 'It has no subscriptions.', id);
      assert.not.match(out, '\u202e');
      assert.is((await run(['client', 'rm', id, '--yes'])).exitCode, 0, id);
    }
    assert.equal(await names(asAdmin), ['ana/lamp']);
  }, settings));

test('info says why a client gets nothing, and its messages wait until its session is deleted', () =>
  withCommands(async (rig) => {
    const { run } = rig;
    const info = async () => (await run('client info lamp')).rows[0];
    await run('queue create jobs');
    await run('topic create secret --private yes --context bob');
    const lamp = await connect(rig, 'ana', 'lamp', persistent);
    for (const filter of [
      'home/#',
      'home/Lamp',
      'home/*',
      'jobs',
      'quiet',
      'secret',
      '$queue/home/#',
    ]) {
      await lamp.subscribe(filter);
    }
    for (const payload of '123') {
      await lamp.publish('home/lamp', payload);
    }
    await lamp.take('publish');
    const { why, problems } = await info();
    assert.equal(why, [
      'It is behind: 1 not acknowledged, 2 waiting.',
      'home/Lamp: It matches none of the latest messages. The newest went to home/lamp.',
      'home/*: In MQTT, * is no wildcard. Use + or #.',
      'jobs: MQTT reads the topic jobs, not the queue jobs.',
      'quiet: The topic quiet has no recent messages.',
      '$queue/home/#: $queue is an ordinary name here. To share messages, use $share/queue/home/#.',
    ]);
    assert.match(problems[0].text, 'secret');
    await lamp.publish('$delayed/5/home/lamp', 'on');
    assert.match((await info()).problems.at(-1).text, 'topic publish --delay');
    await run('client disconnect lamp');
    await waitUntil('the session is detached', async () => (await info()).expiresAt);
    assert.equal(
      [(await info()).waiting, (await run('client disconnect lamp')).rows[0].disconnected],
      [3, false],
    );
    assert.is((await run('client rm lamp')).exitCode, 2);
    assert.is((await run('client rm lamp --yes')).exitCode, 0);
    assert.is((await run('client info lamp')).exitCode, 4);
    assert.is((await connect(rig, 'ana', 'lamp', persistent)).connack.sessionPresent, false);
  }, settings));

test('rm deletes many clients or none, and prune deletes only the ones that have been offline long enough', () =>
  withCommands(async (rig) => {
    const { run } = rig;
    const ids = async (line: string) => (await run(line)).rows.map(({ client }) => client);
    for (const id of ['a', 'b', 'c', 'd']) {
      await (await connect(rig, 'ana', id, persistent)).disconnect();
    }
    await (await connect(rig, 'bob', 'e', persistent)).disconnect();
    await connect(rig, 'ana', 'here', persistent);
    const mistyped = await run('client rm a typo --yes');
    assert.equal([mistyped.exitCode, /typo/.test(mistyped.err)], [4, true]);
    assert.equal(await ids('client rm a b a --yes'), ['a', 'b']);
    for (const line of ['client prune 1ms', 'client prune soon --yes']) {
      assert.is((await run(line)).exitCode, 2, line);
    }
    assert.equal(await ids('client prune 1h --yes'), []);
    assert.equal(await ids('client prune 1ms --yes'), ['c', 'd']);
    assert.equal([await ids('client ls'), await ids('client ls --context bob')], [['here'], ['e']]);
  }, settings));

test('a user who is no admin can run each command that why advises for devices', () =>
  withCommands(async (rig) => {
    await connect(rig, 'ana', 'lamp');
    using _symptoms = replace(MqttClientService.prototype, 'symptoms', () =>
      clientRows.map(({ cause }) => ({
        cause,
        user: 'ana',
        client: 'lamp',
        count: 9,
        ageMs: 0,
        problem: 'Odd \x1b[2J.',
      })),
    );

    const { rows } = await rig.run('why');
    assert.equal(
      rows.map(({ kind }) => kind),
      clientRows.map(({ cause }) => cause),
    );
    for (const command of rows.flatMap(({ commands }) => commands)) {
      assert.is((await rig.run(command.replace('chasqui ', ''))).exitCode, 0, command);
    }
    assert.match((await rig.run('why', terminal)).out, /^device lamp: Devices cannot log in/m);
    for (const line of [`why ${rows[0].id}`, 'client info lamp']) {
      const { out } = await rig.run(line, terminal);
      assert.match(out, 'Device lamp of user ana failed to log in 9 times: odd');
      assert.not.match(out, '\x1b[2J');
    }
  }, settings));

test('queue why warns of a refused program below the verdict, and its command can be run', () =>
  withCommands(async (rig) => {
    await rig.run('queue create orders');
    const target = { kind: 'queue', name: 'orders' };
    using _refused = replace(MqttClientService.prototype, 'refusedAt', async () => [
      {
        cause: 'permission_refused',
        user: 'ana',
        client: 'key',
        count: 9,
        ageMs: 0,
        problem: 'Odd \x1b[2J.',
        program: { protocol: 'REST', target, permission: 'consume' },
      },
    ]);

    const { out, exitCode } = await rig.run('queue why orders', terminal);
    assert.match(
      out,
      /^0 ready, .*\nWarning: Programs lack a permission\.\n {2}Odd ␛.* \(9 attempts\)/,
    );
    assert.is(exitCode, 0);

    const [{ severity, refusals }, ...others] = (await rig.run('queue why orders')).rows;
    assert.equal([severity, others], ['fine', []]);
    const { rows } = await rig.run(refusals[0].command.replace('chasqui ', ''));
    assert.is(rows[0].name, 'orders');
  }));

test.run();
