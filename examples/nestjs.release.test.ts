import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, symlink } from 'node:fs/promises';
import { request } from 'node:http';
import { basename, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../broker/test/rig/temporary-directory.ts';
import { slowly, waitUntil } from '../broker/test/rig/wait-until.ts';
import { withNode } from '../tui/client/test/with-node.ts';
import { withFailureRig } from './test/failure-rig.ts';
import { leaseMs, onQueue, runWorkerFailures } from './test/worker-failures.ts';

const root = join(import.meta.dirname, '../..');
const run = promisify(execFile);
const headers = { 'content-type': 'application/json' };

/** Installs and builds a copy of the example, with the SDK of this clone. */
async function build(cwd: string): Promise<void> {
  const filter = (path: string) => !['node_modules', 'dist'].includes(basename(path));
  await cp(join(root, 'examples/nestjs'), cwd, { recursive: true, filter });
  const npm = (...args: string[]) =>
    run('npm', args, { cwd }).catch(({ stdout, stderr }) => assert.unreachable(stdout + stderr));
  await npm('install', '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund');
  await symlink(
    join(root, 'node_modules/chasqui-client'),
    join(cwd, 'node_modules/chasqui-client'),
  );
  await npm('run', 'build');
}

async function start(cwd: string, env: NodeJS.ProcessEnv) {
  const child = spawn(process.execPath, ['dist/main.js'], { cwd, env });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => (output += text));
  }
  const says = (pattern: RegExp) =>
    waitUntil(`the application says ${pattern}`, () => pattern.exec(output)?.[0], {
      ...slowly,
      seen: () => output,
    });
  const ended = once(child, 'close');
  const kill = () => void child.kill('SIGKILL');
  const url = await says(/http:\/\/127\.0\.0\.1:\d+/).catch((error) => {
    kill();
    throw error;
  });
  const call = async (
    method: string,
    id: string,
    body?: object,
  ): Promise<Record<string, unknown>> => {
    const response = await fetch(`${url}/jobs/${id}`, {
      method,
      headers,
      body: body ? JSON.stringify(body) : null,
    });
    return Object(await response.json());
  };
  return { url, child, ended, says, call, [Symbol.dispose]: kill };
}

test('the NestJS application reports on its jobs, loses none in a stop during a request, and survives failures', () =>
  withTemporaryDirectory(async (directory) => {
    await build(directory);
    await withNode(async (node) => {
      const env = {
        ...process.env,
        PORT: '0',
        CHASQUI_URL: node.url,
        CHASQUI_TOKEN: await node.tokenOf('ada'),
      };
      const refused = { cwd: directory, env: { ...env, CHASQUI_TOKEN: 'wrong' } };
      const { code, stdout, stderr } = await run(process.execPath, ['dist/main.js'], refused).catch(
        (error) => error,
      );
      assert.is(code, 1);
      assert.match(stderr, /^\w+: .*token.*\n$/i);
      assert.not.match(stdout, /^\s+at /m);

      using old = await start(directory, env);
      assert.is((await old.call('GET', 'unknown')).statusCode, 404);
      assert.equal(await old.call('PUT', 'running', { pages: 30 }), { alreadyStarted: false });
      await waitUntil(
        'the job runs',
        async () => (await old.call('GET', 'running')).state !== 'ready',
      );

      // The request has begun before the signal, and its body arrives after the worker has stopped.
      const options = {
        method: 'PUT',
        headers: { ...headers, expect: '100-continue' },
        agent: false,
      };
      const late = request(`${old.url}/jobs/late`, options);
      await once(late, 'continue');
      old.child.kill('SIGTERM');
      await old.says(/The worker has stopped/);
      const [response] = await once(late.end('{"pages":1}'), 'response');
      assert.equal([response.statusCode, await json(response)], [202, { alreadyStarted: false }]);
      await old.ended;

      using next = await start(directory, env);
      assert.equal(await next.call('GET', 'running'), { state: 'acked', result: 'running.pdf' });
      await waitUntil(
        'the late job is done',
        async () => (await next.call('GET', 'late')).result === 'late.pdf',
      );

      await next.call('PUT', 'endless', { pages: 1_000_000 });
      assert.equal(await next.call('PUT', 'endless', { pages: 1 }), { alreadyStarted: true });
      await waitUntil(
        'the job shows its progress',
        async () => (await next.call('GET', 'endless')).progress,
      );
      assert.equal(await next.call('DELETE', 'endless'), { cancelled: true });
      assert.equal(await next.call('GET', 'endless'), { state: 'dropped' });
    });

    await withFailureRig(async (rig) => {
      await rig.admin.queues.create({
        name: 'reports',
        dedupUntil: 'end',
        leaseMs,
      });
      await rig.allow('reports', 'publish', 'consume');
      await runWorkerFailures(rig, {
        ...onQueue(rig, 'reports'),
        start: () => rig.start([process.execPath, join(directory, 'dist/main.js')], { PORT: '0' }),
        job: (ms) => ({ pages: 1 + ms / 100 }),
        status: 'SIGTERM',
      });
    });
  }));

test.run();
