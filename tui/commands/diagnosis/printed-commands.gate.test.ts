// Takes the commands that `why` prints through real shells, for names and values that a shell or a
// parser might misread.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { wordsOf } from '../../../broker/test/incidents/on-call.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const hourMs = 3_600_000;

/** Returns all commands in the text of `why`, as the arguments that sh and bash both pass on. */
async function printedBy({ run }: CommandRig, words: readonly string[]): Promise<string[][]> {
  const { out } = await run(words, { terminal: { stdout: true } });
  return (out.match(/(?<=^ +)chasqui .*?(?= {2}\(first |$)/gm) ?? []).map((command) => {
    assert.equal(wordsOf(command, 'bash'), wordsOf(command));
    return wordsOf(command);
  });
}

async function rowsOf({ run }: CommandRig, words: readonly string[]) {
  const { exitCode, err, rows } = await run(words);
  assert.is(exitCode, 0, `chasqui ${words.join(' ')}: ${err}`);
  return rows;
}

/** Leaves a queue paused and full, with a dead letter and a key that a failed message blocks. */
async function spoil(client: Chasqui, name: string): Promise<void> {
  await client.queues.create({ name, ordered: 'key' });
  const queue = client.queue(name);
  await queue.send(['dead', 'blocks', 'blocks'].map((key) => ({ key, payload: 1 })));
  for (const message of await queue.receiveBatch({ max: 2 })) {
    await (message.key === 'dead'
      ? message.reject('bad')
      : message.nack({ error: 'later', delayMs: hourMs }));
  }
  await client.queues.update(name, { maxLength: 2 });
  await client.queues.pause(name);
}

test('every printed command works for a name that looks like an option', () =>
  withCommands(async (rig) => {
    await using client = await connect({ context: 'ana' });
    for (const name of ['-', '--', '-y', '--help', '--json', '...']) {
      await spoil(client, name);
      const ofQueue = await printedBy(rig, ['queue', 'why', '--context', 'ana', '--', name]);
      const ofBroker = await printedBy(rig, ['why', '--by-cause', '--context', 'ana']);
      const commands = new Map([...ofQueue, ...ofBroker].map((words) => [words.join(' '), words]));
      const verbs = new Set(Array.from(commands.values(), ([, verb]) => verb));
      assert.equal([...verbs].sort(), [
        'browse',
        'info',
        'redrive',
        'resume',
        'retry',
        'update',
        'why',
      ]);
      const isOfOne = (words: string[]) => words[1] === 'retry' && /^\d+-\d+$/.test(words.at(-1)!);
      // The retry of all would leave nothing for the retry of one message.
      for (const words of [...commands.values()].sort(
        (a, b) => Number(isOfOne(b)) - Number(isOfOne(a)),
      )) {
        await rowsOf(rig, words);
      }
      const { paused, counts, retrying, options } = await client.queues.info(name);
      assert.equal([paused, counts.dead, retrying, options.maxLength], [false, 0, 0, 4]);
      await client.queues.remove(name);
    }
  }));

/** Pairs of a value that fails and a similar one that succeeds. */
const lookalikes: readonly (readonly [bad: unknown, good: unknown])[] = [
  ['it\'s "so" \\', 'it'],
  ['$(echo x) `y` !! ~ * #', 'x'],
  ['a\nb\tc\u0000', 'a b c'],
  ['\u202ex\u200b\u2028', 'x'],
  ['--help', 'help'],
  [' Ünï 😀 ', 'ünï 😀'],
  ['', ' '],
  [4711, '4711'],
  [['a'], 'a'],
];

test('every printed search selects exactly the messages that were counted', () =>
  withCommands(async (rig) => {
    await using client = await connect({ context: 'ana' });
    for (const [index, [bad, good]] of lookalikes.entries()) {
      const { name } = await client.queues.create({ name: `q${index}` });
      const queue = client.queue(name);
      await queue.send(
        Array.from({ length: 60 }, (_, n) => ({ payload: { 'the value': n % 3 ? good : bad } })),
      );
      const messages = await queue.receiveBatch({ max: 60 });
      await Promise.all(
        messages.map((message, n) => (n % 3 ? message.ack() : message.reject('no'))),
      );
      await queue.send([good, bad].map((value) => ({ payload: { 'the value': value } })));
      const [browse] = await printedBy(rig, ['queue', 'why', name]);
      const story = `${JSON.stringify(bad)}: ${browse}`;
      assert.ok(browse!.includes('--search'), story);
      assert.is((await rowsOf(rig, [...browse!, '--count', '100'])).length, 20, story);
      assert.is(
        (await rowsOf(rig, browse!.with(browse!.indexOf('dead'), 'ready'))).length,
        1,
        story,
      );
    }
  }));

test.run();
