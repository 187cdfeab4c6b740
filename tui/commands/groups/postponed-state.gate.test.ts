import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CommandResult, type CommandRig, withCommands } from '../test/with-commands.ts';

const search = '--search json.project:7';

function succeeded(ran: CommandResult): CommandResult {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

/** Creates q with three postponed messages, a reminder that matches too, and another message. */
async function givenPostponed({ run }: CommandRig): Promise<void> {
  const stdin = [7, 7, 7, 1].map((project) => JSON.stringify({ project })).join('\n');
  succeeded(await run('queue create q'));
  succeeded(await run('queue send q --lines -', { stdin }));
  succeeded(await run('queue send q {"project":7,"reminder":1} --delay 1d'));
  succeeded(await run(`queue postpone q ${search} --yes`));
}

/** The command at the end of a hint, without the program's name. */
const hintedIn = ({ err }: CommandResult) => /them: chasqui (.*)/.exec(err)?.[1];

test('the state postponed leaves out a delayed message, and the state scheduled has both', () =>
  withCommands(async (rig) => {
    await givenPostponed(rig);
    const rowsOf = async (line: string) => succeeded(await rig.run(line)).rows;

    const listed = await rowsOf('queue browse q --state postponed');
    assert.equal(
      listed.map(({ state, postponed }) => [state, postponed]),
      Array(3).fill(['scheduled', true]),
    );
    assert.is((await rowsOf('queue browse q --state scheduled')).length, 4);

    assert.equal(await rowsOf(`queue delete q ${search} --state postponed --yes`), [
      { name: 'q', state: 'postponed', matched: 3, deleted: 3, unexamined: 0 },
    ]);
    const [left] = await rowsOf('queue browse q --state scheduled');
    assert.is(left.payload.reminder, 1);
  }));

test('a search among the ready messages names the command for its postponed matches', () =>
  withCommands(async (rig) => {
    await givenPostponed(rig);
    const hintOf = async (line: string) => hintedIn(succeeded(await rig.run(line)));

    assert.is(await hintOf('queue browse q --search json.project:1'), undefined);
    const browse = await hintOf(`queue browse q ${search}`);
    assert.is(succeeded(await rig.run(browse!)).rows.length, 3);

    const remove = await hintOf(`queue delete q ${search} --yes`);
    assert.is(succeeded(await rig.run(`${remove} --yes`)).rows[0].deleted, 3);
    assert.match(
      (await hintOf('queue browse q --search project --state postponed')) ?? '',
      '--state ready',
    );
  }));

test('the list, the stats, a status and a found job tell postponed messages from delayed ones', () =>
  withCommands(async (rig) => {
    await givenPostponed(rig);
    const textOf = async (line: string) => succeeded(await rig.run(`${line} --table`)).out;
    const [{ id }] = succeeded(await rig.run('queue send q {"project":7} --dedup-id a')).rows;
    succeeded(await rig.run(`queue postpone q ${search} --yes`));

    assert.match(await textOf('queue ls'), /SCHEDULED +POSTPONED.*\n.* 5 +4 /);
    assert.match(await textOf('stats q'), '5 scheduled (4 postponed)');
    assert.match(await textOf(`message status ${id}`), /queue q +postponed, /);
    assert.match(await textOf('queue find q a'), `Job ${id} is postponed.`);
  }));

test('the correction of a postponed message does not become a delayed message', () =>
  withCommands(async (rig) => {
    await givenPostponed(rig);
    const [{ id }] = succeeded(await rig.run('queue browse q --state postponed')).rows;

    succeeded(await rig.run(`queue resend q ${id} {"project":2} --waiting`));
    assert.is(succeeded(await rig.run('queue browse q --search json.project:2')).rows.length, 1);
  }));

test('a new time to live warns only of the delayed message, because the postponed ones return in time', () =>
  withCommands(async (rig) => {
    await givenPostponed(rig);

    const { err } = succeeded(await rig.run('queue update q --ttl 30m --yes'));
    assert.match(err, 'This change deletes 1 message ');
  }));

test.run();
