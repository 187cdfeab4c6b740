import { join } from 'node:path';
import { test } from 'uvu';
import { isFullMatrix } from '../rig/full-matrix.ts';
import {
  assertProgramsRun,
  assertTypesResolve,
  newProject,
  ownTsc,
  tarball,
} from './client-project.ts';

const project = await newProject('project', tarball);

test('the types resolve in TypeScript 5 and 7, with and without @types/node', async () => {
  const withTypes = await newProject('with-types', tarball, '@types/node@26');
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
  test('the last commit installs from its git URL, and chasqui/client works', async () => {
    const cwd = await newProject('whole', `git+file://${process.cwd()}`);
    await assertProgramsRun(cwd, 'chasqui/client');
  });
}

test.run();
