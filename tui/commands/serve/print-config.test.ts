import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { runCommandLine } from '../test/with-commands.ts';

/** `serve --print-config` with these lines, or bytes, in `node.env`. */
const printed = (
  lines: readonly string[] | Buffer,
  options: readonly string[] = [],
  env: Readonly<Record<string, string>> = {},
) =>
  withTemporaryDirectory(async (directory) => {
    const path = join(directory, 'node.env');
    await writeFile(path, Buffer.isBuffer(lines) ? lines : lines.join('\n'));
    const ran = await runCommandLine(['serve', '--print-config', ...options], {
      env: { CHASQUI_CONFIG_DIR: directory, HOME: directory, ...env },
    });
    const rows = ran.rows.map(({ setting, value, from }) => [
      setting,
      [value, from.replace(path, 'FILE')],
    ]);
    return { ...ran, err: ran.err.replace(path, 'FILE'), settings: Object.fromEntries(rows) };
  });

test('an option counts more than a variable, a variable more than the file, the file more than the default', async () => {
  const { exitCode, settings } = await printed(
    [
      '# of this machine',
      'CHASQUI_NODE_LOG_LEVEL=warn',
      'CHASQUI_NODE_NAME=file',
      'CHASQUI_NODE_PARTITIONS=8',
      '',
    ],
    ['--partitions', '4'],
    { CHASQUI_NODE_NAME: 'variable', CHASQUI_NODE_PARTITIONS: '16' },
  );
  assert.is(exitCode, 0);
  assert.equal(settings['log-level'], ['warn', 'FILE']);
  assert.equal(settings.node, ['variable', 'CHASQUI_NODE_NAME']);
  assert.equal(settings.partitions, [4, '--partitions']);
  assert.equal(settings.listen, [['http://127.0.0.1:7470'], 'default']);
  assert.equal(settings.coordinator, ['standalone:', 'default']);
});

test('an empty store, data directory or settings file is an error, unless it is overridden', async () => {
  const store = 'CHASQUI_NODE_STORE';
  for (const name of [store, 'CHASQUI_NODE_DATA', 'CHASQUI_NODE_CONFIG']) {
    const { exitCode, err } = await printed([`${store}=sqlite:a.db`], [], { [name]: '' });
    assert.is(exitCode, 2);
    assert.match(err, `${name} in the environment is empty`);
  }
  assert.match((await printed([`${store}=`])).err, `${store} in FILE is empty`);
  assert.match((await printed([], ['--store', ''])).err, '--store is empty');

  assert.is((await printed([`${store}=`], [], { [store]: 'sqlite:a.db' })).exitCode, 0);
  assert.is((await printed([], ['--store', 'sqlite:a.db'], { [store]: '' })).exitCode, 0);
});

test('a settings file without an end is refused', async () => {
  const { exitCode, err } = await printed([], ['--config', '/dev/zero']);
  assert.is(exitCode, 2);
  assert.match(err, '/dev/zero is larger than 16 MiB');
});

test('the password of a database is not printed', async () => {
  const { out, settings } = await printed([
    'CHASQUI_NODE_STORE=postgres://chasqui:geheim@db/chasqui',
  ]);
  assert.equal(settings.store, ['postgres://chasqui@db/chasqui', 'FILE']);
  assert.not.match(out, /geheim/);
});

test('an unknown setting or a malformed line stops the start and is named', async () => {
  for (const [lines, env, sentence] of [
    [
      ['CHASQUI_NODE_LOGLEVEL=warn'],
      {},
      /^chasqui: CHASQUI_NODE_LOGLEVEL in FILE is no setting of a node; there are .*LOG_LEVEL/,
    ],
    [['#', 'log-level: warn'], {}, /^chasqui: FILE, line 2: write CHASQUI_NODE_LOG_LEVEL=warn/],
    [
      ['CHASQUI_NODE_PARTITIONS=many'],
      {},
      /^chasqui: CHASQUI_NODE_PARTITIONS: "many" is not a whole number/,
    ],
    [['CHASQUI_NODE_PARTITIONS=1001'], {}, /"1001" is not a whole number from 1 to 1000/],
    [
      [],
      { CHASQUI_NODE_PORTS: '1' },
      /^chasqui: CHASQUI_NODE_PORTS in the environment is no setting/,
    ],
    [
      [],
      { CHASQUI_NODE_CONFIG: '/nowhere/node.env' },
      /^chasqui: The settings cannot be read: ENOENT.*\/nowhere\/node.env/,
    ],
  ] as const) {
    const { exitCode, err, out } = await printed(lines, [], env);
    assert.is(exitCode, 2, err);
    assert.match(err, sentence);
    assert.is(out, '');
  }
});

