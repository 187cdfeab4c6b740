// Runs the five snippets of docs/mqtt.md as they stand there. Only their ports are replaced.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { startNode } from '../../main.ts';
import { nodeRedProgram } from '../install-system-packages.ts';
import { pageShowing } from '../rig/http/with-browser.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { PacketClient } from './packet-client.ts';

const test = testUnless(
  missingPackage('mosquitto-clients', 'python3-paho-mqtt', 'chromium', 'node-red@5.0.7'),
);
const username = 'ana';
const password = 'correct-horse';

interface SnippetRig {
  readonly directory: string;
  /** The page's code block in this language, with the ports of this node. */
  snippet(language: string): string;
  retain(topic: string, payload: string): Promise<void>;
  restart(): Promise<void>;
}

function withSnippets(body: (rig: SnippetRig) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const [mqtt, ws] = await freePorts(2);
    const listen = ['http://127.0.0.1:0', `mqtt://127.0.0.1:${mqtt}`, `ws://127.0.0.1:${ws}`];
    const start = () => startNode(testNodeSettings(join(directory, 'data'), { listen }));
    const page = readFileSync('docs/mqtt.md', 'utf8').replace(
      /1883|8083/g,
      (port) => `${port === '1883' ? mqtt : ws}`,
    );
    let node = await start();
    try {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
      await fetch(`${node.addresses[0]}/v1/users`, {
        ...request,
        body: JSON.stringify({ username, password }),
      });
      await body({
        directory,
        snippet: (language) =>
          page
            .split('```')
            .find((block) => block.startsWith(`${language}\n`))!
            .slice(language.length),
        retain: async (topic, payload) => {
          const client = await new PacketClient(listen[1]!).connect({
            username,
            password: Buffer.from(password),
          });
          await client.publish(topic, payload, { retain: true });
        },
        restart: async () => {
          await node.close();
          node = await start();
        },
      });
    } finally {
      await node.close();
    }
  });
}

async function outputOf(program: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { timeout: patienceMs })).stdout;
}

test("the snippets for Mosquitto's commands, mqtt.js and paho each print their message", () =>
  withSnippets(async ({ snippet }) => {
    assert.is(await outputOf('sh', '-ec', snippet('bash')), 'home/kitchen 21\n');
    assert.is(
      await outputOf(process.execPath, '--input-type=module', '--eval', snippet('js')),
      'home/hall 19\n',
    );
    assert.is(await outputOf('/usr/bin/python3', '-c', snippet('python')), 'home/garden 12\n');
  }));

test('the web page shows a message in a browser', () =>
  withSnippets(async ({ snippet, retain }) => {
    await retain('home/kitchen', '21');
    const files: Record<string, string | Buffer> = {
      '/': `<!doctype html>${snippet('html')}`,
      '/mqtt.min.js': readFileSync('node_modules/mqtt/dist/mqtt.min.js'),
    };
    await using server = createServer(({ url = '' }, response) => void response.end(files[url]));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const text = await pageShowing(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, [
      'home/kitchen',
    ]);
    assert.is(text.trim(), 'home/kitchen 21');
  }));

test('the flow for Node-RED gets messages, and reconnects by itself after a restart of the node', () =>
  withSnippets(async ({ directory, snippet, retain, restart }) => {
    // Without its two HTTP roots, Node-RED opens no port.
    const settings = {
      httpAdminRoot: false,
      httpNodeRoot: false,
      credentialSecret: false,
      mqttReconnectTime: 200,
      telemetry: { enabled: false },
    };
    writeFileSync(join(directory, 'settings.js'), `module.exports = ${JSON.stringify(settings)};`);
    writeFileSync(join(directory, 'flows.json'), snippet('json'));
    writeFileSync(
      join(directory, 'flows_cred.json'),
      JSON.stringify({ chasqui: { user: username, password } }),
    );
    const nodeRed = spawn(
      process.execPath,
      [nodeRedProgram, '--userDir', directory, 'flows.json'],
      {
        cwd: directory,
        env: { HOME: directory },
      },
    );
    const ended = once(nodeRed, 'exit');
    const output: string[] = [];
    for (const stream of [nodeRed.stdout, nodeRed.stderr]) {
      stream.on('data', (bytes) => output.push(String(bytes)));
    }
    const arrives = async (payload: string) => {
      await retain('home/door', payload);
      await waitUntil(
        'Node-RED logs the message',
        () => output.join('').includes(payload) || nodeRed.exitCode !== null,
      );
      assert.ok(output.join('').includes(payload), output.join(''));
    };
    try {
      await arrives('before the restart');
      await restart();
      await arrives('after the restart');
    } finally {
      nodeRed.kill('SIGKILL');
      await ended;
    }
  }));

test.run();
