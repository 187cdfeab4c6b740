import { once } from 'node:events';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { defaultUrl } from '../../../proto/node-settings.ts';
import { whileRunning } from '../test/while-running.ts';
import { closedUrl, runCommandLine, withCommands } from '../test/with-commands.ts';

const quiet = ['--log-level', 'silent'];
const anywhere = ['--listen', 'http://127.0.0.1:0'];

test('serve on a directory that is in use says so in one sentence', () =>
  withTemporaryDirectory((data) =>
    whileRunning(['serve', '--data', data, ...anywhere, ...quiet], async () => {
      const { exitCode, err, out } = await runCommandLine([
        'serve',
        '--data',
        data,
        ...anywhere,
        ...quiet,
      ]);
      assert.is(exitCode, 6);
      const sentence = `${join(data, 'chasqui.db')} is in use by another process; stop that node first`;
      assert.is(err, `chasqui: ${sentence} (data_in_use)\n`);
      assert.is(out, '');
    }),
  ));

test('serve and up on an address that is taken say what to do', () =>
  withCommands(async ({ url, directory }) => {
    for (const command of ['serve', 'up']) {
      const data = join(directory, command);
      const ran = await runCommandLine([
        command,
        '--data',
        data,
        '--listen',
        url,
        '--store',
        'memory:',
        ...quiet,
      ]);
      assert.is(ran.exitCode, 6);
      assert.match(
        ran.err,
        /^chasqui: Something else listens on [\d.:]+ already: stop it, or choose another --listen/,
      );
      assert.match(ran.err, /\(address_in_use\)\n$/);
    }
  }));

test('up takes a free port when nobody named one and the default is taken, and keeps it', () =>
  withCommands(async ({ directory }) => {
    const { hostname, port } = new URL(defaultUrl);
    const server = createServer().listen({ host: hostname, port: Number(port), exclusive: true });
    // If another program already has the port, that serves the test equally well.
    await Promise.race([once(server, 'listening'), once(server, 'error')]).catch(() => undefined);
    try {
      const command = [
        'up',
        '--mqtt-port',
        '0',
        '--data',
        join(directory, 'other'),
        '--store',
        'memory:',
        ...quiet,
      ];
      let first: unknown;
      await whileRunning(command, async ({ shell }) => {
        assert.match(shell.err(), `${defaultUrl} is taken: the node gets a free port`);
        const { addresses } = JSON.parse(shell.out());
        assert.is.not(addresses[0], defaultUrl);
        assert.is((await fetch(`${addresses[0]}/readyz`)).status, 200);
        first = addresses[0];
      });
      await whileRunning(command, async ({ shell }) =>
        assert.equal(JSON.parse(shell.out()).addresses[0], first),
      );
    } finally {
      server.close();
    }
  }));

test('up where a node runs already says where, makes the context and leaves the node alone', () =>
  withCommands(async ({ url, directory }) => {
    const { exitCode, err, rows } = await runCommandLine(['up', '--data', join(directory, 'data')]);
    assert.is(exitCode, 0);
    assert.match(err, 'A node already runs on this data directory');
    assert.equal(rows, [
      {
        addresses: [url],
        data: join(directory, 'data'),
        pid: process.pid,
        attached: true,
        context: 'local',
      },
    ]);
    assert.is((await runCommandLine('whoami --context local')).rows[0].admin, true);
  }));