test('a file from Windows is read, also in UTF-16, and one in Latin-1 is refused with its line', async () => {
  const text =
    '\ufeffCHASQUI_NODE_DATA=/srv/b\u00fccher#2\r\nCHASQUI_NODE_LOG_LEVEL=WARN # comment\r\n';
  const { settings } = await printed(Buffer.from(text));
  assert.equal([settings.data[0], settings['log-level'][0]], ['/srv/b\u00fccher#2', 'warn']);
  assert.equal((await printed(Buffer.from(text, 'utf16le'))).settings.data[0], settings.data[0]);
  assert.match((await printed(Buffer.from(text, 'latin1'))).err, /FILE: line 1 is not valid UTF-8/);
});

test('a comment after a path, or a "#" in a secret, is refused without showing the secret', async () => {
  const comment = await printed(['', 'CHASQUI_NODE_DATA=/srv/disk # the large one']);
  assert.match(
    comment.err,
    /FILE, line 2: put the comment on a line of its own, or the value in quotes/,
  );
  const secret = await printed(['CHASQUI_NODE_CLUSTER_SECRET=gehe#im']);
  assert.match(secret.err, /line 1: put the secret in quotes if "#" belongs to it/);
  assert.not.match(secret.err, /gehe|im\b/);
  assert.is((await printed(['CHASQUI_NODE_CLUSTER_SECRET="gehe#im"'])).exitCode, 0);
});

test('a node refuses to create an empty store where earlier versions read its settings differently', () =>
  withTemporaryDirectory(async (directory) => {
    const store = async (...path: string[]) => {
      await mkdir(join(directory, ...path), { recursive: true });
      await writeFile(join(directory, ...path, 'chasqui.db'), 'a store');
    };
    const disk = join(directory, 'disk');
    const begin = (value: string) => printed([`CHASQUI_NODE_DATA=${value}`]);
    assert.is(
      (await begin(`${disk}#2`)).settings.data[0],
      `${disk}#2`,
      'there was no store before',
    );
    await store('disk');
    const { exitCode, err } = await begin(`${disk}#2`);
    assert.is(exitCode, 2);
    assert.ok(err.includes(`no store in ${disk}#2,`) && err.includes(`but in ${disk}, where`), err);
    const advised = [...err.matchAll(/'(.*?)'/g)].map(([, path]) => path!);
    assert.equal(advised, [disk, `${disk}#2`]);
    for (const path of advised) {
      assert.is((await begin(`'${path}'`)).settings.data[0], path);
    }
    await store('disk#2');
    assert.is((await begin(`${disk}#2`)).settings.data[0], `${disk}#2`);
  }));

test('~ is the directory of the user, unless there is a store in a directory of that name', () =>
  withTemporaryDirectory(async (directory) => {
    const here = process.cwd();
    process.chdir(directory);
    try {
      const env = { HOME: join(directory, 'ana') };
      const { settings } = await printed(
        ['CHASQUI_NODE_DATA=~/data', 'CHASQUI_NODE_ADMIN_PASSWORD_FILE=~/password'],
        [],
        env,
      );
      assert.is(settings.data[0], join(env.HOME, 'data'));
      assert.is(settings['admin-password-file'][0], join(env.HOME, 'password'));
      await mkdir(join(directory, '~/data'), { recursive: true });
      await writeFile(join(directory, '~/data/chasqui.db'), 'a store');
      const { err } = await printed([], ['--data', '~/data'], env);
      assert.ok(err.includes(`but in ${join(directory, '~/data')},`), err);
    } finally {
      process.chdir(here);
    }
  }));

test('without a file, or with none, there are the defaults; what Kubernetes sets is left alone', async () => {
  const ofKubernetes = {
    CHASQUI_NODE_SERVICE_HOST: '10.0.0.1',
    CHASQUI_NODE_PORT: 'tcp://10.0.0.1:7470',
  };
  const { settings } = await printed(
    ['CHASQUI_NODE_LOG_LEVEL=warn'],
    ['--config', 'none'],
    ofKubernetes,
  );
  assert.equal(settings['log-level'], ['info', 'default']);
});

test.run();
