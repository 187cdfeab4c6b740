// Installs the packages into a project with the manual's commands, and then takes the clone away.
import { appendFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { newClone, newDirectory, run, userEnv } from './release-rig.ts';

const env = { ...userEnv, npm_config_prefer_offline: 'true', npm_config_audit: 'false' };

/** The first block of commands below a heading, for the clone in this directory. */
function commandsBelow(page: string, heading: string, clone: string): string {
  const [, block] = new RegExp(`# ${heading}\n.*?\n((?: {4}[^\n]+\n)+)`, 's').exec(
    readFileSync(page, 'utf8'),
  )!;
  return block!.replaceAll('PATH-TO-THE-CLONE', clone);
}

/**
 * Lets `install` work in a new project, with a new clone. Then removes both, and runs `npm ci` on a
 * copy of the files that a user commits. Returns the directory of that copy.
 */
async function installElsewhere(
  name: string,
  install: (clone: string, cwd: string) => Promise<unknown>,
): Promise<string> {
  const clone = await newClone(`${name}-clone`);
  const cwd = newDirectory(name);
  writeFileSync(join(cwd, 'package.json'), '{}');
  await install(clone, cwd);

  const moved = newDirectory(`${name}-moved`);
  for (const file of ['package.json', 'package-lock.json', 'vendor']) {
    cpSync(join(cwd, file), join(moved, file), { recursive: true });
  }
  rmSync(clone, { recursive: true });
  rmSync(cwd, { recursive: true });

  // npm's cache has the package, and would hide a wrong path.
  await run(['npm', 'ci', '--cache', newDirectory(`${name}-cache`)], { cwd: moved, env });
  return moved;
}

const evaluate = (program: string, cwd: string): Promise<string> =>
  run([process.execPath, '--input-type=module', '--eval', program], { cwd });

test('npm ci installs the SDK without the clone, also after an update of the SDK', async () => {
  const project = await installElsewhere('sdk', async (clone, cwd) => {
    const commands = commandsBelow('docs/programs.md', 'Install the SDK', clone);
    await run(['sh', '-ec', commands], { cwd, env });
    appendFileSync(join(clone, 'deploy/release/client-readme.md'), 'An update.\n');
    await run(['sh', '-ec', commands], { cwd, env });
  });

  const readme = readFileSync(join(project, 'node_modules/chasqui-client/README.md'), 'utf8');
  assert.match(readme, 'An update.');
  const program = `import { connect } from 'chasqui-client'; console.log(typeof connect);`;
  assert.is(await evaluate(program, project), 'function\n');
});

if (isFullMatrix) {
  test('npm ci installs the test broker without the clone', async () => {
    const project = await installElsewhere('testing', (clone, cwd) =>
      run(['sh', '-ec', commandsBelow('docs/install.md', 'In a project', clone)], { cwd, env }),
    );

    const program = `
      import { startTestBroker } from 'chasqui/testing';
      await using broker = await startTestBroker();
      console.log((await broker.client.queues.create({ name: 'orders' })).name);`;
    assert.is(await evaluate(program, project), 'orders\n');
  });
}

test.run();
