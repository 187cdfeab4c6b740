import { globSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../client/client.ts';
import { addConnectionFlags, formatCommand } from '../../text/suggested-commands.ts';
import { loadCommands } from '../registry.ts';
import { password, withCommands } from '../test/with-commands.ts';

test('a written command gets the options of its broker exactly if it takes them', async () => {
  for (const { name, client, options } of await loadCommands()) {
    const line = formatCommand({ context: 'staging', data: 'folder' }, name);
    assert.is(line.includes('--context staging'), client && name !== 'completion', line);
    assert.ok(!line.includes('--data') || 'data' in options, line);
  }
});

test('an argument that looks like an option follows all options', () =>
  assert.is(
    formatCommand({ url: 'https://a', ca: 'my ca.pem' }, 'queue retry', ['-q'], ['--postponed']),
    "chasqui queue retry --postponed --url https://a --ca 'my ca.pem' -- -q",
  ));

test('each command in a sentence is led to the broker once, and other words stay', () => {
  const aim = (sentence: string) => addConnectionFlags(sentence, { context: 'x' });
  const aimed = aim('Run: chasqui topic rm a && chasqui topic create a. Or chasqui why.');
  assert.is(
    aimed,
    'Run: chasqui topic rm --context x a && chasqui topic create --context x a. Or chasqui why --context x.',
  );
  const unchanged = [
    aimed,
    '`chasqui context ls` or chasqui up',
    'chasqui queue browse --help',
    'chasqui login --data FOLDER',
    'postgres://host/chasqui user ana',
    'chasqui uint',
    'Ask ana to run: chasqui grant add bob orders --consume',
  ];
  assert.equal(unchanged.map(aim), unchanged);
});

test('hints, errors and empty lists name the broker of an option or of a variable', () =>
  withCommands(async ({ run, url }) => {
    const { err } = await run('queue info none --context bob');
    assert.match(err, '`chasqui queue ls --context bob` lists them');

    const inBob = { env: { CHASQUI_CONTEXT: 'bob' } };
    assert.match((await run('token ls --table', inBob)).out, 'token create --context bob');

    const atUrl = { env: { CHASQUI_URL: url, CHASQUI_CONTEXT: '' }, stdin: password };
    const { out } = await run('register carla --password-stdin --table', atUrl);
    assert.match(out, `chasqui login carla --url ${url}`);

    await run('queue create q --context bob');
    const { rows } = await run('queue postpone q --search a --rate 1/s --yes --context bob');
    assert.is(rows[0].undo, 'chasqui queue retry q --postponed --context bob');
  }));

test('the screen and the commands build no command line past formatCommand', () => {
  const sources = globSync('tui/{commands,screen}/**/*.ts').filter((file) => !/test/.test(file));
  const bypasses = sources.filter((file) => {
    const source = readFileSync(file, 'utf8');
    const isOnScreen = file.startsWith('tui/screen');
    const isWrittenByHand = isOnScreen && /['`]chasqui (?:[a-z]|\$\{noun)/.test(source);
    return isWrittenByHand || /quoteCommand\(\[\s*'chasqui'/.test(source);
  });
  assert.equal(bypasses, []);
});

test('an empty variable is refused, so that no command or program falls back to the saved login', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run('queue send q 1');

    for (const name of ['CHASQUI_URL', 'CHASQUI_CONTEXT', 'CHASQUI_TOKEN']) {
      process.env[name] = '';
      for (const command of ['queue purge q --yes', 'login ana --password-stdin']) {
        const { exitCode, err } = await run(command, { stdin: password });
        assert.is(exitCode, 2);
        assert.match(err, `${name} is empty. Give it a value, or remove it with: unset ${name}`);
      }
      assert.match(String(await connect().catch((error) => error)), `${name} is empty.`);
      assert.is((await run('queue info q --context ana')).rows[0].counts.ready, 1);
      delete process.env[name];
    }
  }));

test.run();
