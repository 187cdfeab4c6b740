import { execFile } from 'node:child_process';
import { extname } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';

const main = new URL(`../main${extname(import.meta.filename)}`, import.meta.url);

/**
 * A program that starts and stops a node, and prints the modules that its main thread has loaded.
 */
const program = `
  const loaded = [];
  require('node:module').registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
  import(${JSON.stringify(main)}).then(async ({ startNode }) => {
    const settings = { node: 'a', data: process.argv[1], store: 'memory:', listen: ['http://127.0.0.1:0'] };
    await (await startNode({ ...settings, registration: 'open', logLevel: 'fatal' })).close();
    console.log(JSON.stringify(loaded));
  });`;

const unusedPackages =
  'ws|@grpc|node-zookeeper-client|pg|mysql2|knex|@fastify/swagger|yaml|@peculiar|@opentelemetry';
const unused = new RegExp(
  `/listeners/mqtt/|/node_modules/(${unusedPackages})/|/fast-json-stringify/index`,
);

test('a node that serves only REST loads no code for MQTT, clusters, database servers or the API page', () =>
  withTemporaryDirectory(async (directory) => {
    const { stdout } = await promisify(execFile)(process.execPath, ['-e', program, directory]);
    const loaded: string[] = JSON.parse(stdout);
    assert.ok(loaded.some((url) => url.includes('/node_modules/fastify/')));
    assert.equal(
      loaded.filter((url) => unused.test(url)),
      [],
    );
  }));

test.run();
