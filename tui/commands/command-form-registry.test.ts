import { execFileSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../client/client.ts';
import { payloadBytes } from '../client/receive/payload-bytes.ts';
import { fetchListWindow, fetchTotals } from '../operations/fetch-resource-overview.ts';
import type { FieldError, FormValues } from './command-form.ts';
import { type CommandFormName, commandForms } from './command-form-registry.ts';
import { messageValues } from './groups/resend.ts';
import { password, startCommandLine, withCommands } from './test/with-commands.ts';

/** Opens a command's form on `values`, types `changes`, and runs it. */
async function submit(
  client: Chasqui,
  name: CommandFormName,
  values: FormValues,
  changes: FormValues = {},
) {
  const current = await commandForms[name].current(client, values);
  const call = commandForms[name].prepare({ ...current, ...changes }, current);
  return { ...call, ...(await call.run(client)) };
}

async function rejectAll(client: Chasqui, noun: 'queue' | 'sub', name: string): Promise<string[]> {
  const taken = await (noun === 'sub' ? client.subscriptions : client.queues).messages.receive(
    name,
    { max: 99 },
  );
  await submit(client, `${noun} reject`, {
    name,
    lease: taken.map(({ lease }) => lease).join('\n'),
  });
  return taken.map(({ id }) => id);
}

test('every command form is the command of its name, and a wrong value names its field', () => {
  for (const [name, commandForm] of Object.entries(commandForms)) {
    assert.is(commandForm.name, name);
  }
  const wrong: [CommandFormName, FormValues, string][] = [
    ['queue create', { queue: ' ' }, 'queue'],
    ['queue create', { queue: 'q', lease: 'soon' }, 'lease'],
    ['queue send', { queue: 'q', payload: '1', header: 'a=1\nb' }, 'header'],
    ['sub seek', { name: 's' }, 'to'],
  ];
  for (const [name, values, field] of wrong) {
    assert.throws(
      () => commandForms[name].prepare(values),
      (error: FieldError) => error.field === field,
    );
  }
});

test('a form and its shell command send the same bytes, and only changed options are sent', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    const made = await submit(client, 'queue create', { queue: 'q' }, { lease: '2m' });
    assert.equal(
      [made.sentence, made.shellText],
      ['Queue q created.', 'chasqui queue create q --lease 2m'],
    );
    assert.is(
      (await submit(client, 'queue update', { name: 'q' }, { lease: '30s' })).shellText,
      'chasqui queue update q --lease 30s',
    );
    for (const payload of ['{"a":\t"it\'s $HOME"}\n', '--help', '-']) {
      const { shellText } = await submit(client, 'queue send', {
        queue: 'q',
        payload,
        key: '-k',
        header: 'a="x\\ny"',
      });
      const script = `chasqui() { printf '%s\\0' "$(cat)" "$@"; }; ${shellText}`;
      const [stdin = '', ...words] = execFileSync('sh', ['-c', script], {
        encoding: 'utf8',
        input: '',
      })
        .split('\0')
        .slice(0, -1);
      await run(words, { stdin });
      const sent = (await client.messages.receive('q', { max: 9 })).map((one) => [
        String(payloadBytes(one)),
        one.key,
        one.headers,
      ]);
      assert.equal(sent, new Array(2).fill([payload, '-k', { a: 'x\ny' }]));
    }
    assert.is(
      (await submit(client, 'queue purge', { name: 'q', scope: 'dead' })).sentence,
      '0 messages of queue q deleted.',
    );
    await run('queue send q 1 --max-attempts 2');
    assert.is(
      messageValues((await client.messages.receive('q'))[0]!).maxAttempts,
      '2',
      'a copy keeps its options',
    );
    const login = commandForms.login.prepare({ username: 'bob', password });
    await login.run(undefined, { context: 'bob' });
    assert.is(login.shellText, 'chasqui login bob');
    assert.is((await run('whoami')).rows[0].username, 'ana', 'shells keep their context');
  }));

test('a missing permission is reported before any question, in the same words on the screen and in a shell', () =>
  withCommands(async ({ run, url }) => {
    await run('queue create q');
    await using bob = await connect({ context: 'bob' });
    const refusal = 'q belongs to ana, so you may not do this. Ask ana or an admin.';
    assert.is(await commandForms['queue rm'].refusal(bob, { name: 'q' }), refusal);
    const { shell, ended } = startCommandLine('queue rm q --context bob', {
      terminal: { stdin: true, stderr: true },
    });
    assert.match((await ended).err, refusal);
    assert.equal(shell.questions, []);
    assert.is(await commandForms['cluster drain'].refusal(bob, {}), 'Only an admin may do this.');
    await run('grant add bob q --admin');
    assert.is(await commandForms['queue rm'].refusal(bob, { name: 'q' }), undefined);
    await using program = await connect({
      nodes: url,
      token: (await run('token create ci --consume')).rows[0].token,
    });
    assert.match(
      (await commandForms['queue send'].refusal(program, { queue: 'q' }))!,
      'The token ci may not',
    );
  }));

