import { chmod, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../broker/main.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../broker/test/rig/with-node.ts';
import {
  type CommandResult,
  closedUrl,
  password,
  runUntilError,
  startCommandLine,
  withCommands,
} from './test/with-commands.ts';

const nowhere = await closedUrl();

const person = { stdin: true, stdout: true, stderr: true };

function succeeded(ran: CommandResult): CommandResult {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

test('one registers and logs in at a terminal without the password ever being an argument or an echo', () =>
  withCommands(async ({ url, run }) => {
    const asked = startCommandLine(`register eve --url ${url}`, {
      terminal: person,
      answers: ['secret word', 'secret word'],
    });
    assert.is(
      (await asked.ended).out,
      `User eve registered. Log in with: chasqui login eve --url ${url}\n`,
    );
    assert.equal(asked.shell.questions, ['Password: ', 'Password again: ']);
    const login = startCommandLine(`login --url ${url}`, {
      terminal: person,
      answers: ['eve', 'secret word'],
    });
    assert.is((await login.ended).exitCode, 0);
    assert.equal(login.shell.questions, ['User: ', 'Password: ']);
    assert.is(succeeded(await run('whoami')).rows[0].username, 'eve');
    assert.not.match(
      asked.shell.out() + asked.shell.err() + login.shell.out() + login.shell.err(),
      /secret/,
    );
  }));

test('register --if-not-exists succeeds for an existing user, and keeps the password', () =>
  withCommands(async ({ url, run }) => {
    for (const stdin of ['first secret', 'second secret']) {
      succeeded(await run(`register eve --password-stdin --if-not-exists --url ${url}`, { stdin }));
    }
    succeeded(await run(`login eve --password-stdin --url ${url}`, { stdin: 'first secret' }));
  }));

test('access to the data directory logs in as admin, who can create accounts when registration is closed', () =>
  withCommands(
    async ({ url, directory, run }) => {
      const data = join(directory, 'data');
      const register = (user: string) =>
        run(`register ${user} --password-stdin --url ${url}`, { stdin: password });
      assert.is((await register('eve')).exitCode, 5);
      const admin = { username: 'admin', context: 'local', nodes: [url] };
      assert.equal(succeeded(await run(['login', '--data', data])).rows, [admin]);
      assert.equal(succeeded(await run(['login', '--data', data])).rows, [admin], 'again');
      const second = succeeded(await run(['login', '--data', data, '--context', 'second'])).rows;
      assert.equal(second, [{ ...admin, context: 'second' }]);
      succeeded(await run('logout --context second'));
      succeeded(await run('logout --context local'));
      assert.equal(
        succeeded(await run(['login', '--data', data])).rows,
        [admin],
        'after the log-out',
      );
      assert.is((await register('eve')).exitCode, 5, 'the session is not for any address');
      const registered = await run('register eve --password-stdin', { stdin: password });
      assert.is(succeeded(registered).rows[0].admin, false);
      succeeded(await run(`login eve --password-stdin --url ${url}`, { stdin: password }));
      assert.is(
        (await run('register bob --password-stdin', { stdin: password })).exitCode,
        5,
        'eve is not an admin',
      );
      assert.is((await run(['login', 'eve', '--data', data])).exitCode, 2);
    },
    { registration: 'closed', localAdmin: true },
  ));

test('login --data leaves the context of another node alone, and takes a free name', () =>
  withCommands(
    async ({ url, directory, run }) => {
      const logIn = async (data: string) =>
        succeeded(await run(['login', '--data', data])).rows[0].context;
      const first = join(directory, 'data');
      assert.is(await logIn(first), 'local');
      const settings = { store: 'memory:', localAdmin: true };
      const second = join(directory, 'second');
      const other = await startNode(testNodeSettings(second, settings));
      try {
        assert.equal(
          [await logIn(second), await logIn(second), await logIn(first)],
          ['local-2', 'local-2', 'local'],
        );
        assert.is(
          succeeded(await run('whoami --context local-2')).rows[0].nodes[0],
          other.addresses[0],
        );
      } finally {
        await other.close();
      }
      assert.equal(succeeded(await run('whoami')).rows[0].nodes, [url]);
    },
    { localAdmin: true },
  ));

test('a node that changed its port keeps its context', () =>
  withTemporaryDirectory((directory) =>
    withCommands(async ({ run }) => {
      const nodes: string[] = [];
      for (let start = 1; start <= 2; start += 1) {
        const node = await startNode(testNodeSettings(directory, { localAdmin: true }));
        nodes.push(node.addresses[0]!);
        const { context } = succeeded(await run(['login', '--data', directory])).rows[0];
        await node.close();
        assert.is(context, 'local');
      }
      assert.not.equal(nodes[0], nodes[1]);
    }),
  ));

test('login --data waits for a node that is starting', () =>
  withTemporaryDirectory((directory) =>
    withCommands(async ({ run }) => {
      const login = run(['login', '--data', directory]);
      const node = await startNode(testNodeSettings(directory, { localAdmin: true }));
      const ran = await login.finally(() => node.close());
      assert.equal(succeeded(ran).rows[0].nodes, [node.addresses[0]]);
    }),
  ));

test('login --data says so when the data directory may not be read', () =>
  withCommands(async ({ directory, run }) => {
    const data = join(directory, 'data');
    const ran = await withoutAccessTo(data, () => run(['login', '--data', data]));
    assert.is(ran.exitCode, 2, ran.err);
    assert.match(
      ran.err,
      /You may not read the data directory .* \(EACCES\)\. .*as the user who runs the node, .*chasqui login USER --url/,
    );
  }));

/**
 * Runs `body` without read access to the directory. Root can read everything, so it switches user
 * meanwhile. That user may be unable to read the checkout, so `body` first runs once to load its
 * code.
 */
async function withoutAccessTo<T>(directory: string, body: () => Promise<T>): Promise<T> {
  const isRoot = process.getuid!() === 0;
  await chmod(directory, 0);
  if (isRoot) {
    await body();
    process.seteuid!(65_534);
  }
  try {
    return await body();
  } finally {
    if (isRoot) {
      process.seteuid!(0);
    }
    await chmod(directory, 0o700);
  }
}

test('where no node serves there is no session to log in with, and nothing is started', () =>
  withCommands(async ({ directory, run }) => {
    const ran = await run(['login', '--data', join(directory, 'elsewhere')]);
    assert.is(ran.exitCode, 7);
    assert.match(ran.err, /No node serves on the data directory .*elsewhere\. \(unreachable\)/);
  }));

test('two passwords that differ change nothing', () =>
  withCommands(async ({ url, run }) => {
    const asked = await run(`register eve --url ${url}`, {
      terminal: person,
      answers: ['secret word', 'secret wood'],
    });
    assert.is(asked.exitCode, 2);
    assert.is(
      (await run(`login eve --url ${url} --password-stdin`, { stdin: 'secret word' })).exitCode,
      5,
    );
  }));

test('without a terminal a password comes from stdin alone, one line a password', () =>
  withCommands(async ({ run }) => {
    for (const command of ['register eve', 'login ana', 'user passwd']) {
      assert.is((await run(command)).exitCode, 2, command);
    }
    assert.is(
      (await run('login --password-stdin', { stdin: password })).exitCode,
      2,
      'nobody is named',
    );
    assert.is((await run('login ana --password-stdin', { stdin: '' })).exitCode, 2);
    assert.is((await run('login ana --password-stdin', { stdin: 'x'.repeat(5000) })).exitCode, 2);
    succeeded(await run('login ana --password-stdin', { stdin: `${password}\r\n` }));
    assert.is(
      (await run('user passwd --password-stdin', { stdin: `${password}\n` })).exitCode,
      2,
      'the new one is missing',
    );
  }));

test('a changed password is the one that counts', () =>
  withCommands(async ({ run }) => {
    succeeded(
      await run('user passwd --password-stdin', { stdin: `${password}\nanother password\n` }),
    );
    succeeded(await run('whoami'));
    assert.is((await run('login ana --password-stdin', { stdin: password })).exitCode, 5);
    succeeded(await run('login ana --password-stdin', { stdin: 'another password' }));
    const typed = startCommandLine('user passwd', {
      terminal: person,
      answers: ['another password', password, password],
    });
    assert.is((await typed.ended).exitCode, 0);
    assert.equal(typed.shell.questions, [
      'Current password: ',
      'New password: ',
      'New password again: ',
    ]);
  }));

test('logging out ends the session and keeps the address', () =>
  withCommands(async ({ run, directory }) => {
    const file = join(directory, 'config', 'contexts.json');
    const token = (
      JSON.parse(await readFile(file, 'utf8')) as { contexts: { ana: { accessToken: string } } }
    ).contexts.ana.accessToken;
    succeeded(await run('whoami', { env: { ...process.env, CHASQUI_TOKEN: token } }));
    assert.equal(succeeded(await run('logout')).rows, [{ context: 'ana' }]);
    assert.is((await run('whoami')).exitCode, 5);
    assert.is((await run('whoami', { env: { ...process.env, CHASQUI_TOKEN: token } })).exitCode, 5);
    const listed = succeeded(await run('context ls')).rows.find(({ name }) => name === 'ana');
    assert.is(listed.loggedIn, false);
    succeeded(await run('login ana --password-stdin', { stdin: password }));
    assert.is(succeeded(await run('whoami')).rows[0].context, 'ana');
  }));

test('contexts are added, listed, used and forgotten, and their tokens are never shown', () =>
  withCommands(async ({ run, url, directory }) => {
    assert.equal(succeeded(await run(`context add test ${url} ${nowhere}`)).rows, [
      { name: 'test', nodes: [url, nowhere], added: true },
    ]);
    assert.is((await run(`context add test ${url}`)).exitCode, 6);
    assert.is(
      succeeded(await run(`context add test ${nowhere} ${url} --if-not-exists`)).rows[0].added,
      false,
    );
    for (const wrong of [
      ['context', 'add', '../x', url],
      ['context', 'add', 'x', 'localhost'],
    ]) {
      assert.is((await run(wrong)).exitCode, 2, wrong.join(' '));
    }
    const listed = succeeded(await run('context ls'));
    assert.equal(
      listed.rows.map(({ name, current, loggedIn }) => [name, current, loggedIn]),
      [
        ['bob', false, true],
        ['ana', true, true],
        ['test', false, false],
      ],
    );
    assert.not.match(listed.out, /[tT]oken|eyJ/);
    assert.is(succeeded(await run('whoami --context bob')).rows[0].username, 'bob');
    succeeded(await run(`context add bob ${url} --if-not-exists --use`));
    assert.is(succeeded(await run('whoami')).rows[0].username, 'bob');
    succeeded(await run('context use ana'));
    succeeded(await run('context use bob'));
    assert.is(succeeded(await run('whoami')).rows[0].username, 'bob');
    assert.is((await run('context use nobody')).exitCode, 4);
    succeeded(await run('context mark test --color red --protected yes'));
    assert.equal(succeeded(await run('context mark test --color none')).rows, [
      { name: 'test', protected: true },
    ]);
    assert.is((await run('context mark test')).exitCode, 2);
    assert.is((await run('context mark nobody --protected no')).exitCode, 4);
    assert.is((await run('context rm test')).exitCode, 2, 'without --yes');
    assert.equal(succeeded(await run('context rm test --yes')).rows, [
      { name: 'test', removed: true },
    ]);
    assert.is((await run('context rm test --yes')).exitCode, 4);
    succeeded(await run('context rm test --yes --if-exists'));
    assert.is((await stat(join(directory, 'config', 'contexts.json'))).mode & 0o777, 0o600);
  }));

test('where to connect: an option before a variable before the current context', () =>
  withCommands(async ({ run, url }) => {
    const env = { ...process.env, CHASQUI_URL: nowhere };
    assert.is((await runUntilError(/unreachable/, 'whoami', { env })).exitCode, 7);
    assert.is(
      (await run(`whoami --url ${url}`, { env })).exitCode,
      5,
      'reached, but without a token',
    );
    assert.is(succeeded(await run('whoami --context bob', { env })).rows[0].username, 'bob');
    const named = { ...process.env, CHASQUI_CONTEXT: 'bob' };
    assert.is(succeeded(await run('whoami', { env: named })).rows[0].username, 'bob');
    assert.is((await run(`whoami --url ${url} --context bob`)).exitCode, 2);
    assert.is((await run('whoami --context nobody')).exitCode, 5);
  }));

test('a node that cannot be reached is exit code 7, reported at the first try', () =>
  withCommands(async () => {
    const { exitCode, err } = await runUntilError(
      /again.*unreachable/s,
      `queue ls --url ${nowhere}`,
    );
    assert.is(exitCode, 7);
    assert.match(
      err,
      /^http:\/\/127\.0\.0\.1:\d+: connection refused; trying again for up to \w+\nchasqui: No node could be reached\. .*\(unreachable\)\n$/,
    );
  }));

test('the screen is refused without a terminal, with a hint', () =>
  withCommands(async ({ run }) => {
    const { exitCode, err } = await run('ui');
    assert.is(exitCode, 2);
    assert.match(err, /needs a terminal; chasqui --help .*\(no_terminal\)/);
    const bare = await run([]);
    assert.is(bare.exitCode, 2);
    assert.match(bare.err, /^Usage: chasqui/);
  }));

test('an admin disables a user, lets them in again with another password, and makes an admin of them', () =>
  withCommands(
    async ({ url, directory, run }) => {
      succeeded(await run(['login', '--data', join(directory, 'data')]));
      succeeded(await run('register eve --password-stdin', { stdin: password }));
      const logIn = (secret: string) =>
        run(`login eve --password-stdin --url ${url} --context eve`, { stdin: secret });
      succeeded(await logIn(password));
      assert.is(succeeded(await run('user disable eve --context local')).rows[0].disabled, true);
      assert.is((await run('whoami --context eve')).exitCode, 5);
      assert.is((await logIn(password)).exitCode, 5);
      succeeded(await run('user enable eve --context local'));
      succeeded(
        await run('user passwd eve --password-stdin --context local', {
          stdin: 'another password',
        }),
      );
      succeeded(await logIn('another password'));
      assert.is((await run('user ls --context eve')).exitCode, 5, 'eve is not an admin');
      succeeded(await run('user promote eve --context local'));
      const listed = succeeded(await run('user ls --context eve')).rows;
      assert.equal(
        listed.map(({ username, admin }) => [username, admin]),
        [
          ['admin', true],
          ['eve', true],
        ],
      );
      assert.is(succeeded(await run('user demote eve --context local')).rows[0].admin, false);
      assert.is(
        (await run('user demote admin --context local')).exitCode,
        5,
        'nobody demotes themselves',
      );
      assert.is((await run('user disable nobody --context local')).exitCode, 4);
    },
    { registration: 'closed', localAdmin: true },
  ));

test('a user uses what is private by a grant, and a program by a token that can do no more', () =>
  withCommands(
    async ({ url, directory, run }) => {
      succeeded(await run(['login', '--data', join(directory, 'data')]));
      succeeded(await run('register eve --password-stdin', { stdin: password }));
      succeeded(
        await run(`login eve --password-stdin --url ${url} --context eve`, { stdin: password }),
      );
      succeeded(await run('queue create orders.eu --private yes --context local'));
      const eve = (command: string) => run(`${command} --context eve`);
      assert.is((await eve('queue send orders.eu a')).exitCode, 5);
      assert.equal(succeeded(await eve('queue ls')).rows, []);
      assert.is((await eve('grant add eve * --consume')).exitCode, 5, 'eve is not an admin');
      succeeded(await run('grant add eve orders.* --publish --consume --context local'));
      assert.equal(succeeded(await eve('grant ls eve')).rows[0].rights, ['publish', 'consume']);
      succeeded(await eve('queue send orders.eu a'));

      const made = succeeded(await eve('token create shop --for orders.* --publish --expires 1h'))
        .rows[0];
      const shop = (command: string) => run(`${command} --url ${url} --token ${made.token}`);
      succeeded(await shop('queue send orders.eu b'));
      assert.is((await shop('queue receive orders.eu')).exitCode, 5);
      assert.is((await shop('queue create orders.us')).exitCode, 5);
      assert.is((await shop('token create more --publish')).exitCode, 5);
      assert.equal(
        succeeded(await eve('token ls')).rows.map(({ id, name }) => [id, name]),
        [[made.id, 'shop']],
      );
      succeeded(await eve(`token rm ${made.id}`));
      assert.is((await shop('queue send orders.eu c')).exitCode, 5, 'it is worth nothing any more');
      assert.is((await eve(`token rm ${made.id}`)).exitCode, 4);
      assert.match(succeeded(await eve('token create bare --publish --raw')).out, /^eyJ[\w.-]+\n$/);

      succeeded(await run('grant rm eve orders.* --context local'));
      assert.is((await eve('queue send orders.eu d')).exitCode, 5);
      assert.is(
        succeeded(await run('queue info orders.eu --context local')).rows[0].counts.ready,
        2,
      );
    },
    { localAdmin: true },
  ));

test('the first admin has the password of the file, also beyond the machine', () =>
  withTemporaryDirectory(async (directory) => {
    const adminPasswordFile = join(directory, 'admin.password');
    await writeFile(adminPasswordFile, `${password}\n`);
    await withCommands(
      async ({ url, run }) => {
        succeeded(await run(`login admin --password-stdin --url ${url}`, { stdin: password }));
        assert.is(succeeded(await run('whoami')).rows[0].admin, true);
      },
      { registration: 'closed', adminPasswordFile },
    );
  }));

test('a password file is read in the encodings that Windows saves', () =>
  withCommands(async ({ run }) => {
    for (const encoding of ['utf8', 'utf16le'] as const) {
      succeeded(
        await run('login ana --password-stdin', {
          stdin: Buffer.from(`\ufeff${password}\r\n`, encoding),
        }),
      );
    }
  }));

test('a file of contexts that an editor saved with a byte order mark is read', () =>
  withCommands(async ({ run, directory }) => {
    const file = join(directory, 'config', 'contexts.json');
    await writeFile(file, `\ufeff${await readFile(file, 'utf8')}`);
    succeeded(await run('whoami'));
  }));

test.run();
