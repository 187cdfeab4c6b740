import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { secret, withTarget } from '../../../broker/webhooks/test/with-target.ts';
import { type CommandResult, type CommandRig, withCommands } from '../test/with-commands.ts';

type Run = (command: string, stdin?: string) => Promise<CommandResult>;

/** Runs `body` with ana's private queue `bills`, and her token `billing` for it. */
const withLeaver = (body: (run: CommandRig['run'], admin: Run, token: string) => Promise<void>) =>
  withCommands(
    async ({ run, directory }) => {
      await run(['login', '--data', join(directory, 'data'), '--context', 'admin']);
      await run('context use ana');
      await run('queue create bills --private yes');
      const admin: Run = (command, stdin = '') =>
        run(`${command} --context admin`, { terminal: { stdout: true }, stdin });

      const { rows } = await run('token create billing --for bills --publish --consume --admin');
      await body(run, admin, rows[0].token);
    },
    { webhookAllow: ['127.0.0.1'] },
  );

test("only an admin lists a user's tokens, and the list has no secret", () =>
  withLeaver(async (run, admin, token) => {
    assert.match((await admin('token ls --user ANA')).out, /billing +bills +publish consume admin/);
    assert.not.match((await admin('token ls --user ana --json')).out, token);
    assert.match((await admin('token ls --user bob')).out, 'bob has no tokens.');
    assert.match((await admin('token ls other --user ana')).err, 'ana has no token with the id');
    assert.match((await admin('token ls --user nobody')).err, 'no user named nobody');

    assert.match((await run('token ls --user ana --context bob')).err, 'forbidden');
  }));

test('disabling a user and resetting a password name the revoked tokens, which stay revoked', () =>
  withLeaver(async (run, admin, token) => {
    await run('token create report --see');
    assert.match((await admin('user disable ana')).out, 'Revoked for good: billing, report.');
    assert.is((await admin('user enable ana')).out, 'ana may log in.\n');
    assert.is.not((await run(`queue send bills 1 --token ${token}`)).exitCode, 0);

    await run('token create shop --publish --context bob');
    const reset = await admin('user passwd bob --password-stdin', 'another password');
    assert.match(reset.out, 'Revoked for good: shop.');
  }));

test("the manual's steps for a user who leaves stop no program, webhook or schedule", () =>
  withTarget((target) =>
    withLeaver(async (run, admin, old) => {
      const assertWorks = async (command: string) => {
        const { exitCode, err } = await run(command);
        assert.is(exitCode, 0, `${command}: ${err}`);
      };
      await assertWorks(
        `queue update bills --webhook ${target.url} --webhook-secret ${secret} --token ${old}`,
      );
      await assertWorks(`schedule create bills --queue bills --cron @yearly 1 --token ${old}`);
      await admin('cluster settings --closed yes');

      await admin('grant add ana bills* --publish --consume --admin');
      assert.match((await admin('user handover ana bob')).out, /goes on\.\n.* goes on\.\n$/);
      await assertWorks(`queue send bills 1 --token ${old}`);

      const { rows } = await run('token create billing --for bills --publish --context bob');
      await assertWorks(`queue update bills --webhook ${target.url} --context bob`);
      await assertWorks('schedule resume bills --context bob');

      assert.not.match((await admin('user disable ana')).out, 'stopped');
      await assertWorks(`queue send bills 1 --token ${rows[0].token}`);
      assert.not.match((await admin('schedule info bills')).out, 'stopped');
    }),
  ));

test.run();