test('a full subscription refuses a correction for which it would drop another message', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    await run('topic create t');
    await run('sub create s t/# --max-length 1 --overflow drop-oldest');
    await run('topic publish t/eu 1');
    const [id] = await rejectAll(client, 'sub', 's');
    await run('topic publish t/eu 2');

    assert.match((await run(`sub resend s ${id} 3`)).err, 'would drop another message');
    assert.equal(
      (await run('sub browse s')).rows.map(({ payload }) => payload),
      [2],
    );
  }));

test('a correction that another subscription would get too needs --yes', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    for (const line of ['topic create t', 'sub create s t/#', 'sub create billing t/eu']) {
      await run(line);
    }
    await run('topic publish t/eu 1');
    const [id] = await rejectAll(client, 'sub', 's');
    const billed = async () => (await run('sub browse billing')).rows.length;

    const { err } = await run(`sub resend s ${id} 2`);
    assert.match(err, '1 other subscriber will get this message a second time.');
    assert.is(await billed(), 1);
    await run(`sub resend s ${id} 2 --yes`);
    assert.is(await billed(), 2);
  }));

test('a dead letter is resent once, and a stopped redrive says how far it came', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    for (const line of ['queue create q', 'topic create t', 'sub create q t/#']) {
      await run(line);
    }
    for (const [noun, send] of [
      ['queue', 'queue send q'],
      ['sub', 'topic publish t/eu'],
    ] as const) {
      await run(`${send} --lines - --key k --header a=b`, { stdin: '{"n":  1}\n2\n3\n4\n5' });
      const [first = '', second = '', ...others] = await rejectAll(client, noun, 'q');
      const resent = await submit(client, `${noun} resend`, { name: 'q', id: first });
      assert.match(resent.sentence, new RegExp(`^Resent as \\S+, dead letter ${first} deleted.$`));
      assert.is(await resent.run(client).catch(({ code }) => code), 'not_dead');
      await submit(
        client,
        `${noun} resend`,
        { name: 'q', id: second },
        { payload: '[\n 9\n]', key: '', header: '' },
      );
      const { messages } = await (noun === 'sub'
        ? client.subscriptions
        : client.queues
      ).messages.browse('q');
      assert.equal(
        messages.map((one) => [String(payloadBytes(one)), one.key, one.headers?.a]),
        [
          ['{"n":  1}', 'k', 'b'],
          ['[9]', undefined, undefined],
        ],
      );

      const stop = new AbortController();
      const redrive = commandForms[`${noun} redrive`].prepare({
        name: 'q',
        id: others.join('\n'),
        rate: '1/h',
      });
      const { sentence, complete } = await redrive.run(client, {
        signal: stop.signal,
        onProgress: () => stop.abort(),
      });
      assert.equal(
        [sentence, complete],
        ['1 dead letter ready again; the others are as they were. Stopped.', false],
      );
      const deleted = await submit(client, `${noun} delete`, {
        name: 'q',
        id: others.join('\n'),
        ifDead: 'yes',
      });
      assert.match(
        deleted.sentence,
        '2 messages deleted. 1 of 3 failed',
        'the redriven letter stays',
      );
    }
  }));

test('why prints commands that end the trouble, and lists carry the verdict', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    for (const line of ['create idle', 'create mail --max-length 1', 'send mail 1', 'pause mail']) {
      await run(`queue ${line}`);
    }
    const { items, total } = await fetchListWindow(client, 'queue', {
      sort: 'trouble',
      limit: 1,
      seconds: 120,
    });
    assert.equal([total, items[0]!.why[0]!.cause, items[0]!.traffic!.in.length], [2, 'full', 120]);
    assert.is((await fetchTotals(client, 60)).traffic!.out.length, 60);
    assert.match(
      (await run('queue ls --why --search is:paused', { terminal: { stdout: true } })).out,
      /WHY\nmail .* full\n$/,
    );
    const commands = (await run('queue why mail')).rows.map(({ command }) =>
      command.replace('chasqui ', ''),
    );
    assert.equal(commands, [
      'queue update mail --max-length 2',
      'queue resume mail',
      'queue info mail',
    ]);
    for (const command of commands) {
      await run(command);
    }
    await run('queue receive mail');
    assert.equal(
      (await client.queue('mail').why()).map(({ cause, since }) => [cause, since]),
      [['keeping_up', null]],
    );
    assert.is((await run('sub why mail')).exitCode, 4);
  }));

test("a form's usage error names fields, not flags", () =>
  withCommands(async () => {
    await using client = await connect();
    const { message } = await submit(client, 'token create', { name: 't' }).catch((error) => error);
    assert.is(message, 'Give at least one permission: "Publish", "Consume", "Admin", "Watch".');
  }));

test.run();
