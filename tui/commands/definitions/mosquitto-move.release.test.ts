// Follows "Moving from Mosquitto" in docs/coming-from.md. Only its ports and the directory of
// Mosquitto are replaced.
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { numbers } from '../../../broker/test/mqtt/mqtt-node.ts';
import { PacketClient } from '../../../broker/test/mqtt/packet-client.ts';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { slowly, waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const test = testUnless(missingPackage('mosquitto', 'mosquitto-clients'));

const shell = async (command: string, cwd: string) =>
  (await promisify(exec)(command, { cwd })).stdout.trim();
const connect = (url: string, username: string, password: string) =>
  new PacketClient(url, 4).connect({
    username,
    password: Buffer.from(password),
    clientId: username,
  });

/**
 * Writes the files of a Mosquitto with the users `ana` and `lamp`. Their hashes are of both kinds.
 */
async function writeMosquitto(directory: string, port: number): Promise<void> {
  const main = [`user ${userInfo().username}`, 'persistence true', 'include_dir conf.d', ''];
  mkdirSync(join(directory, 'conf.d'));
  writeFileSync(join(directory, 'mosquitto.conf'), main.join('\n'));
  writeFileSync(
    join(directory, 'conf.d/own.conf'),
    `listener ${port} 127.0.0.1\npassword_file passwd\nacl_file acl\n`,
  );
  writeFileSync(
    join(directory, 'acl'),
    'pattern readwrite shop/%u/#\nuser ana\ntopic readwrite shop/#\n',
  );
  await shell(
    'mosquitto_passwd -H sha512 -c -b passwd ana old-password && mosquitto_passwd -b passwd lamp mqtt',
    directory,
  );
}

/** Runs Mosquitto in `directory` until the result is disposed. It saves its messages then. */
async function startMosquitto(directory: string, url: string) {
  const child = spawn('/usr/sbin/mosquitto', ['-c', 'mosquitto.conf'], { cwd: directory });
  const ended = once(child, 'exit');
  let output = '';
  child.stderr.on('data', (bytes) => {
    output += bytes;
  });
  await waitUntil('Mosquitto runs', () => output.includes(' running') || child.exitCode !== null);
  assert.is(child.exitCode, null, output);
  return {
    ana: await connect(url, 'ana', 'old-password'),
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
    },
  };
}

async function move({ run, directory, addresses }: CommandRig): Promise<void> {
  const [port] = await freePorts(1);
  const oldUrl = `mqtt://127.0.0.1:${port}`;
  const newUrl = addresses[1]!;
  const page = /\n#+ Moving from Mosquitto\n(.+?)(?:\n## |$)/s
    .exec(readFileSync('docs/coming-from.md', 'utf8'))![1]!
    .replace(/188[34]/g, (found) => new URL(found === '1883' ? oldUrl : newUrl).port)
    .replaceAll('/etc/mosquitto', directory);
  await writeMosquitto(directory, port!);
  {
    await using old = await startMosquitto(directory, oldUrl);
    old.ana.send(
      ...numbers(2_000).map((n) =>
        old.ana.message(`shop/item${n}/config`, n, { retain: true, qos: 0 }),
      ),
    );
    await old.ana.ping();
  }
  await run(`login --data ${join(directory, 'data')}`);
  for (const command of page.match(/(?<=^ {4}chasqui ).+/gm)!) {
    const asks = command.startsWith('user create') ? ' --password-stdin' : '';
    const { exitCode, err } = await run(command.replaceAll("'", '') + asks, {
      stdin: 'correct-horse',
    });
    assert.is(exitCode, 0, `${command}: ${err}`);
  }
  appendFileSync(join(directory, 'mosquitto.conf'), /```conf\n([^`]+)/.exec(page)![1]!);
  await using bridged = await startMosquitto(directory, oldUrl);
  const counts = () =>
    Promise.all(page.match(/(?<=^ {4})mosquitto_sub .+/gm)!.map((line) => shell(line, directory)));
  await waitUntil(
    'the bridge has copied all',
    async () => (await run('topic info shop')).rows[0].retained === 2_000,
  );
  await waitUntil(
    'both brokers count 2,000',
    async () => String(await counts()) === '2000,2000',
    slowly,
  );

  const lamp = await connect(newUrl, 'lamp', 'mqtt');
  await lamp.subscribe('shop/lamp/set');
  await bridged.ana.subscribe('shop/lamp/state');
  await bridged.ana.publish('shop/lamp/set', 'on');
  assert.equal(await lamp.payloads(1), ['on']);
  await lamp.publish('shop/lamp/state', 'is on');
  assert.equal(await bridged.ana.payloads(1), ['is on']);
  await lamp.disconnect();
}

test("the manual's recipe moves a Mosquitto with 2,000 retained messages to a closed broker", () =>
  withCommands(move, {
    localAdmin: true,
    registration: 'closed',
    listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'],
  }));

test.run();
