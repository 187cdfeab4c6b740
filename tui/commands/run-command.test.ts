import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type AnyCommand, type CommandContext, defineCommand } from './command.ts';
import { CommandError, usageError } from './command-error.ts';
import { text } from './print/output-view.ts';
import { loadCommands } from './registry.ts';
import { runCommand } from './run-command.ts';
import { type MemoryShell, memoryShell } from './test/memory-shell.ts';

type Run = (context: CommandContext) => Promise<unknown> | AsyncIterable<unknown>;

const common = {
  json: false,
  table: false,
  decode: false,
  quiet: false,
  url: undefined,
  ca: undefined,
  token: undefined,
  context: undefined,
  timeout: undefined,
};

interface Given {
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly stopsCleanly?: boolean;
  readonly stopsWithReader?: true;
}

function start(run: Run, shell: MemoryShell, given: Given = {}): Promise<number> {
  const { stopsCleanly = false, stopsWithReader, ...more } = given;
  const command: AnyCommand = defineCommand({
    name: 'try it',
    summary: 'Try',
    arguments: {},
    options: {},
    examples: [],
    client: false,
    stopsCleanly: () => stopsCleanly,
    ...(stopsWithReader && { stopsWithReader }),
    view: () => text((row: { readonly id: string }) => `row ${row.id}`),
    run: ({ context }) => run(context) as AsyncIterable<{ readonly id: string }>,
  });
  return runCommand(
    { kind: 'run', command, args: {}, options: {}, common: { ...common, ...more } },
    shell,
  );
}

async function* rowsOf(...rows: unknown[]) {
  yield* rows;
}

const ok = { id: '1-1' };
const stale = { id: '1-2', error: { code: 'stale_lease' } };
const gone = { id: '1-3', error: { code: 'message_not_found', detail: 'Not 1-3.' } };
const person = { stdout: true, stderr: true };

test('rows are printed and the exit code is 0', async () => {
  const shell = memoryShell();
  assert.is(await start(() => rowsOf(ok, { id: '1-2' }), shell), 0);
  assert.is(shell.out(), '{"id":"1-1"}\n{"id":"1-2"}\n');
  assert.is(await start(async () => undefined, memoryShell()), 0);
});

test('some refused is partly done: exit 3, every row in order for a program', async () => {
  const shell = memoryShell();
  assert.is(await start(() => rowsOf(ok, stale), shell), 3);
  assert.is(shell.out(), '{"id":"1-1"}\n{"id":"1-2","error":{"code":"stale_lease"}}\n');
  assert.is(shell.err(), 'chasqui: 1 of 2 were refused. (partly_done)\n');
});

test('a person reads of each refused row why, on stderr', async () => {
  const shell = memoryShell({ terminal: person });
  assert.is(await start(() => rowsOf(gone, ok), shell), 3);
  assert.is(shell.out(), 'row 1-1\n');
  assert.is(
    shell.err(),
    'chasqui: 1-3: There is no such message. Not 1-3. (message_not_found)\nchasqui: 1 of 2 were refused. (partly_done)\n',
  );
});

test('all refused has the exit code of the first, reported once', async () => {
  for (const terminal of [person, {}]) {
    const shell = memoryShell({ terminal });
    assert.is(await start(() => rowsOf(gone), shell), 4);
    assert.is(
      shell.err(),
      'chasqui: 1-3: There is no such message. Not 1-3. (message_not_found)\n',
    );
  }
});

test('an error is one sentence with its code, as JSON with --json', async () => {
  const fail = async () => {
    throw usageError('That \u001b[31mis wrong.');
  };
  const plain = memoryShell();
  assert.is(await start(fail, plain), 2);
  assert.is(plain.err(), 'chasqui: That ␛[31mis wrong. (usage)\n');
  const json = memoryShell();
  assert.is(await start(fail, json, { json: true }), 2);
  assert.equal(JSON.parse(json.err()), {
    error: { code: 'usage', message: 'That \u001b[31mis wrong.', exitCode: 2 },
  });
});

