// Projects that install the client package, as a user's would.
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { withNode } from '../../../tui/client/test/with-node.ts';
import { newDirectory, npmInstall, release, run, userEnv } from './release-rig.ts';

export const tarball = join(await release('client'), 'chasqui-client.tgz');

/** Creates a project outside the checkout, and installs packages into it. */
export async function newProject(name: string, ...packages: readonly string[]): Promise<string> {
  const directory = newDirectory(name);
  writeFileSync(join(directory, 'package.json'), '{}');
  await npmInstall(directory, ...packages);
  return directory;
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

/** Runs a producer and a worker in the project, with `import` and with `require`. */
export function assertProgramsRun(cwd: string, name = 'chasqui-client'): Promise<void> {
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
      assert.is(await run([process.execPath, file], { cwd, env }), '1 acked, 1 dead\n', file);
    }
  });
}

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
export async function assertTypesResolve(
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

export const ownTsc = resolve('node_modules/typescript/bin/tsc');
