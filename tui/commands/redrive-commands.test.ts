import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import {
  type CommandResult,
  type CommandRig,
  startCommandLine,
  withCommands,
} from './test/with-commands.ts';

function succeeded(ran: CommandResult): CommandResult {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

/** Creates queue q with `count` dead letters. */
async function bury({ run }: CommandRig, count: number): Promise<void> {
  succeeded(await run('queue create q --max-attempts 1'));
  const stdin = Array.from({ length: count }, (_, index) => `order-${index}\n`).join('');
  succeeded(await run('queue send q --lines -', { stdin }));
  const { rows } = succeeded(await run(`queue receive q --count ${count}`));
  succeeded(await run(['queue', 'reject', 'q', ...rows.map(({ lease }) => lease)]));
}

const countsOf = async ({ run }: CommandRig) => succeeded(await run('queue info q')).rows[0].counts;

test('dead letters are redriven at a rate, all or those named', () =>
  withCommands(async (rig) => {
    await bury(rig, 30);
    const begun = performance.now();
    assert.equal(succeeded(await rig.run('queue redrive q --rate 100/s')).rows, [
      { name: 'q', redriven: 30 },
    ]);
    assert.ok(performance.now() - begun >= 200, 'three batches of ten, a tenth of a second apart');
    const { ready, dead } = await countsOf(rig);
    assert.equal([ready, dead], [30, 0]);
    assert.is((await rig.run('queue redrive q --rate fast')).exitCode, 2);
  }));

test('dead letters that a search finds are redriven, and no others', () =>
  withCommands(async (rig) => {
    await bury(rig, 12);
    assert.equal(succeeded(await rig.run('queue redrive q --search order-11')).rows, [
      { name: 'q', redriven: 1, unexamined: 0 },
    ]);
    const { rows } = succeeded(await rig.run('queue browse q'));
    assert.equal(
      rows.map(({ payload }) => payload),
      ['order-11'],
    );
    const wrong = await rig.run('queue redrive q 7-1 --search 1');
    assert.is(wrong.exitCode, 2);
    assert.match(wrong.err, /not both/);
  }));

test('Ctrl-C stops a redrive where it is, and it says how far it came', () =>
  withCommands(async (rig) => {
    await bury(rig, 20);
    const { shell, ended } = startCommandLine('queue redrive q --rate 5/s');
    await waitUntil('some are ready', async () => (await countsOf(rig)).ready >= 2);
    shell.interrupt();
    const { exitCode, err } = await ended;
    assert.is(exitCode, 130);
    const { ready, dead } = await countsOf(rig);
    assert.ok(dead > 0);
    assert.match(
      err,
      new RegExp(`^${ready} dead letters ready again; the others are as they were`),
    );
  }));

test('why suggests a retry after the repair, which takes messages by id, by their error, or all', () =>
  withCommands(async ({ run }) => {
    const rows = async (line: string | string[]) => succeeded(await run(line)).rows;
    await rows('queue create q --retry-delay 1h');
    succeeded(await run('queue send q --lines -', { stdin: 'a\nb\nc\nd\n' }));
    await rows('queue send q later --delay 1h');
    const held = await rows('queue receive q --count 4');
    for (const [index, { lease }] of held.entries()) {
      await rows(['queue', 'nack', 'q', lease, '--error', index === 1 ? 'timeout' : 'refused']);
    }
    const [{ cause, facts, afterRepair }] = await rows('queue why q');
    assert.equal(
      [cause, facts],
      ['failing', { retrying: 4, failedPercent: 100, error: 'refused' }],
    );
    assert.match(afterRepair, /^chasqui queue retry q --search cause:\w+$/);
    const errorsOf = async (state: string) =>
      (await rows(`queue browse q --state ${state}`)).map(({ error }) => error);
    assert.equal(await errorsOf('retrying'), ['refused', 'timeout', 'refused', 'refused']);
    assert.equal(await errorsOf('scheduled'), [
      'refused',
      'timeout',
      'refused',
      'refused',
      undefined,
    ]);
    const [{ counts, retrying }] = await rows('queue info q');
    assert.equal([counts.scheduled, retrying], [5, 4]);
    const retried = async (rest: string) => (await rows(`queue retry q ${rest}`.trim()))[0].retried;
    const steps = {
      [held[0].id]: 1,
      '--search timeout': 1,
      '--search later': 0,
      '': 2,
      '--delayed': 1,
    };
    for (const [rest, count] of Object.entries(steps)) {
      assert.is(await retried(rest), count, rest);
    }
    assert.is((await run('queue retry q 7-1 --search a')).exitCode, 2);
    assert.match((await run('queue retry q nonsense')).err, /id/);
  }));

test.run();
