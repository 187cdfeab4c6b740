import { cpSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  assertProgramsRun,
  assertTypesResolve,
  newProject,
  ownTsc,
  tarball,
} from './client-project.ts';
import { newDirectory, run, stopwatch } from './release-rig.ts';

const printTime = stopwatch('chasqui-client');
const project = await newProject('project', tarball);

test('the tarball brings only undici, and runs a producer and a worker', async () => {
  const installed = readdirSync(join(project, 'node_modules')).filter(
    (name) => !name.startsWith('.'),
  );
  assert.equal(installed, ['chasqui-client', 'undici']);
  await assertProgramsRun(project);
  printTime();
});

test('the browser entry runs a producer and a worker without undici', async () => {
  const cwd = newDirectory('browser');
  cpSync(join(project, 'node_modules/chasqui-client'), join(cwd, 'node_modules/chasqui-client'), {
    recursive: true,
  });
  await assertProgramsRun(cwd, 'chasqui-client/browser');
});

test('import and require share their classes, and a loader that cannot require ES modules gets CommonJS', async () => {
  const program = `import('chasqui-client').then(({ Reject }) => console.log(Reject === require('chasqui-client').Reject))`;
  assert.is(await run([process.execPath, '--eval', program], { cwd: project }), 'true\n');
  assert.is(
    await run([process.execPath, '--no-require-module', '--eval', program], { cwd: project }),
    'false\n',
  );
});

test('the package works when it is installed from a git repository', async () => {
  const cwd = newDirectory('repository');
  await run(['tar', '-xzf', tarball, '--strip-components=1'], { cwd });
  await run(
    [
      'sh',
      '-c',
      'git init && git add . && git -c user.name=a -c user.email=a@localhost commit -m client',
    ],
    {
      cwd,
    },
  );
  await assertProgramsRun(await newProject('from-git', `git+file://${cwd}`));
});

test('the types resolve without @types/node', () =>
  assertTypesResolve(project, ownTsc, ['nodenext', 'bundler'], ''));

test("the test broker's client, its handles and its messages fit a program that imports chasqui-client", async () => {
  const program = `
    import type { BatchHandler, Chasqui, Handler, QueueClient, ReceivedMessage } from 'chasqui-client';
    import type { TestBroker } from '${resolve('dist/tui/testing/testing.js')}';
    export async function run({ client, untilEmpty }: TestBroker, own: Chasqui, one: Handler, many: BatchHandler) {
      client satisfies Chasqui;
      const queue = client.queue<{ n: number }>('q') satisfies QueueClient<{ n: number }>;
      (await queue.receiveBatch()) satisfies ReceivedMessage<{ n: number }>[];
      await client.queue('q').work(one);
      await client.queue('q').workBatch(many);
      await untilEmpty(own.queue('q'));
    }`;
  for (const file of ['tested.mts', 'tested.cts']) {
    writeFileSync(join(project, file), program);
  }
  const options = [
    '--ignoreConfig',
    '--noEmit',
    '--strict',
    '--skipLibCheck',
    '--module',
    'nodenext',
  ];
  await run([process.execPath, ownTsc, ...options, 'tested.mts', 'tested.cts'], { cwd: project });
});

test('each type of the REST API is the same as the one that TypeBox derives', async () => {
  const packed = join(project, 'node_modules/chasqui-client/esm');
  const checks = globSync('proto/**/*.d.ts', { cwd: packed }).flatMap((file) => {
    const module = file.replace('.d.ts', '.js');
    const names =
      readFileSync(join(packed, file), 'utf8').match(/(?<=^export type )\w+(?= = )/gm) ?? [];
    const types = (name: string) =>
      [packed, resolve('dist')].map((directory) => `import('${directory}/${module}').${name}`);
    return names.map(
      (name) => `'same' satisfies Compare<${types(name).join(', ')}, '${name} differs'>;`,
    );
  });
  assert.ok(checks.length > 50);
  const same = `
    type Deep<T> = T extends object ? { [K in keyof T]: Deep<T[K]> } : T;
    type Compare<A, B, Else> = (<T>() => T extends Deep<A> ? 1 : 2) extends <T>() => T extends Deep<B> ? 1 : 2 ? 'same' : Else;`;
  writeFileSync(join(project, 'same.mts'), [...checks, same].join('\n'));
  const options = ['--ignoreConfig', '--noEmit', '--skipLibCheck', '--module', 'nodenext'];
  await run([process.execPath, ownTsc, ...options, 'same.mts'], { cwd: project });
});

test.run();
