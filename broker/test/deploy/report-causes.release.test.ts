import { execFile } from 'node:child_process';
import { globSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { ana } from '../mqtt/mqtt-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { installProgram } from '../readme/install-program.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';

const crontabCommand = /^\* \* \* \* \* (.+)$/m
  .exec(readFileSync('docs/production.md', 'utf8'))![1]!
  .replace('/opt/chasqui', resolve('.'));

interface Scene {
  readonly node: NodeProcess;
  readonly admin: Chasqui;
  readonly home: string;
  /**
   * Runs the command of the manual's crontab with further arguments, and returns all its output.
   */
  report(args?: string): Promise<string>;
}

/** Runs `body` with a closed broker, whose private queue `orders` has no consumers. */
const withScene = (body: (scene: Scene) => Promise<void>) =>
  withTemporaryDirectory((home) =>
    withNodeProcess({}, async (node) => {
      await using admin = await connect({ nodes: node.address, token: node.adminToken });
      installProgram(join(home, 'bin'), resolve('.'));
      const PATH = `${home}/bin:/usr/bin:/bin`;
      const env = { ...runnerVariables, PATH, HOME: home, CHASQUI_URL: node.address };
      const shell = async (command: string) =>
        (await promisify(execFile)('sh', ['-c', `${command} 2>&1`], { cwd: home, env })).stdout;
      const report = (args = '') => shell(`${crontabCommand} ${args}`);

      await shell(`chasqui cluster settings --closed yes --token ${node.adminToken}`);
      const { token } = await admin.tokens.create({ name: 'monitor', rights: [] });
      writeFileSync(join(home, 'prometheus.token'), token);
      assert.is(await report(), '');

      await admin.queues.create({ name: 'orders', lateAfterMs: 1 });
      await admin.queue('orders').send({ payload: 1 });
      await body({ node, admin, home, report });
    }),
  );

test('each cause is reported once, and so is each outage, also across a restart of the broker', () =>
  withScene(async ({ node, admin, report }) => {
    assert.match(await report(), /^No consumers.*queue orders/s);
    assert.is(await report(), '');

    await node.kill('SIGTERM');
    assert.match(await report(), /^Cannot ask the broker\.\n.*127\.0\.0\.1/s);
    assert.is(await report(), '');
    await node.restart();
    assert.is(await report(), '');

    await admin.queues.create({ name: 'bills', maxLength: 1, lateAfterMs: 0 });
    await admin.queue('bills').send({ payload: 1 });
    const second = await report();
    assert.match(second, 'queue bills');
    assert.not.match(second, 'orders');

    await admin.tokens.remove((await admin.tokens.list())[0]!.id);
    assert.match(await report(), /^Cannot ask the broker\.\n.*token/s);
  }));

test('each further queue of a standing cause is reported, and allowed states are not', () =>
  withScene(async ({ admin, report }) => {
    const addQueue = async (name: string, count: number, options: object = { lateAfterMs: 1 }) => {
      await admin.queues.create({ name, ...options });
      await admin.queue(name).send(Array(count).fill({ payload: 1 }));
    };
    for (let n = 0; n < limits.affectedListed; n++) {
      await addQueue(`large-${n}`, 9);
    }
    await report();

    await addQueue('nightly', 2, { lateAfterMs: 0, allowFailuresPercent: 100 });
    await (await admin.queue('nightly').receiveBatch({ max: 1 }))[0]!.reject('known');
    assert.is(await report(), '');

    await addQueue('small', 1);
    assert.match(await report(), 'queue small');
    assert.is(await report(), '');
  }));

test('a device that sleeps without DISCONNECT is a cause, but is not reported', () =>
  withScene(async ({ node, admin, report }) => {
    await admin.queue('orders').purge();
    const mqttUrl = `mqtt://127.0.0.1:${(await freePorts(1))[0]}`;
    await node.kill('SIGTERM');
    await node.restart({ listen: [node.address, mqttUrl] });

    const hasCause = async () =>
      (await admin.why()).causes.some(({ kind }) => kind === 'keep_alive_missed');
    await waitUntil('the device has missed three keep-alives', async () => {
      const device = new PacketClient(mqttUrl);
      await device.connect({ ...ana, clientId: 'sensor', keepalive: 1 });
      await device.closed();
      return hasCause();
    });

    assert.is(await report(), '');
  }));

test('a report that could not be sent is repeated', () =>
  withScene(async ({ report }) => {
    assert.match(await report('false').catch(() => 'failed'), 'failed');
    assert.match(await report('tr a-z A-Z'), 'NO CONSUMERS');
  }));

test('a cause is new again only after it has been gone for an hour', () =>
  withScene(async ({ admin, home, report }) => {
    const orders = admin.queue('orders');
    const ageReports = () => {
      for (const file of globSync(`${home}/.local/state/*/*`)) {
        utimesSync(file, 0, 0);
      }
    };
    await report();
    ageReports();
    assert.is(await report(), '', 'a cause that lasts');

    await orders.purge();
    await report();
    await orders.send({ payload: 1 });
    assert.is(await report(), '', 'a cause that returns soon');

    await orders.purge();
    ageReports();
    await report();
    await orders.send({ payload: 1 });
    assert.match(await report(), 'No consumers');
  }));

test.run();
