import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isFullMatrix } from '../rig/full-matrix.ts';
import {
  assertProgramsRun,
  assertTypesResolve,
  newProject,
  ownTsc,
  tarball,
} from './client-project.ts';
import { installNode, npmInstall, run, userEnv } from './release-rig.ts';

const project = await newProject('project', tarball);

test('a producer and a worker run on older versions of Node', async () => {
  const versions = isFullMatrix ? ['20.18.1', '20', '22', '24', '26'] : ['20.18.1'];
  await assertProgramsRun(project, await Promise.all(versions.map(installNode)));
});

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

if (isFullMatrix) {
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
