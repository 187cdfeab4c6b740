import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { jsonText, onOneLine } from '../../broker/test/rig/samples/json-text-arbitrary.ts';
import { connect } from '../client/client.ts';
import { withCommands } from './test/with-commands.ts';

const latin1 = (text: string) => Buffer.from(text).toString('latin1');

test('typed and file payloads arrive unchanged: hashes, versions, long numbers, signed JSON', () =>
  withCommands(async ({ run, directory }) => {
    await run('queue create q');
    const file = join(directory, 'payload');
    const texts = [
      '6063e25',
      '12e4567',
      '1.10',
      '{"id":1,"id":2}',
      '{\r\n  "id": 1688888483063664642\r\n}\r\n',
    ];
    for (const text of [...texts, ...(await fc.sample(jsonText, { numRuns: 3 }))]) {
      await writeFile(file, text);
      for (const send of [
        ['queue', 'send', 'q', '--', text],
        ['queue', 'send', 'q', '-f', file],
      ]) {
        assert.is((await run(send)).exitCode, 0, text);
        assert.is((await run('queue receive q --raw --ack')).out, latin1(text));
      }
    }
  }));

test('a JSON file is read as Windows saves it', () =>
  withCommands(async ({ run, directory }) => {
    await run('queue create q');
    const file = join(directory, 'payload');
    for (const content of [Buffer.from('\ufeff{"n":1}'), Buffer.from('\ufeff{"n":1}', 'utf16le')]) {
      await writeFile(file, content);
      for (const type of [[], ['--content-type', 'application/json']]) {
        assert.is((await run(['queue', 'send', 'q', '-f', file, ...type])).err, '');
        assert.is((await run('queue receive q --raw --ack')).out, '{"n":1}');
      }
      await run(['queue', 'send', 'q', '--raw', '-f', file]);
      assert.is((await run('queue receive q --raw --ack')).out, content.toString('latin1'));
    }
  }));

test('broken JSON is refused, and its advice sends it as text', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    for (const [input, stdin, hint] of [
      ['{n:1}', '', 'text/plain. (usage)'],
      ['{"total":NaN}', '', 'text/plain. (usage)'],
      ['-', '{"n":1}\n{"n":2}\n', '--lines sends each line'],
      ['--lines -', '{\n  "n": 1\n}\n', 'on each line. Nothing was sent.'],
    ] as const) {
      const { exitCode, err } = await run(`queue send q ${input}`, { stdin });
      assert.is(exitCode, 2);
      assert.match(err, hint);
    }
    assert.is((await run('queue info q')).rows[0].counts.ready, 0);

    await run('queue send q {n:1} --content-type text/plain');
    assert.is((await run('queue receive q --raw')).out, '{n:1}');
  }));

test('an empty idempotency key is refused, so that no later run counts as a duplicate', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    for (const input of ['--lines', '--saved']) {
      const { err } = await run(`queue send q ${input} - --idempotency-key=`, { stdin: '1\n' });
      assert.match(err, '--idempotency-key is empty.');
    }
  }));

test('JSON lines have any JSON text on one line, and change nothing else in it', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await run('topic create t');
    const texts = (await fc.sample(jsonText, { numRuns: 60 })).map((text) =>
      text.replace(/[\u2028\u2029]/g, ''),
    );
    const messages = texts.map((text) => ({
      payload: Buffer.from(text),
      contentType: 'application/json',
    }));
    await using client = await connect();
    await client.queue('q').send(messages);
    await client.topic('t').publish('', messages);
    for (const command of ['queue browse q', 'topic read t', 'queue receive q --count 60']) {
      const { out } = await run(`${command} --json`);
      const lines = out.split('\n');
      assert.is(lines.length, texts.length + 1, command);
      for (const [index, text] of texts.entries()) {
        assert.ok(lines[index]!.includes(`"payload":${onOneLine(text)}`), `${command}: ${text}`);
      }
    }
  }));

test('a program that works on messages gets the payload as it was sent', () =>
  withCommands(async ({ run, directory }) => {
    await run('queue create q');
    const text = '{ "id": 1688888483063664642,\n  "price": 1.10 }\n';
    await run(['queue', 'send', 'q', '--', text]);
    const file = join(directory, 'got');
    assert.is(
      (await run(['queue', 'work', 'q', '--count', '1', '--', 'sh', '-c', `cat > '${file}'`]))
        .exitCode,
      0,
    );
    assert.is(await readFile(file, 'utf8'), text);
  }));

test('JSON in UTF-16 without a byte order mark is refused, unless --raw asks for its bytes', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    const json = Buffer.from('{"n":1}', 'utf16le');
    for (const stdin of [json, Buffer.from(json).swap16()]) {
      assert.match((await run('queue send q -', { stdin })).err, 'without a byte order mark');
      await run('queue send q - --raw', { stdin });
      assert.is((await run('queue receive q --raw --ack')).out, stdin.toString('latin1'));
    }
  }));

test('a whole file that is not JSON keeps its encoding and its byte order mark', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    for (const stdin of [Buffer.from('\ufeffa;b\r\n'), Buffer.from('\ufeffa;b\r\n', 'utf16le')]) {
      await run('queue send q -', { stdin });
      assert.is((await run('queue receive q --raw --ack')).out, stdin.toString('latin1'));
    }
  }));

test.run();
