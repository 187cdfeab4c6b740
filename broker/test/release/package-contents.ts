// Checks that the archives and the npm package keep the files that their users need.
import { existsSync, globSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { run } from './release-rig.ts';

/**
 * A program that loads each module of the Chasqui in its working directory, and the libraries that
 * load on demand. It prints the number of modules.
 */
export const loadEverything = `
  import { globSync } from 'node:fs';
  const programs = /(tui.main|provision.main|keep-broker|sqlite-worker|vacuum-into|dist.scalar)\\.js$/;
  // In these directories, only the modules that an entry point imports must load.
  const parts = /dist.cjs.|conformance.(?!store-tests)/;
  const files = globSync(process.cwd() + '/dist/**/*.js')
    .filter((file) => !programs.test(file) && !parts.test(file));
  for (const file of files) await import(file);
  for (const name of ['pg', 'mysql2', 'mysql2/promise']) await import(name);
  console.log(files.length);`;

/** Checks that each library in `directory` has every file with a licence that it has in the clone. */
export function assertLicencesKept(directory: string): void {
  const manifests = globSync('**/node_modules/{*,@*/*}/package.json', { cwd: directory });
  const libraries = manifests.map(dirname);
  assert.ok(libraries.includes('node_modules/pgpass'));

  const texts = globSync(libraries.map((library) => `${library}/*`))
    .filter((file) => /licen[cs]e|readme|notice|copying/i.test(file) && statSync(file).isFile())
    .filter((file) => /warrant(?:y|ies)/i.test(readFileSync(file, 'utf8')));
  assert.equal(
    texts.filter((file) => !existsSync(join(directory, file))),
    [],
  );
}

/** A program that uses each entry point. Each expected error proves that a type is not `any`. */
const typedProgram = `
  import * as browser from 'chasqui/browser';
  import { connect } from 'chasqui/client';
  import type { PluginContext } from 'chasqui/plugin';
  import { testStore } from 'chasqui/plugin/store-tests';
  import { startTestBroker } from 'chasqui/testing';
  declare const context: PluginContext;
  const client = await connect();
  const browserClient = await browser.connect({ nodes: 'http://127.0.0.1:7470' });
  const broker = await startTestBroker();
  (await client.queue('q').info()).counts.ready satisfies number;
  // @ts-expect-error
  (await client.queue('q').info()).counts.ready satisfies string;
  // @ts-expect-error
  (await browserClient.queue('q').info()).counts.ready satisfies string;
  // @ts-expect-error
  (await broker.client.queue('q').info()).counts.ready satisfies string;
  // @ts-expect-error
  context.log.info satisfies string;
  // @ts-expect-error
  testStore({ name: 1 });`;

/** Checks the types of all entry points in a project that has installed the package `chasqui`. */
async function assertTypesKept(cwd: string): Promise<void> {
  writeFileSync(join(cwd, 'typed.mts'), typedProgram);
  const tsc = resolve('node_modules/typescript/bin/tsc');
  const options = ['--ignoreConfig', '--noEmit', '--strict', '--module', 'nodenext'];
  const nodeTypes = ['--typeRoots', resolve('node_modules/@types'), '--types', 'node'];

  for (const isSkipped of ['true', 'false']) {
    const libCheck = ['--skipLibCheck', isSkipped];
    await run([process.execPath, tsc, ...options, ...nodeTypes, ...libCheck, 'typed.mts'], { cwd });
  }
}

/** The limit for the installed package. With all files of its libraries, it would take 170 MiB. */
const mebibytesMax = 125;

/** Checks the size and the contents of the package `chasqui` that a project has installed. */
export async function assertPackageIsSmallAndComplete(project: string): Promise<void> {
  const cwd = join(project, 'node_modules/chasqui');
  const mebibytes = Number.parseInt(await run(['du', '-sm', 'node_modules'], { cwd: project }), 10);
  assert.ok(mebibytes <= mebibytesMax, `node_modules has ${mebibytes} MiB`);

  const sqlite = 'node_modules/better-sqlite3/prebuilds';
  assert.equal(readdirSync(join(cwd, sqlite)), readdirSync(sqlite));
  assertLicencesKept(cwd);

  const node = [process.execPath, '--input-type=module', '--eval'] as const;
  assert.ok(Number(await run([...node, loadEverything], { cwd })) > 300);
  await assertTypesKept(project);
}
