import { cpSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../../../tui/client/test/with-node.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import {
  installNode,
  newFolder,
  npmInstall,
  release,
  run,
  stopwatch,
  userEnv,
} from './release-rig.ts';

const tarball = join(await release('client'), 'chasqui-client.tgz');

/** Creates a project outside the checkout, and installs packages into it. */
async function newProject(name: string, ...packages: readonly string[]): Promise<string> {
  const folder = newFolder(name);
  writeFileSync(join(folder, 'package.json'), '{}');
  await npmInstall(folder, ...packages);
  return folder;
}

const producerAndWorker = `
  async function main() {
    const chasqui = await connect({ nodes: process.env.CHASQUI_URL, token: process.env.CHASQUI_TOKEN });
    const name = 'orders-' + process.pid;
    await chasqui.queues.create({ name });
    const orders = chasqui.queue(name);
    for (const n of [0, 1]) await orders.send({ payload: { n } });
    const done = new AbortController();
    await orders.work((message) => {
      if (message.json().n === 0) throw new Reject('there is no order 0');
      done.abort();
    }, { signal: done.signal });
    const { counts } = await orders.info();
    console.log(counts.acked, 'acked,', counts.dead, 'dead');
    await chasqui.close();
  }
  main();`;

/** Runs a producer and a worker in the project on each Node, with `import` and with `require`. */
function assertProgramsRun(
  cwd: string,
  nodes: readonly string[],
  name = 'chasqui-client',
): Promise<void> {
  const programs = {
    'import.mjs': `import { connect, Reject } from '${name}';`,
    ...(name !== 'chasqui/client' && {
      'require.cjs': `const { connect, Reject } = require('${name}');`,
    }),
  };
  return withNode(async ({ url, tokenOf }) => {
    const env = { ...userEnv, CHASQUI_URL: url, CHASQUI_TOKEN: await tokenOf('ann') };
    for (const [file, firstLine] of Object.entries(programs)) {
      writeFileSync(join(cwd, file), firstLine + producerAndWorker);
      for (const node of nodes) {
        assert.is(await run([node, file], { cwd, env }), '1 acked, 1 dead\n', `${node} ${file}`);
      }
    }
  });
}

const printTime = stopwatch('chasqui-client');
const project = await newProject('project', tarball);

test('the tarball brings undici and nothing else, and runs a producer and a worker', async () => {
  const installed = readdirSync(join(project, 'node_modules')).filter(
    (name) => !name.startsWith('.'),
  );
  assert.equal(installed, ['chasqui-client', 'undici']);
  await assertProgramsRun(project, [process.execPath]);
  printTime();
  const others = isFullMatrix
    ? await Promise.all(['20.18.1', '20', '22', '24'].map(installNode))
    : ['node'];
  await assertProgramsRun(project, others);
});

test('the browser entry runs a producer and a worker without undici', async () => {
  const cwd = newFolder('browser');
  cpSync(join(project, 'node_modules/chasqui-client'), join(cwd, 'node_modules/chasqui-client'), {
    recursive: true,
  });
  await assertProgramsRun(cwd, [process.execPath], 'chasqui-client/browser');
});

test('import and require share their classes, and a Node that cannot require ES modules gets CommonJS', async () => {
  const program = `import('chasqui-client').then(({ Reject }) => console.log(Reject === require('chasqui-client').Reject))`;
  assert.is(await run([process.execPath, '--eval', program], { cwd: project }), 'true\n');
  assert.is(
    await run([process.execPath, '--no-require-module', '--eval', program], { cwd: project }),
    'false\n',
  );
});

test('the package works when it is installed from a git repository', async () => {
  const cwd = newFolder('repository');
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
  await assertProgramsRun(await newProject('from-git', `git+file://${cwd}`), [process.execPath]);
});

const typedProgram = `
  import { connect, type Queue } from 'chasqui-client';
  export * as browser from 'chasqui-client/browser';
  export async function countReady(): Promise<number> {
    const orders = (await connect()).queue('orders');
    for await (const message of orders.receive()) await message.ack();
    const queue: Queue = await orders.info();
    // @ts-expect-error: the types are precise, not any.
    queue.counts.ready.length;
    return queue.counts.ready;
  }`;

/** Checks a program and the package's declarations under each module resolution. */
async function assertTypesResolve(
  cwd: string,
  tsc: string,
  resolutions: readonly string[],
  types: string,
) {
  for (const file of ['typed.mts', 'typed.cts', 'typed.ts']) {
    writeFileSync(join(cwd, file), typedProgram);
  }
  for (const resolution of resolutions) {
    const module = { bundler: 'esnext', node10: 'commonjs' }[resolution] ?? resolution;
    const files = module === resolution ? ['typed.mts', 'typed.cts'] : ['typed.ts'];
    const compilerOptions = {
      module,
      moduleResolution: resolution,
      target: 'es2022',
      strict: true,
      noEmit: true,
    };
    const libraries = types === '' ? { types: [] } : { types: [types], lib: ['es2022'] };
    const config = {
      compilerOptions: { ...compilerOptions, ...libraries, skipLibCheck: false },
      files,
    };
    writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify(config));
    await run([process.execPath, tsc], { cwd });
  }
}

const ownTsc = resolve('node_modules/typescript/bin/tsc');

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
      [packed, resolve('dist')].map((folder) => `import('${folder}/${module}').${name}`);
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

if (isFullMatrix) {
  test('the types resolve in TypeScript 5 and 7, with and without @types/node', async () => {
    const withTypes = await newProject('with-types', tarball, '@types/node@20');
    const oldTsc = join(
      await newProject('typescript', 'typescript@5'),
      'node_modules/typescript/bin/tsc',
    );
    const resolutions = ['nodenext', 'node16', 'bundler', 'node10'];
    await assertTypesResolve(project, oldTsc, resolutions, '');
    await assertTypesResolve(withTypes, oldTsc, resolutions, 'node');
    await assertTypesResolve(withTypes, ownTsc, ['nodenext', 'bundler'], 'node');
  });

  test("the last commit installs from its git URL: chasqui/client works, and the command uses the project's Node", async () => {
    const cwd = await newProject('whole', `git+file://${process.cwd()}`);
    await assertProgramsRun(cwd, ['node'], 'chasqui/client');
    await npmInstall(cwd, 'node@26');
    const command = [
      await installNode('22.12.0'),
      'node_modules/.bin/chasqui',
      '--version',
    ] as const;
    const XDG_CACHE_HOME = '/dev/null'; // A download would fail.
    assert.match(
      await run(command, { cwd, env: { ...userEnv, XDG_CACHE_HOME } }),
      /^\d+\.\d+\.\d+/,
    );
  });
}

test.run();
