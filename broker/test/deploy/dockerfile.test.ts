import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join, matchesGlob } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { startNode } from '../../main.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { environmentOf, execForm, type Instruction, readDockerfile } from './read-dockerfile.ts';
import { serveSettings } from './serve-settings.ts';

const stages = readDockerfile(readFileSync('deploy/Dockerfile', 'utf8'));
const [build, final] = stages as [Instruction[], Instruction[]];
const ignored = readFileSync('.dockerignore', 'utf8').trimEnd().split('\n');
const { engines } = JSON.parse(readFileSync('package.json', 'utf8'));

const all = (stage: readonly Instruction[], name: string) =>
  stage.filter((one) => one.name === name);
const only = (stage: readonly Instruction[], name: string) => {
  const found = all(stage, name);
  assert.is(found.length, 1, `${name} is there once`);
  return found[0]!;
};
/** The commands of all `RUN` instructions, including those inside `"$(…)"`. */
const commandsOf = (stage: readonly Instruction[]) =>
  all(stage, 'RUN').flatMap(({ rest }) => [
    ...[...rest.matchAll(/"\$\((.*?)\)"/g)].map(([, inner]) => inner!),
    ...rest.replace(/"\$\(.*?\)"/g, '…').split(' && '),
  ]);

test('the image is built with the required Node, runs on the same Debian release, and downloads only with apt-get and npm', () => {
  assert.is(stages.length, 2);
  const [, debian] = /^debian:([a-z]+)-slim$/.exec(only(final, 'FROM').rest)!;
  assert.is(only(build, 'FROM').rest, `node:${engines.node.slice(2)}-${debian}-slim AS build`);
  assert.equal(all([...build, ...final], 'ADD'), []);
  const known =
    /^(apt-get (update|install)|npm run release|groupadd|useradd|install|tar|ln|rm)(?: |$)/;
  for (const command of commandsOf([...build, ...final])) {
    assert.match(command, known);
  }
});

test('the build copies only tracked sources, and no secrets', () => {
  const files = execFileSync(
    'git',
    ['ls-files', '-z', '--cached', '--others', '--exclude-standard'],
    {
      encoding: 'utf8',
    },
  ).split('\0');
  const isIgnored = (path: string) =>
    ignored.some((line) => matchesGlob(path.split('/')[0]!, line));
  for (const { rest } of all(build, 'COPY')) {
    for (const source of rest.split(' ').slice(0, -1)) {
      assert.ok(source === '.' || files.includes(source), `${source} is in git`);
      assert.not(isIgnored(source), `${source} is ignored`);
    }
  }
  for (const path of files) {
    assert.not(isIgnored(path), `${path} is ignored`);
  }
  for (const path of [
    'node_modules/x',
    'dist/x',
    '.git/config',
    'certs/ca.key.pem',
    'cluster.secret',
    'prometheus.token',
  ]) {
    assert.ok(isIgnored(path), `${path} is not ignored`);
  }
});

test('the run stage copies the release archive that the build stage unpacks', () => {
  assert.match(
    commandsOf(build).join('\n'),
    /^npm run release -- .*\ntar -xzf dist\/release\/\S+ -C \/opt$/m,
  );
  assert.equal(only(final, 'COPY'), {
    name: 'COPY',
    options: { from: 'build' },
    rest: '/opt/chasqui /opt/chasqui',
  });
});

test('it runs a node as a user of its own, in exec form, and every variable it sets is read', async () => {
  assert.is(only(final, 'USER').rest, '10001:10001');
  assert.ok(commandsOf(final).some((line) => line.startsWith('useradd --uid 10001 --gid 10001 ')));
  assert.ok(
    final.indexOf(only(final, 'USER')) >
      Math.max(...all(final, 'RUN').map((one) => final.indexOf(one))),
  );
  const [program, ...none] = execForm(only(final, 'ENTRYPOINT'));
  assert.equal(none, []);
  const link = commandsOf(final).find((command) => command.startsWith('ln -s'));
  assert.is(
    link,
    `ln -s /opt/chasqui/${program} /opt/chasqui/node_modules/.bin/node /usr/local/bin/`,
  );
  const env = environmentOf(final);
  const settings = await serveSettings(execForm(only(final, 'CMD')), env);
  assert.equal(settings.data, only(final, 'VOLUME').rest);
  assert.ok(settings.insecure && settings.localAdmin && settings.registration === 'closed');
  assert.equal(settings.listen, ['http://0.0.0.0:7470']);
});

test('the health check asks the node at its real address, with any certificate', () =>
  withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({ directory, nodes: ['n1'], now: Date.now() });
    const tls = { ca: made.ca, ...made.nodes.get('n1')! };
    const [program, ...args] = execForm(only(final, 'HEALTHCHECK'));
    assert.is(program, 'node');
    const health = async (data: string) => {
      const env = {
        ...process.env,
        CHASQUI_NODE_DATA: data,
        CHASQUI_NODE_LISTEN: 'http://0.0.0.0:7470',
      };
      const [code] = await once(spawn(process.execPath, args, { env, stdio: 'ignore' }), 'exit');
      return code;
    };
    for (const listen of ['http://0.0.0.0:0', 'https://127.0.0.1:0']) {
      const node = await startNode(
        testNodeSettings(directory, { listen: [listen], insecure: true, tls }),
      );
      const healthBefore = await health(directory);
      const nodeFile = await readFile(join(directory, 'node.json'));
      await node.close();
      assert.is(healthBefore, 0, listen);
      assert.is(await health(directory), 1, listen);
      await writeFile(join(directory, 'node.json'), nodeFile); // As a crash leaves it.
      assert.is(await health(directory), 1, listen);
    }
  }));

test('a form that a shell would take apart is refused', () => {
  const [[, entry]] = readDockerfile('FROM x\nENTRYPOINT chasqui serve') as [
    [Instruction, Instruction],
  ];
  assert.throws(() => execForm(entry));
  assert.throws(() => readDockerfile('FROM x\n  run it'), /not understood/);
  assert.equal(readDockerfile('FROM x AS y\nRUN a \\\n  # b\n  && c\n')[0]![1], {
    name: 'RUN',
    options: {},
    rest: 'a && c',
  });
});

test.run();
