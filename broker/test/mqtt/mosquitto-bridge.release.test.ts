import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { ana, type MqttNode, numbers, withMqttNode } from './mqtt-node.ts';
import { PacketClient } from './packet-client.ts';

const test = testUnless(missingPackage('mosquitto'));

/**
 * Runs Mosquitto with its files in `directory` and with further lines of configuration. `body` gets
 * a client of it.
 */
async function withMosquitto(
  directory: string,
  lines: string,
  body: (client: PacketClient) => Promise<void>,
) {
  const [port] = await freePorts(1);
  const file = join(directory, 'mosquitto.conf');
  const common = [
    `user ${userInfo().username}`,
    'persistence true',
    `persistence_location ${directory}/`,
  ];
  writeFileSync(
    file,
    [...common, `listener ${port} 127.0.0.1`, 'allow_anonymous true', lines, ''].join('\n'),
  );
  const child = spawn('/usr/sbin/mosquitto', ['-c', file]);
  const ended = once(child, 'exit');
  const output: string[] = [];
  child.stderr.on('data', (bytes) => output.push(String(bytes)));
  try {
    await waitUntil(
      'Mosquitto runs',
      () => output.join('').includes(' running') || child.exitCode !== null,
    );
    assert.is(child.exitCode, null, output.join(''));
    await body(
      await new PacketClient(`mqtt://127.0.0.1:${port}`, 4).connect({ clientId: 'local' }),
    );
  } finally {
    child.kill();
    await ended;
  }
}

/** A bridge with default settings. */
function bridgeTo(node: MqttNode, name: string, password: string, topic: string): string {
  const login = `remote_username ana\nremote_password ${password}`;
  return `max_queued_messages 0\nconnection ${name}\naddress ${new URL(node.url()).host}\n${login}\ntopic ${topic}\n`;
}

/** Takes messages until `count` payloads differ. A bridge may send a retained message twice. */
async function distinctPayloads(client: PacketClient, count: number): Promise<string[]> {
  const payloads = new Set<string>();
  while (payloads.size < count) {
    payloads.add((await client.take('publish')).payload.toString());
  }
  return [...payloads];
}

const withNodeAndDirectory = (body: (node: MqttNode, directory: string) => Promise<void>) =>
  withTemporaryDirectory((directory) => withMqttNode({}, (node) => body(node, directory)));

test('a default bridge with a narrow token carries messages both ways and reports its state, in each version', () =>
  withNodeAndDirectory(async (node, directory) => {
    const { token } = await node.call('POST', '/tokens', {
      name: 'pi',
      pattern: 'home',
      rights: ['publish', 'consume'],
    });
    for (const version of ['mqttv31', 'mqttv311', 'mqttv50']) {
      const states = await node.connect();
      const remote = await node.connect();
      await states.subscribe('$SYS/broker/connection/+/state', { rh: 2 });
      await remote.subscribe(`home/${version}/up`);
      await remote.publish(`home/${version}/down`, 'to Mosquitto', { retain: true });
      const lines = `${bridgeTo(node, version, token, `home/${version}/# both 1`)}bridge_protocol_version ${version}`;
      await withMosquitto(directory, lines, async (local) => {
        assert.equal(await states.payloads(1), ['1']);
        await local.subscribe(`home/${version}/down`);
        assert.equal(await local.payloads(1), ['to Mosquitto']);
        await local.publish(`home/${version}/up`, 'to Chasqui');
        assert.equal(await remote.payloads(1), ['to Chasqui']);
      });
      assert.equal(await states.payloads(1), ['0']);
    }
  }));

test('a bridge for # copies all retained messages', () =>
  withNodeAndDirectory(async (node, directory) => {
    const names = [
      '/devices/1',
      'Küche/Licht',
      ...numbers(3_000).map((n) => `site${Number(n) % 3}/${n}`),
    ];
    await withMosquitto(directory, '', async (local) => {
      local.send(
        ...names.map((name, index) =>
          local.message(name, name, { retain: true, qos: index % 4 ? 1 : 0 }),
        ),
      );
      await local.ping();
    });
    const watcher = await node.connect();
    await watcher.subscribe('#', { qos: 0 });
    await withMosquitto(
      directory,
      bridgeTo(node, 'all', ana.password.toString(), '# out 1'),
      async () => {
        await distinctPayloads(watcher, names.length);
      },
    );
    const reader = await node.connect();
    await reader.subscribe('#', { qos: 0 });
    assert.equal((await distinctPayloads(reader, names.length)).sort(), names.sort());
  }));

test.run();