test('a reader that leaves ends a reading command with 0, after its own clean-up', async () => {
  const steps: string[] = [];
  async function* rows() {
    try {
      for (let n = 1; ; n += 1) {
        yield { id: `1-${n}` };
        steps.push(`written ${n}`);
      }
    } finally {
      steps.push('cleaned up');
    }
  }
  const shell = memoryShell({ readerLeavesAfter: 2 });
  assert.is(await start(rows, shell, { stopsWithReader: true }), 0);
  assert.equal(steps, ['written 1', 'written 2', 'cleaned up']);
  assert.is(shell.err(), '');
});

test('a command that runs until it is stopped, such as a worker, also stops when its reader exits', async () => {
  async function* rows() {
    for (let n = 0; n < 100; n++) {
      yield { id: `1-${n}` };
    }
    assert.unreachable('the command went on');
  }
  assert.is(await start(rows, memoryShell({ readerLeavesAfter: 1 }), { stopsCleanly: true }), 0);
});

test('any other command goes on without its reader, and still exits with 3 after a refusal', async () => {
  const shell = memoryShell({ readerLeavesAfter: 1 });
  const refused = { id: '1-3', error: { code: 'message_not_found', detail: 'It is gone.' } };
  assert.is(await start(() => rowsOf({ id: '1-1' }, { id: '1-2' }, refused), shell), 3);
  assert.match(shell.err(), '1 of 3 were refused.');
});

test('the commands that stop with their reader are those that list or follow', async () => {
  const listsOrFollows =
    /^(?:stats|cluster (?:events|status)|\w+ (?:ls|browse|read|latest|tree|tail|receive))$/;
  for (const { name, options, stopsWithReader } of await loadCommands()) {
    if (stopsWithReader) {
      assert.match(name, listsOrFollows, `${name} must finish its changes`);
    } else {
      assert.not('follow' in options || / tail$/.test(name), `${name} would never end in a pipe`);
    }
  }
});

test('the first interrupt and the second are passed to the command, the third does not wait for it', async () => {
  const shell = memoryShell();
  const received: string[] = [];
  const done = start(
    ({ signal, forced }) =>
      new Promise(() => {
        signal.addEventListener('abort', () => received.push('first'));
        forced.addEventListener('abort', () => received.push('second'));
      }),
    shell,
  );
  shell.interrupt();
  assert.equal(received, ['first']);
  shell.interrupt();
  assert.equal(received, ['first', 'second']);
  shell.interrupt();
  assert.is(await done, 130);
  assert.is(shell.err(), 'chasqui: Interrupted. (interrupted)\n');
});

test('SIGTERM is a clean stop of a command that goes on until somebody stops it, and Ctrl-C interrupts it', async () => {
  const untilStopped: Run = ({ signal }) =>
    new Promise((_, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
    });
  for (const [signal, stopsCleanly, exitCode] of [
    ['SIGTERM', true, 0],
    ['SIGTERM', false, 130],
    ['SIGINT', true, 130],
  ] as const) {
    const shell = memoryShell();
    const done = start(untilStopped, shell, { stopsCleanly });
    shell.interrupt(signal);
    assert.is(await done, exitCode, `${signal} ${stopsCleanly}`);
    assert.is(shell.err() === '', exitCode === 0);
  }
});

test('any error after an interrupt is reported as the interrupt', async () => {
  const shell = memoryShell();
  const done = start(
    ({ signal }) =>
      new Promise((_, reject) => {
        signal.addEventListener('abort', () =>
          reject(new CommandError('failure', 'socket closed')),
        );
      }),
    shell,
  );
  shell.interrupt();
  assert.is(await done, 130);
});

test('notes are for a person on stderr, harmless, and silent with --quiet', async () => {
  const note: Run = async (context) => {
    context.note('look \u001b[2J here');
    return undefined;
  };
  const shell = memoryShell();
  await start(note, shell);
  assert.is(shell.err(), 'look ␛[2J here\n');
  const quiet = memoryShell();
  await start(note, quiet, { quiet: true });
  assert.is(quiet.err(), '');
});

test.run();
