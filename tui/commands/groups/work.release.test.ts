import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { processIsAlive } from '../../../broker/test/rig/process-is-alive.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withClock } from '../../client/test/with-clock.ts';
import { spawnChasqui } from '../test/spawn-chasqui.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

async function fill({ run }: CommandRig, ...payloads: string[]): Promise<void> {
  await run('queue create q --max-attempts 3');
  for (const [index, payload] of payloads.entries()) {
    assert.is((await run(['queue', 'send', 'q', payload, '--key', `key-${index}`])).exitCode, 0);
  }
}

const countsOf = async ({ run }: CommandRig): Promise<Record<string, number>> =>
  (await run('queue info q')).rows[0].counts;
const work = (...args: string[]) => spawnChasqui(['queue', 'work', 'q', ...args]);

test('the program gets the payload on stdin and the message in its environment; exit code 0 acks', () =>
  withCommands(async (rig) => {
    await fill(rig, '{"n":1}', 'text');
    const { ended, out, err } = work(
      '--count',
      '2',
      '--',
      'sh',
      '-c',
      'echo "$CHASQUI_ID $CHASQUI_ATTEMPT $CHASQUI_KEY $(cat)"',
    );
    assert.is(await ended, 0, err());
    assert.match(out(), /^\d+-\d+ 1 key-0 \{"n":1\}\n\d+-\d+ 1 key-1 text\n$/);
    assert.match(err(), /^2 done, 0 given back\n$/);
    assert.is((await countsOf(rig)).acked, 2);
  }));

test('a worker that has taken --count messages does not keep fetching others while its programs run', () =>
  withCommands(async (rig) => {
    await fill(rig, 'first', 'second');
    const { ended, err } = work(
      '--count',
      '1',
      '--concurrency',
      '2',
      '--',
      process.execPath,
      '-e',
      '',
    );
    assert.is(await ended, 0, err());
    const metrics = await (await fetch(`${rig.url}/metrics`)).text();
    assert.match(metrics, /^chasqui_messages_delivered_total [12]$/m);
  }));

test('a program works on a subscription, too, and gets the address', () =>
  withCommands(async ({ run }) => {
    await run('topic create orders');
    await run(['sub', 'create', 's', '*/eu/#']);
    await run('topic publish orders/eu/paid 1');
    const echo = ['--', 'sh', '-c', 'echo "$CHASQUI_ADDRESS $(cat)"'];
    const { ended, out, err } = spawnChasqui(['sub', 'work', 's', '--count', '1', ...echo]);
    assert.is(await ended, 0, err());
    assert.is(out(), 'orders/eu/paid 1\n');
    assert.is((await run('sub info s')).rows[0].counts.acked, 1);
  }));

test('exit code 75 counts no attempt; the last attempt of another one makes a dead letter that keeps the reason', () =>
  withCommands(async (rig) => {
    await fill(rig, '1');
    const runs = join(rig.directory, 'runs');
    const script = `echo x >> '${runs}'; [ "$(wc -l < '${runs}')" -gt 2 ] && exit 3; exit 75`;
    const { ended, err } = work('--count', '5', '--', 'sh', '-c', script);
    assert.is(await ended, 0, err());
    const printed = err().split('\n');
    assert.match(
      printed[0]!,
      /attempt 1: exit code 75; given back for now, not counted as an attempt$/,
    );
    assert.match(
      printed[1]!,
      /attempt 1: exit code 75; given back for 1s, not counted as an attempt$/,
    );
    assert.match(printed[2]!, /attempt 1: exit code 3; given back for \d/);
    assert.match(printed[3]!, /attempt 2: exit code 3; given back for \d/);
    assert.match(printed[4]!, /attempt 3: exit code 3; now a dead letter$/);
    assert.is(printed[5], '0 done, 4 given back, 1 dead letter');
    const [message] = (await rig.run('queue browse q --state dead')).rows;
    assert.is(message.attempts, 3);
    assert.is(message.error, 'exit code 3');
  }));

test('the exception of a Python traceback is the error, and stderr is passed on', () =>
  withCommands(async (rig) => {
    await fill(rig, '1');
    await rig.run('queue update q --retry-delay 1h');
    const traceback =
      'Traceback (most recent call last):\n  File "job.py", line 3\n    run()\nKeyError: amount';
    const { ended, err } = work(
      '--count',
      '1',
      '--',
      'sh',
      '-c',
      `echo 'starting\n${traceback}' >&2; exit 1`,
    );
    assert.is(await ended, 0, err());
    assert.match(err(), `starting\n${traceback}\n`);
    const [message] = (await rig.run('queue browse q --state retrying')).rows;
    assert.is(message.error, 'KeyError: amount (exit code 1)');
  }));