test('a file that a setting names and nobody can use stops the start, is named, and nothing is made', () =>
  withTemporaryDirectory(async (directory) => {
    const data = join(directory, 'data');
    const missing = join(directory, 'missing');
    const short = join(directory, 'short');
    writeFileSync(short, 'horse\n');
    const peers = [
      '--node=n1',
      '--coordinator=zookeeper://127.0.0.1:1/x',
      '--cluster-secret-file',
      short,
    ];
    for (const [wrong, sentence] of [
      [
        [...peers, '--peer-ca', missing, '--peer-cert', short, '--peer-key', short],
        `--peer-ca ${missing}: there is no such file.`,
      ],
      [
        ['--admin-password-file', missing],
        `--admin-password-file ${missing}: there is no such file.`,
      ],
      [
        ['--admin-password-file', directory],
        `--admin-password-file ${directory}: that is a directory, not a file.`,
      ],
      [
        ['--admin-password-file', short],
        `--admin-password-file ${short}: A password has 8 to 1024 bytes.`,
      ],
      [
        ['--tls-cert', short, '--tls-key', short, '--tls-ca', missing],
        `--tls-ca ${missing}: there is no such file.`,
      ],
      [['--data', ''], '--data is empty: name a directory, or leave it out.'],
    ] as const) {
      const nodeArgs = wrong[0] === '--data' ? [] : ['--data', data];
      const ran = await runCommandLine(['serve', ...nodeArgs, ...anywhere, ...quiet, ...wrong]);
      assert.equal([ran.exitCode, ran.err], [2, `chasqui: ${sentence} (usage)\n`]);
      assert.not(existsSync(data));
    }
  }));

test('invalid options of serve and up are usage errors that name valid values', () =>
  withTemporaryDirectory(async (data) => {
    for (const [wrong, sentence] of [
      [
        ['--bogus'],
        /^chasqui: Unknown option '--bogus'; see chasqui (serve|up) --help\. \(usage\)\n$/,
      ],
      [['extra'], /^chasqui: Too many arguments/],
      [['--partitions', 'many'], /partitions/],
      [
        ['--listen', 'gopher://x'],
        /No listener speaks "gopher:\/\/x"; an address begins with one of http:\/\//,
      ],
      [['--listen', 'http://0.0.0.0:0'], /not a loopback address[\s\S]*--insecure/],
      [
        ['--store', 'oracle:x'],
        /no store of the kind "oracle:"; a store begins with one of memory:, sqlite:/,
      ],
    ] as const) {
      for (const command of ['serve', 'up']) {
        const listen = wrong[0] === '--listen' ? [] : ['--listen', 'http://127.0.0.1:0'];
        const { exitCode, err, out } = await runCommandLine([
          command,
          '--data',
          data,
          ...listen,
          ...quiet,
          ...wrong,
        ]);
        assert.is(exitCode, 2, err);
        assert.match(err, sentence);
        assert.is(err.trimEnd().split('\n').length, 1, err);
        assert.is(out, '');
      }
      if (wrong[1]?.startsWith('gopher:')) {
        assert.equal(readdirSync(data), [], 'nothing was made for it');
      }
    }
  }));

test('a login from another store is called that, and each way out works', () =>
  withCommands(async ({ directory, run }) => {
    const url = await closedUrl();
    const nodeArgs = ['--data', join(directory, 'own'), '--listen', url, ...quiet];
    const first = [...nodeArgs, '--store', `sqlite:${join(directory, 'own', 'chasqui.db')}`];
    const second = [...nodeArgs, '--store', `sqlite:${join(directory, 'second.db')}`];
    const whoami = () => run('whoami --context local');

    await whileRunning(['up', ...nodeArgs], async () => {
      const refused = await run(['up', ...second]);
      assert.match(refused.err, /directory, with the store sqlite:\S+chasqui.db. Stop it first/);
    });

    await whileRunning(['serve', ...second], async ({ shell }) => {
      assert.match(shell.err(), /admin +none yet/);
      assert.match((await whoami()).err, /^chasqui: This login belongs to another store\./);
    });

    await whileRunning(['serve', ...first], async ({ shell }) => {
      assert.not.match(shell.err(), 'none yet');
      assert.is((await whoami()).rows[0].username, 'admin');
    });

    for (const options of [second, first]) {
      await whileRunning(['up', ...options], async () =>
        assert.is((await whoami()).rows[0].admin, true),
      );
    }
  }));

test.run();
