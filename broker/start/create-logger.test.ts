import { type Logger, pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { createLog, lineBytesMax } from './create-logger.ts';

/** Returns the one line that `write` logs, after checking its size. */
function lineOf(write: (log: Logger) => void) {
  const lines: string[] = [];
  write(createLog('n1', 'info', { write: (line) => void lines.push(line) }));
  const text = lines.join('');
  assert.ok(
    Buffer.byteLength(text) <= lineBytesMax,
    `the line has ${Buffer.byteLength(text)} bytes`,
  );
  return JSON.parse(text);
}

const huge = 'x'.repeat(15_000_000);

test('an ordinary line is the same as without a limit', () => {
  const err = Object.assign(new TypeError('outer', { cause: new Error('inner') }), { code: 'E1' });
  const circle: Record<string, unknown> = { a: 1 };
  circle.self = circle;
  const calls: ((log: Logger) => void)[] = [
    (log) => log.info('%s of %d', 'one', 2),
    (log) => log.warn({ list: [1, 'ü', null], at: new Date(0), none: undefined, circle }, 'fields'),
    (log) => log.child({ plugin: 'p' }).error({ err }, 'failed'),
    (log) => log.error(err),
  ];
  for (const call of calls) {
    const plain: string[] = [];
    call(pino({ base: { node: 'n1' } }, { write: (line) => void plain.push(line) }));
    assert.equal({ ...lineOf(call), time: 0 }, { ...JSON.parse(plain[0]!), time: 0 });
  }
});

test('direction marks and C1 controls are escaped, in values, names and the fields of a child logger', () => {
  const text = 'a\u202e\u009b';
  let line = '';
  const write = (written: string) => {
    line = written;
  };
  createLog('n1', 'info', { write })
    .child({ client: text })
    .info({ [text]: text }, text);
  assert.match(line, /^[ -~]+\n$/);
  assert.is(JSON.parse(line)[text], text);
  assert.is(
    lineOf((log) => log.info({ list: Array(9).fill(text.repeat(2_000)) }, 'kept')).msg,
    'kept',
  );
});

test('a line with a huge or deep value is cut, stays JSON, and keeps its message', () => {
  let deep: unknown = 1;
  for (let depth = 0; depth < 100_000; depth++) {
    deep = { deep };
  }
  const values = {
    text: huge,
    escaped: Array(100).fill('\u0001😀'.repeat(10_000)),
    name: { [huge]: 1 },
    fields: { ...Array(50_000).fill(-Math.PI * 1e-300) },
    holes: Array(1_000_000),
    bytes: Buffer.from(huge),
    error: new Error(huge, { cause: new Error(huge) }),
    deep,
  };
  for (const [kind, value] of Object.entries(values)) {
    const { cut, msg, by, node } = lineOf((log) => log.info({ by: 'ana', value }, 'audit'));
    assert.equal([cut, msg, by, node], [true, 'audit', 'ana', 'n1'], kind);
  }
});

test('the fields after a long text are kept', () => {
  const { text, status } = lineOf((log) => log.info({ text: huge, status: 400 }));
  assert.equal([text.slice(-2), status], ['x…', 400]);
});

test('a huge message, format value, error or field of a child logger is cut too', () => {
  const calls: ((log: Logger) => void)[] = [
    (log) => log.warn(huge),
    (log) => log.warn('%j', { huge }),
    (log) => log.warn(new Error(huge)),
    (log) => log.child({ huge }).warn('short'),
  ];
  for (const call of calls) {
    const { cut, level, node } = lineOf(call);
    assert.equal([cut, level, node], [true, 40, 'n1']);
  }
});

test('the part of a value that does not fit is not read', () => {
  let reads = 0;
  const item = { toJSON: () => ++reads };
  lineOf((log) => log.info({ items: Array(1_000_000).fill(item) }));
  assert.ok(reads < 1_000, `${reads} items were read`);
});

test.run();