test('each program can open /dev/stderr by its path, and its exception is still found', () =>
  withCommands(async (rig) => {
    const count = 20;
    await fill(rig, ...Array.from({ length: count }, (_, n) => `${n}`));
    const script = `echo 'Traceback (most recent call last):\n  File "job.py", line 3' > /dev/stderr
      echo "KeyError: $(cat)" > /dev/stderr; exit 1`;
    await rig.run('queue update q --retry-delay 1h');

    const { ended, err } = work('--count', `${count}`, '--', 'sh', '-ec', script);
    assert.is(await ended, 0, err());

    const { rows } = await rig.run(`queue browse q --state retrying --count ${count}`);
    assert.equal(
      rows.map(({ error }) => error),
      Array.from({ length: count }, (_, n) => `KeyError: ${n} (exit code 1)`),
    );
  }));

test('with concurrency programs run at the same time', () =>
  withCommands(async (rig) => {
    await fill(rig, '1', '2');
    const both = join(rig.directory, 'both');
    // Each program waits for the other, so they finish only if they run concurrently.
    const script = `echo x >> '${both}'; while [ "$(wc -l < '${both}')" -lt 2 ]; do :; done`;
    const { ended, err } = work('--count', '2', '--concurrency', '2', '--', 'sh', '-c', script);
    assert.is(await ended, 0, err());
    assert.is((await countsOf(rig)).acked, 2);
  }));

test('work stops after its idle timeout, with exit code 8 if no message came', () =>
  withClock((pass) =>
    withCommands(async (rig) => {
      const exitCodeWhenIdle = async () => {
        let exitCode: number | undefined;
        void rig.run('queue work q --timeout 3s -- true').then((ran) => {
          exitCode = ran.exitCode;
        });
        await waitUntil('all are acked', async () => (await countsOf(rig)).acked === 3);
        return waitUntil('it has stopped', () => pass(100).then(() => exitCode));
      };
      await fill(rig, '1', '2', '3');
      assert.is(await exitCodeWhenIdle(), 0);
      assert.is(await exitCodeWhenIdle(), 8);
    }),
  ));

/** A program that says that it runs and ends when `go` exists. */
function waitingProgram(rig: CommandRig): {
  readonly args: string[];
  readonly pidFile: string;
  readonly go: () => void;
} {
  const pidFile = join(rig.directory, 'pid');
  const goFile = join(rig.directory, 'go');
  const script = `echo $$ > '${pidFile}.new'; mv '${pidFile}.new' '${pidFile}'; while [ ! -e '${goFile}' ]; do sleep 0.05; done`;
  return { args: ['--', 'sh', '-c', script], pidFile, go: () => writeFileSync(goFile, '') };
}

test('a cancel ends the program, whatever the lease', () =>
  withCommands(async (rig) => {
    await fill(rig, '1');
    const { args, pidFile } = waitingProgram(rig);
    const { ended, err } = work('--count', '1', '--lease', '1h', ...args);
    await waitUntil('the program runs', () => existsSync(pidFile));

    await rig.run('queue purge q --yes');
    assert.is(await ended, 0);
    assert.match(err(), 'The job was cancelled.');
    assert.match(err(), '0 done, 0 given back, 1 cancelled');
  }));

test('an interrupt takes no more and waits for what runs', () =>
  withCommands(async (rig) => {
    await fill(rig, '1', '2');
    const { args, pidFile, go } = waitingProgram(rig);
    const { child, ended, err } = work(...args);
    await waitUntil('the program runs', () => existsSync(pidFile));
    child.kill('SIGINT');
    await waitUntil('it says so', () => err().includes('waiting for 1 program'));
    assert.is(child.exitCode, null);
    go();
    assert.is(await ended, 130);
    const { acked, ready, leased } = await countsOf(rig);
    assert.equal({ acked, ready, leased }, { acked: 1, ready: 1, leased: 0 });
  }));

test('a second interrupt kills the programs and gives their messages back without an attempt', () =>
  withCommands(async (rig) => {
    await fill(rig, '1');
    const { args, pidFile } = waitingProgram(rig);
    const { child, ended, err } = work(...args);
    await waitUntil('the program runs', () => existsSync(pidFile));
    const pid = Number(readFileSync(pidFile, 'utf8'));
    child.kill('SIGINT');
    await waitUntil('it says so', () => err().includes('waiting for 1 program'));
    child.kill('SIGTERM');
    assert.is(await ended, 130);
    await waitUntil('the program is gone', () => !processIsAlive(pid));
    const [message] = (await rig.run('queue browse q')).rows;
    assert.is(message.attempts, 0);
  }));

