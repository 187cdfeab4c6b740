import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { encodeSavedLine, parseSavedLine } from '../../operations/messages/message-file-format.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const json = 'application/json';
const line = (fields: object): string => `${JSON.stringify({ contentType: json, ...fields })}\n`;
const numbered = (count: number): string =>
  Array.from({ length: count }, (_, payload) => line({ payload })).join('');

function sendFile({ directory, run }: CommandRig, command: string, content: string | Buffer) {
  const file = join(directory, 'saved.ndjson');
  writeFileSync(file, content);
  return run([...command.split(' '), '--saved', file]);
}

const withOrders = (body: (rig: CommandRig) => Promise<void>) =>
  withCommands(async (rig) => {
    await rig.run('queue create orders --max-length 600');
    await body(rig);
  });

const browse = async ({ run }: CommandRig, queue = 'orders') =>
  (await run(`queue browse ${queue} --count 1000 --json`)).rows;

test('a saved payload keeps its exact bytes, in one line that is safe to print', () => {
  const cases = [
    [json, '{"n": 12345678901234567890, "n":1.0}', 'payload'],
    [json, 'null', 'payload'],
    [json, ' 1 ', 'payloadText'],
    [json, '{\r\n\t"a": 1}', 'payloadText'],
    [json, '"\u202e"', 'payloadText'],
    ['text/plain', '\ufeffaño', 'payloadText'],
    ['text/plain', '', 'payloadText'],
    ['text/plain', '\x1b[2J', 'payloadBase64'],
    ['image/png', Buffer.alloc(limits.payloadBytesMax, 0xff), 'payloadBase64'],
  ] as const;
  for (const [contentType, content, field] of cases) {
    const bytes = Buffer.from(content);
    const saved = encodeSavedLine({ contentType, bytes });
    const { outgoing } = parseSavedLine(Buffer.from(saved));

    assert.ok(field in JSON.parse(saved), saved.slice(0, 80));
    assert.not.match(saved.slice(0, -1), /[\p{Cc}\u202e]/u);
    assert.ok(outgoing.payloadBase64 === bytes.toString('base64'), saved.slice(0, 80));
  }
});

test('a file in any usual encoding is sent with its fields, but without dedup ids', () =>
  withOrders(async (rig) => {
    const kept = { key: 'año', headers: { 'chasqui-name': 'mail' }, priority: 3, payload: 1 };
    const text = line({ ...kept, dedupId: 'once', retain: true, address: 'news/eu' });
    const windows = `\ufeff\r\n${text.trim()}\r\n\r\n`;
    for (const content of [text.trim(), windows, Buffer.from(windows, 'utf16le')]) {
      await sendFile(rig, 'queue send orders', content);
    }
    await rig.run('queue send orders --saved -', { stdin: text });

    const rows = await browse(rig);
    assert.is(rows.length, 4);
    for (const { key, headers, priority, payload, dedupId } of rows) {
      assert.equal({ key, headers, priority, payload }, kept);
      assert.is(dedupId, undefined);
    }
  }));

test('a message keeps its path in the named topic, unless the command names a path', () =>
  withCommands(async (rig) => {
    await rig.run('topic create copy');
    const text = line({ address: 'news/eu/created', payload: 1 }) + line({ payload: 2 });
    await sendFile(rig, 'topic publish copy', text);
    await sendFile(rig, 'topic publish copy/all', text);

    const { rows } = await rig.run('topic read copy --json');
    assert.equal(
      rows.map(({ address }) => address),
      ['copy/eu/created', 'copy', 'copy/all', 'copy/all'],
    );
  }));

test('a dead letter loses its added headers only in its own queue, and options add to it', () =>
  withOrders(async (rig) => {
    await rig.run('queue create failed');
    const headers = { own: 'a', 'chasqui-dead-queue': 'orders' };
    await sendFile(rig, 'queue send orders --header new=b', line({ headers, payload: 1 }));
    await sendFile(rig, 'queue send failed', line({ headers, payload: 1 }));

    assert.equal((await browse(rig))[0].headers, { own: 'a', new: 'b' });
    assert.equal((await browse(rig, 'failed'))[0].headers, headers);
  }));

test('a wrong line or option is named, and nothing of the file is sent', () =>
  withOrders(async (rig) => {
    const cases = [
      ['{"payload":', 'not a valid JSON object'],
      ['{"order":1}', 'use --lines'],
      ['{"payload":1}', 'contentType must be'],
      [line({ payload: 1, payloadText: '1' }), 'both payload and payloadText'],
      [line({ payload: 1, prority: 1 }), 'no field "prority"'],
      [line({ payload: 1, priority: 10 }), 'priority is not an integer from 0 to 9'],
      [line({ payloadBase64: '!' }), 'padded base64'],
      [line({ payloadText: '{' }), 'not valid JSON'],
    ] as const;
    for (const [wrong, reason] of cases) {
      const { err, exitCode } = await sendFile(
        rig,
        'queue send orders',
        `${numbered(501)}\n${wrong}`,
      );
      assert.match(err, new RegExp(`Line 503: .*${reason}.* Nothing was sent`));
      assert.is(exitCode, 2);
    }

    assert.match((await sendFile(rig, 'queue send orders --raw', '')).err, 'Leave out --raw.');
    assert.equal(await browse(rig), []);
  }));

test('a line that only the broker finds wrong is named, with the messages sent before it', () =>
  withOrders(async (rig) => {
    const text = numbered(501) + line({ payloadText: '', contentType: 'text' });
    const { err, exitCode } = await sendFile(rig, 'queue send orders', text);

    assert.match(err, /Line 502: contentType .* Sent 500 messages, the last from line 500/);
    assert.is(exitCode, 3);
  }));

test('messages are sent in order until the queue is full', () =>
  withOrders(async (rig) => {
    const { err, exitCode } = await sendFile(rig, 'queue send orders --quiet', numbered(1_200));

    assert.match(err, 'Sent 600 messages, the last from line 600.');
    assert.is(exitCode, 3);
    assert.equal(
      (await browse(rig)).map(({ payload }) => payload),
      [...Array(600).keys()],
    );
  }));

test.run();
