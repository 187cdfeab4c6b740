import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../command-error.ts';
import { type PayloadSource, readPayload, readPayloadLines } from './read-payload.ts';

const none: PayloadSource = { argument: undefined, file: undefined, stdin: Readable.from([]) };
const stdin = (...pieces: (string | Uint8Array)[]) =>
  Readable.from(pieces.map((piece) => Buffer.from(piece as string)));
const text = async (source: PayloadSource) => Buffer.from(await readPayload(source)).toString();

async function lines(source: PayloadSource): Promise<string[]> {
  const read: string[] = [];
  for await (const group of readPayloadLines(source)) {
    read.push(...group.map(({ bytes }) => Buffer.from(bytes).toString()));
  }
  return read;
}

async function withFile(content: string, use: (file: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'chasqui-payload-'));
  try {
    await writeFile(join(directory, 'payload'), content);
    await use(join(directory, 'payload'));
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function codeOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    if (error instanceof CommandError) {
      return error.code;
    }
    throw error;
  }
  return 'none';
}

test('a payload comes from the argument, a file or stdin, byte for byte', async () => {
  assert.is(await text({ ...none, argument: 'hello' }), 'hello');
  assert.is(await text({ ...none, argument: '-', stdin: stdin('he', 'llo\n') }), 'hello\n');
  assert.is(await text({ ...none, file: '-', stdin: stdin('x') }), 'x');
  assert.is(await text({ ...none, argument: '' }), '');
  await withFile('from a file\n', async (file) =>
    assert.is(await text({ ...none, file }), 'from a file\n'),
  );
});

test('the payload must have exactly one source', async () => {
  assert.is(await codeOf(readPayload(none)), 'usage');
  assert.is(await codeOf(readPayload({ ...none, argument: 'a', file: 'b' })), 'usage');
});

test('a file that cannot be read says so', async () => {
  await withFile('', async (file) => {
    assert.is(await codeOf(readPayload({ ...none, file: `${file}.missing` })), 'file_unreadable');
    assert.is(await codeOf(readPayload({ ...none, file: join(file, '..') })), 'file_unreadable');
  });
});

test('more than the limit is refused before it is all read', async () => {
  let produced = 0;
  const endless = Readable.from(
    (function* () {
      for (;;) {
        yield Buffer.alloc(64 * 1024, ++produced);
      }
    })(),
  );
  assert.is(
    await codeOf(readPayload({ ...none, argument: '-', stdin: endless })),
    'payload_too_large',
  );
  assert.ok(produced < 90, `${produced} pieces of 64 KiB were read`);
  assert.is(
    (await readPayload({ ...none, argument: '-', stdin: stdin(Buffer.alloc(2 ** 22)) })).length,
    2 ** 22,
  );
});

test('lines are split wherever the pieces were cut, empty ones left out', async () => {
  const given = '{"n":1}\r\n\n{"n":"ü"}\nlast';
  const expected = ['{"n":1}', '{"n":"ü"}', 'last'];
  const bytes = Buffer.from(given);
  for (let cut = 1; cut < bytes.length; cut += 1) {
    const pieces = stdin(bytes.subarray(0, cut), bytes.subarray(cut));
    assert.equal(await lines({ ...none, argument: '-', stdin: pieces }), expected, `cut at ${cut}`);
  }
  assert.equal(await lines({ ...none, argument: '-', stdin: stdin('') }), []);
});

test('lines that came together are handed on together, at once', async () => {
  const source = { ...none, argument: '-', stdin: stdin('a\nb\nc', 'd\n', 'e') };
  const groups: string[][] = [];
  for await (const group of readPayloadLines(source)) {
    groups.push(group.map(({ bytes }) => Buffer.from(bytes).toString()));
  }
  assert.equal(groups, [['a', 'b'], ['cd'], ['e']]);
});

test('a line knows its number; one that is longer than a payload is the last that is read', async () => {
  const source = {
    ...none,
    argument: '-',
    stdin: stdin('a\n\n \t\nb\n', Buffer.alloc(2 ** 23, 'a'), '\nc\n'),
  };
  const numbers: number[][] = [];
  for await (const group of readPayloadLines(source)) {
    numbers.push(group.map(({ number }) => number));
  }
  assert.equal(numbers, [[1, 4], [5]]);
});

test('a file is read as Windows saves it: with a byte order mark, and in UTF-16', async () => {
  const text = '{"n":1}\r\nGrüße 😀\r\n';
  const withBom = Buffer.from(`\ufeff${text}`, 'utf16le');
  const saved = [Buffer.from(`\ufeff${text}`), withBom, Buffer.from(withBom).swap16()];
  for (const [index, file] of saved.entries()) {
    for (const size of [1, 3, 1000]) {
      const pieces = Array.from({ length: Math.ceil(file.length / size) }, (_, n) =>
        file.subarray(n * size, (n + 1) * size),
      );
      const read = await lines({ ...none, argument: '-', stdin: stdin(...pieces) });
      assert.equal(read, ['{"n":1}', 'Grüße 😀'], `${index}, ${size} bytes at a time`);
    }
  }
});

test('broken UTF-16, and UTF-16 without a byte order mark, are refused as lines', async () => {
  const unmarked = Buffer.from('1\n2\n', 'utf16le');
  const refusals = [
    [Buffer.from([0xff, 0xfe, 0x00, 0xd8, 0x41, 0x00, 0x0a]), 'begins as UTF-16LE'],
    [unmarked, 'line 1 has a NUL byte, as in UTF-16 without a byte order mark'],
    [Buffer.concat([Buffer.from('a\n\n'), unmarked]), 'line 3 has a NUL byte'],
  ] as const;
  for (const [bytes, message] of refusals) {
    const read = lines({ ...none, argument: '-', stdin: stdin(bytes) });
    assert.match(await read.then(String, (error) => error.message), message);
  }
});

test('a line that is not UTF-8 keeps its bytes', async () => {
  const source = { ...none, argument: '-', stdin: stdin(Buffer.of(0xe9, 0x41, 0x0a)) };
  const { value } = await readPayloadLines(source).next();
  assert.equal(value?.[0]?.bytes, Buffer.of(0xe9, 0x41));
});

test('a short first line does not wait for the next', async () => {
  const typed = new PassThrough();
  const read = readPayloadLines({ ...none, argument: '-', stdin: typed });
  typed.write('1\n');
  assert.is((await read.next()).value?.[0]?.number, 1);
  typed.end();
  assert.ok((await read.next()).done);
});

test('a carriage return ends a line only in a file without line feeds', async () => {
  assert.equal(await lines({ ...none, file: '-', stdin: stdin('1\r2', '\r3\r') }), ['1', '2', '3']);
  assert.equal(await lines({ ...none, file: '-', stdin: stdin('1\r2\n3\r4') }), ['1\r2', '3\r4']);
});

test('joined files each lose their byte order mark', async () => {
  assert.equal(await lines({ ...none, file: '-', stdin: stdin('\ufeff1\r\n\ufeff2\r\n') }), [
    '1',
    '2',
  ]);
});

test.run();
