import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommandLine, withCommands } from './test/with-commands.ts';

test('help takes a noun with its verb, and version prints the version', async () => {
  assert.match((await runCommandLine('help queue send')).out, /^Usage: chasqui queue send /);
  assert.is((await runCommandLine('version')).out, (await runCommandLine('--version')).out);
});

test('the words of other tools lead to the command that does their job', async () => {
  for (const [typed, hint] of [
    ['start', '(Did you mean up?)'],
    ['stop', '(Did you mean down?)'],
    ['topic subscribe orders', '(Did you mean sub create, topic tail?)'],
    ['unsubscribe audit', '(Did you mean sub rm?)'],
    ['queue dead orders', '(Did you mean browse --state dead?)'],
    ['logs', '(Did you mean cluster events?)'],
    ['queue recieve', '(Did you mean receive?)'],
    ['queue browse q --stat dead', '(Did you mean --state?)'],
    ['user delete bob', '(Did you mean rm?)'],
    ['qeueu ls', '(Did you mean queue?)'],
    ['queue create q --retries 3', '(Did you mean --max-attempts?)'],
    ['queue create q --visibility-timeout=30', '(Did you mean --lease?)'],
    ['serve --port 80', '(Did you mean --listen http://HOST:PORT?)'],
    ['up --host a', '(Did you mean --listen http://HOST:PORT?)'],
    ['queue ls --host a', '(Did you mean --url http://HOST:PORT?)'],
    ['--host a queue ls', '(Did you mean --url http://HOST:PORT?)'],
    ['queue rm q -f', '(Did you mean --yes?)'],
  ] as const) {
    const { exitCode, err } = await runCommandLine(typed);
    assert.is(exitCode, 2);
    assert.match(err, `' ${hint}; see chasqui `);
  }
});

test('delete without messages names the command that deletes the whole', async () => {
  for (const noun of ['queue', 'sub']) {
    assert.match((await runCommandLine(`${noun} delete q`)).err, `itself, use ${noun} rm.`);
  }
});

test('a word that only half resembles a command or an option gets no suggestion', async () => {
  for (const typed of [
    'queue drop',
    'queue test',
    'lint',
    'queue send q --body 1',
    'queue ls --retries 1',
  ]) {
    assert.not.match((await runCommandLine(typed)).err, 'Did you mean', typed);
  }
});

test('an option that takes yes or no means yes when it stands alone, and never takes a name', () =>
  withCommands(async ({ run }) => {
    for (const [words, isPrivate] of [
      ['a --private', true],
      ['--private b', true],
      ['c --private --lease 5s', true],
      ['--private no d', false],
      ['e --description --private', false],
    ] as const) {
      const { rows, err } = await run(`queue create ${words}`);
      assert.is(rows[0]?.options.private ?? false, isPrivate, words + err);
    }
    assert.match((await run('queue create --private false')).err, '"false" is none of no, yes');
    assert.is((await run('context mark ana --protected')).rows[0].protected, true);
  }));

test('a payload comes from a pipe without -, but not from an empty one or a terminal', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run('queue send q', { stdin: 'hi' });
    await run('queue send q --lines', { stdin: '1\n2\n' });
    await run('queue send q given', { stdin: 'unread' });
    for (const given of [{}, { stdin: 'typed', terminal: { stdin: true } }]) {
      for (const command of ['queue send q', 'queue send q --lines']) {
        assert.is((await run(command, given)).exitCode, 2);
      }
    }
    const { rows } = await run('queue browse q');
    assert.equal(
      rows.map(({ payload }) => payload),
      ['hi', 1, 2, 'given'],
    );
  }));

test('--table gives a pipe the whole table, and a terminal cuts a long name to keep the last column', () =>
  withCommands(async ({ run }) => {
    const name = `${'long-'.repeat(20)}end`;
    await run(`queue create ${name}`);
    const [heading, row] = (await run('queue ls --table')).out.split('\n');
    assert.match(heading!, /^NAME +[A-Z]/);
    assert.match(row!, `${name}  `);
    assert.is((await run('queue ls --table --json')).exitCode, 2);
    const { out } = await run('queue ls', { terminal: { stdout: true, columns: 100 } });
    assert.is(out.split('\n')[0]!.replace(/ +/g, ' '), heading!.replace(/ +/g, ' '));
    assert.match(out, /^long-\S*…\S*-end {2}/m);
  }));

test('--decode shows bytes that are JSON or text as the payload, and leaves other bytes in base64', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    for (const stdin of ['{"id":\n9007199254740993}', 'on', Uint8Array.of(0xff)]) {
      await run('queue send q - --content-type application/octet-stream', { stdin });
    }
    const { out, rows } = await run('queue browse q --decode');
    assert.match(out, /"payload":\{"id": ?9007199254740993\}/);
    assert.equal(
      [rows[1].payload, rows[1].payloadBase64, rows[2].payloadBase64],
      ['on', undefined, '/w=='],
    );
    assert.is((await run('queue browse q')).rows[1].payloadBase64, 'b24=');
  }));

test.run();