test('the program gets the headers, and whether this is the last attempt', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run('queue send q 1 --header day=monday --max-attempts 1');
    await run('queue send q 2');
    const { ended, out, err } = work(
      '--count',
      '2',
      '--',
      'sh',
      '-c',
      'echo "$CHASQUI_HEADERS $CHASQUI_LAST_ATTEMPT"',
    );
    assert.is(await ended, 0, err());
    assert.is(out(), '{"day":"monday"} true\n{} false\n');
  }));

for (const [trap, ending] of [
  ['exit 0', 'exit code 0'],
  ['', 'ended by SIGKILL'],
]) {
  test(`a program that exceeds --job-timeout fails its attempt: ${ending}`, () =>
    withClock((pass) =>
      withCommands(async (rig) => {
        await rig.run('queue create q --max-attempts 1');
        await rig.run('queue send q 1');
        const { args, pidFile, go } = waitingProgram(rig);
        const program = [...args.slice(0, -1), `trap '${trap}' TERM; ${args.at(-1)}`];
        const ended = rig.run([
          'queue',
          'work',
          'q',
          '--count',
          '1',
          '--job-timeout',
          '1s',
          ...program,
        ]);
        await waitUntil('the program runs', () => existsSync(pidFile));
        await pass(trap === '' ? 5_000 : 1_000);
        await ended.finally(go);
        const [message] = (await rig.run('queue browse q --state dead')).rows;
        assert.is(message.error, `timed out after 1s, ${ending}`);
      }),
    ));
}

test('with --job-timeout, all other jobs finish while one ignores SIGTERM through five attempts', () =>
  withCommands(async (rig) => {
    await rig.run('queue create q --retry-delay 10ms');
    await rig.run('queue send q --lines -', { stdin: 'hangs\na\nb\nc\n' });
    const program = `trap '' TERM; [ "$(cat)" != hangs ] || tail -f /dev/null`;
    const { ended, err } = work('--count', '8', '--job-timeout', '2s', '--', 'sh', '-c', program);

    assert.is(await ended, 0, err());
    const { acked, dead } = await countsOf(rig);
    assert.equal([acked, dead], [3, 1]);
  }));

test('after --stop-grace a program is ended, and its message is given back without an attempt', () =>
  withCommands(async (rig) => {
    await fill(rig, '1');
    const { args, pidFile } = waitingProgram(rig);
    const { child, ended, err } = work(
      '--stop-grace',
      '10ms',
      ...args.slice(0, -1),
      `trap 'exit 0' TERM; ${args.at(-1)}`,
    );
    await waitUntil('the program runs', () => existsSync(pidFile));
    child.kill('SIGTERM');
    assert.is(await ended, 0, err());
    assert.is((await rig.run('queue browse q')).rows[0].attempts, 0);
  }));

test('a program that cannot be started stops the work at the first message, which is given back', () =>
  withCommands(async (rig) => {
    await fill(rig, '1', '2');
    const { ended, err } = work('--', 'no-such-program');
    assert.is(await ended, 1);
    assert.match(
      err(),
      /chasqui: no-such-program cannot be started: there is no such program\. \(failure\)\n$/,
    );
    assert.equal(
      (await rig.run('queue browse q')).rows.map(({ attempts }) => attempts),
      [0, 0],
    );
  }));

test('a lease is extended for as long as its program runs', () =>
  withClock((pass) =>
    withCommands(async (rig) => {
      await fill(rig, '1');
      const { args, pidFile, go } = waitingProgram(rig);
      const ended = rig.run(['queue', 'work', 'q', '--count', '1', '--lease', '3s', ...args]);
      try {
        await waitUntil('the program runs', () => existsSync(pidFile));
        const leaseUntil = async (): Promise<number> =>
          Date.parse((await rig.run('queue consumers q')).rows[0].leaseUntil);
        for (let seconds = 0; seconds < 7; seconds++) {
          const before = await leaseUntil();
          await pass(1_000);
          await waitUntil('the lease is extended', async () => (await leaseUntil()) > before);
        }
      } finally {
        go();
      }
      assert.is((await ended).exitCode, 0);
      assert.is((await countsOf(rig)).acked, 1);
    }),
  ));

test.run();
