import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CommandRig, startCommandLine, withCommands } from '../test/with-commands.ts';

const inTerminal = { terminal: { stdin: true, stdout: true, stderr: true } };

/** Returns the things that the refusal of a script's grant names. */
const warningOf = async ({ run }: CommandRig, grant: string): Promise<string | undefined> =>
  /This one opens (.*)\. To grant it anyway, add --yes/.exec(
    (await run(`grant add ${grant}`)).err,
  )?.[1];

test("the refusal's own command, run word for word by the owner, lets the second user receive", () =>
  withCommands(async ({ run }) => {
    await run('queue create orders');
    await run('topic create news');
    await run('sub create reader news/#');
    await run('queue send orders hello --context bob');
    await run('topic publish news hello --context bob');

    for (const group of ['queue receive orders', 'sub receive reader']) {
      const receive = `${group} --ack --raw --context bob`;
      const { exitCode, err } = await run(receive, inTerminal);
      assert.is(exitCode, 5);
      const [, command] = /belongs to ana.* Ask ana to run: chasqui (.*) \(forbidden\)/.exec(err)!;

      assert.is((await run(command!, inTerminal)).exitCode, 0);
      assert.match((await run(receive)).out, 'hello');
    }
  }));

test('info and lists name the access', () =>
  withCommands(async ({ run }) => {
    await run('queue create a');
    await run('queue create b --shared yes');
    await run('queue create c --private yes');
    assert.match((await run('queue info a', inTerminal)).out, /^access +not shared: only owner/m);
    assert.match(
      (await run('queue ls', inTerminal)).out,
      /ACCESS.*\na +ana +0.*\nb +ana +shared .*\nc +ana +private /,
    );
  }));

test('a grant that opens a namesake asks first in a terminal, and needs --yes in a script', () =>
  withCommands(async (rig) => {
    const { run } = rig;
    await run('queue create orders');
    await run('topic create orders --private yes');
    const grant = 'grant add bob orders --consume';
    const opened = 'the queue orders and the private topic orders';

    const { shell, ended } = startCommandLine(grant, { ...inTerminal, answers: ['n'] });
    assert.match((await ended).err, 'Nothing was changed');
    assert.match(shell.questions[0]!, opened);
    assert.equal((await run('grant ls --name orders')).rows, []);

    assert.is((await run(grant, { ...inTerminal, answers: ['y'] })).exitCode, 0);
    assert.is((await run(`${grant} --yes`, inTerminal)).exitCode, 0);
    await run('grant rm bob orders');
    assert.is(await warningOf(rig, 'bob orders --consume'), opened);
    assert.equal((await run('grant ls --name orders')).rows, []);
    assert.is((await run(`${grant} --yes`)).exitCode, 0);
  }));

test('the warning names only the things that the grant opens', () =>
  withCommands(async (rig) => {
    const { run } = rig;
    await run('queue create news');
    await run('topic create news');
    assert.is(await warningOf(rig, 'bob news --consume'), undefined);
    assert.is(await warningOf(rig, 'bob news --admin'), 'the queue news and the topic news');

    await run('queue create wages --shared yes');
    await run('topic create wages --private yes');
    assert.is(await warningOf(rig, 'bob wages --consume'), 'the private topic wages');

    await run('queue create jobs');
    await run('sub create jobs news/#');
    assert.is(await warningOf(rig, 'bob jobs --publish'), undefined);
    assert.is(await warningOf(rig, 'bob jobs --watch'), 'the queue jobs and the subscription jobs');
  }));

test("an owner's grant opens no namesake of another owner, but an admin's does", () =>
  withCommands(async (rig) => {
    const { run, url, directory } = rig;
    await run('queue create jobs');
    await run('topic create news');
    await run('sub create jobs news/# --context bob');
    assert.is(await warningOf(rig, 'bob jobs --consume'), undefined);

    await run(`login --url ${url} --data ${directory}/data --context local`);
    assert.is(
      await warningOf(rig, 'bob jobs --consume --context local'),
      "ana's queue jobs and bob's subscription jobs",
    );
  }));

test.run();
