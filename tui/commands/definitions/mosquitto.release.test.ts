import { copyFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { RivalServers } from '../../../broker/bench/rivals/rival.ts';
import { PacketClient } from '../../../broker/test/mqtt/packet-client.ts';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { password, withCommands } from '../test/with-commands.ts';

const test = testUnless(missingPackage('mosquitto'));

const aclFile = 'tui/commands/definitions/test/mosquitto.acl';
/** The file has no `user` line for bob. The empty name is an anonymous client. */
const users = ['door', 'panel', 'bob', ''];
const names = [
  'home',
  'home/door',
  'home/door/front',
  'home/door/front/bell',
  'home/hall light/state',
  'weather/today',
  'weather/station/1',
  '/devices/door',
  '/devices/door/1',
  '/devices/panel/1',
  'phones/door',
  'phones/bob/1',
  'phones/bobby/1',
  'status/id-door/online',
  'status/id-/online',
  'status/id-bob/offline',
];
const filters = ['#', 'home/#', '+/door/+', '/devices/#', 'phones/+/1', 'weather/today'];

async function connect(url: string, user: string, clientId: string): Promise<PacketClient> {
  const client = new PacketClient(url);
  await client.connect({
    clientId,
    ...(user && { username: user, password: Buffer.from(password) }),
  });
  assert.is(client.connack.reasonCode, 0, `${user} at ${url}`);
  return client;
}

/**
 * Lets each user subscribe to each filter, then publish to each name. Lists the accepted and the
 * delivered messages.
 */
async function play(url: string, expectedCount = 0): Promise<string[]> {
  const readers: [string, PacketClient][] = [];
  const accepted: string[] = [];
  for (const user of users) {
    for (const filter of filters) {
      const reader = await connect(url, user, `reader-${readers.length}`);
      await reader.subscribe(filter, { qos: 0 });
      readers.push([`${user} on ${filter}`, reader]);
    }
  }
  for (const user of users) {
    const writer = await connect(url, user, `id-${user}`);
    for (const name of names) {
      if ((await writer.publish(name, user)) < 0x80) {
        accepted.push(`${user} writes ${name}`);
      }
    }
    await writer.disconnect();
  }
  const outcome = () => [
    ...accepted,
    ...readers.flatMap(([who, { packets }]) =>
      packets.flatMap((packet) =>
        packet.cmd === 'publish' ? `${who} reads ${packet.topic} of ${packet.payload}` : [],
      ),
    ),
  ];
  // After a timeout, the caller's comparison shows what is missing.
  await waitUntil('all messages have arrived', () => outcome().length >= expectedCount).catch(
    () => {},
  );
  for (const [, reader] of readers) {
    await reader.ping();
  }
  for (const [, reader] of readers) {
    await reader.disconnect();
  }
  return outcome().sort();
}

async function playInMosquitto(): Promise<string[]> {
  await using servers = new RivalServers();
  const [port] = await freePorts(1);
  const settings = [
    `listener ${port} 127.0.0.1`,
    'allow_anonymous true',
    'acl_file acl',
    `user ${userInfo().username}`,
  ];
  copyFileSync(aclFile, join(servers.directory, 'acl'));
  writeFileSync(join(servers.directory, 'mosquitto.conf'), `${settings.join('\n')}\n`);
  await servers.run('mosquitto', ['-c', 'mosquitto.conf'], ' running');
  return await play(`mqtt://127.0.0.1:${port}`);
}

test('with an imported ACL file, the same clients write and read the same messages as in Mosquitto', async () => {
  const expected = await playInMosquitto();
  assert.ok(
    expected.includes('panel on # reads /devices/door/1 of door') &&
      !expected.includes('bob writes home'),
  );
  await withCommands(
    async ({ run, directory, addresses }) => {
      await run(`login --data ${join(directory, 'data')}`);
      const { exitCode, err } = await run(`defs apply ${aclFile}`);
      assert.is(exitCode, 0, err);
      for (const user of ['door', 'panel']) {
        await run(`user passwd ${user} --password-stdin`, { stdin: password });
      }
      assert.equal(await play(addresses[1]!, expected.length), expected);
    },
    {
      localAdmin: true,
      listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'],
      mqttAnonymousUser: 'mqtt-anonymous',
    },
  );
});

test.run();
