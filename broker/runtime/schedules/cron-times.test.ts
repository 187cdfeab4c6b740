import { CronExpressionParser } from 'cron-parser';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokerError } from '../../core/broker-error.ts';
import { ambiguityOf, firstCronTime, nextCronTime } from './cron-times.ts';

/** Lists the next times as the scheduler finds them: each from the one before. */
function ours(cron: string, zone: string, from: string, count: number): string[] {
  let time = Date.parse(from);
  return Array.from({ length: count }, () => {
    time = nextCronTime(cron, zone, time);
    return new Date(time).toISOString();
  });
}

function compare(cron: string, zone: string, from: string, count: number): void {
  const theirs = CronExpressionParser.parse(cron, { tz: zone, currentDate: from }).take(count);
  assert.equal(
    ours(cron, zone, from, count),
    theirs.map((date) => date.toISOString()),
    `${cron} in ${zone} from ${from}`,
  );
}

/** Days shortly before the clocks change. Santiago changes at midnight, and Kathmandu never. */
const changes = {
  'America/New_York': ['2027-03-13', '2027-11-06'],
  'Europe/Berlin': ['2027-03-27', '2027-10-30'],
  'America/Santiago': ['2027-04-03', '2027-09-04'],
  'Asia/Kathmandu': ['2027-03-13'],
};

test('times around daylight saving agree with a second cron library', () => {
  for (const [zone, days] of Object.entries(changes)) {
    for (const day of days) {
      for (const cron of ['0 4 * * *', '15 12 * * *', '0 9 * * MON-FRI']) {
        compare(cron, zone, `${day}T00:00:00Z`, 4);
      }
      compare('*/30 * * * *', zone, `${day}T00:00:00Z`, 100);
    }
  }
});

test('no time is lost when the clock changes by half an hour', () => {
  // The second library loses times at these changes.
  const times = ours('0 4 * * *', 'Australia/Lord_Howe', '2027-04-02T00:00:00Z', 2);
  assert.equal(times, ['2027-04-02T17:00:00.000Z', '2027-04-03T17:30:00.000Z']);
  assert.equal(ours('*/30 * * * *', 'Australia/Lord_Howe', '2027-10-02T15:00:00Z', 1), [
    '2027-10-02T15:30:00.000Z',
  ]);
});

test('month ends, leap days and weekdays agree with a second cron library', () => {
  const expressions = [
    '0 0 L * *',
    '0 12 31 * *',
    '59 23 30 * *',
    '0 6 28-31 2 *',
    '0 8 * * 1#1',
    '0 8 1 * 1',
    '@monthly',
  ];
  for (const zone of ['UTC', 'America/Lima', 'Pacific/Auckland']) {
    for (const cron of expressions) {
      compare(cron, zone, '2027-12-15T00:00:00Z', 16);
    }
    compare('0 0 29 2 *', zone, '2027-01-01T00:00:00Z', 3);
  }
  assert.equal(
    ours('0 0 29 2 *', 'UTC', '2096-03-01T00:00:00Z', 1),
    ['2104-02-29T00:00:00.000Z'],
    '2100 is no leap year',
  );
});

test('a fixed time runs once on the days when the clock skips it or repeats it', () => {
  const berlin = (cron: string, from: string, count: number) =>
    ours(cron, 'Europe/Berlin', from, count).map((time) => time.slice(5, 16));
  assert.equal(berlin('30 2 * * *', '2027-03-27T00:00:00Z', 3), [
    '03-27T01:30',
    '03-28T01:00',
    '03-29T00:30',
  ]);
  assert.equal(berlin('30 2,14 * * *', '2027-10-31T00:00:00Z', 3), [
    '10-31T00:30',
    '10-31T13:30',
    '11-01T01:30',
  ]);
  assert.equal(
    berlin('30 2 * * *', '2027-10-31T01:10:00Z', 1),
    ['11-01T01:30'],
    'asked within the repeated hour',
  );
  assert.equal(berlin('30 * * * *', '2027-10-31T00:00:00Z', 3), [
    '10-31T00:30',
    '10-31T01:30',
    '10-31T02:30',
  ]);
  compare('30 2 * * *', 'Europe/Berlin', '2027-10-30T00:00:00Z', 3);
});

test('the next time is later than a given time that has milliseconds', () => {
  for (const after of [5_000, 5_001, 5_999]) {
    assert.is(nextCronTime('* * * * * *', 'UTC', after), 6_000);
  }
});

test('an expression or a zone that gives no time is refused with its own code', () => {
  const refusalOf = (cron: string, zone = 'UTC') => {
    try {
      return String(firstCronTime(cron, zone, Date.parse('2027-01-01')));
    } catch (error) {
      return `${(error as BrokerError).code} ${(error as BrokerError).detail ?? ''}`.trim();
    }
  };
  for (const cron of [
    '',
    ' ',
    'daily',
    '* * * *',
    '0 0 0 * * * 2030',
    '2030-01-01T00:00:00',
    '@reboot',
    '*/0 * * * *',
  ]) {
    assert.match(refusalOf(cron), /^invalid_cron/, cron);
  }
  assert.is(refusalOf('0 25 * * *'), 'invalid_cron The hour cannot be 25.');
  assert.match(refusalOf('0 3 * *'), 'invalid_cron Write minute, hour,');
  assert.is(refusalOf('0 0 30 2 *'), 'invalid_cron No date matches it.');
  for (const zone of ['Lima', 'America/', '\u001b[2J']) {
    assert.is(refusalOf('0 3 * * *', zone), 'invalid_timezone');
  }
});

const doubtOf = (cron: string, timezone = 'UTC') =>
  ambiguityOf({ cron, timezone, everyMs: 0 })?.message;

test("another scheduler's expression is refused with spellings that are valid here", () => {
  for (const [cron, ...expected] of [
    ['0 12 * * ? *', '0 12 * * *'],
    ['*/5 * * * ? *', '*/5 * * * *'],
    ['0 8 1 * ? 2030', '0 8 1 * *'],
    ['0/15 8 ? * 2-6 *', '*/15 8 * * MON-FRI'],
    ['0 15 10 ? * 6L', '0 15 10 * * FRIL'],
    ['0 0 12 ? * 2#1', '0 0 12 * * MON#1'],
    ['0 0 12 ? * 1,7 *', '0 0 12 * * SUN,SAT'],
    ['? 12 * * *', '* 12 * * *'],
    ['0/5 * * * *', '*/5 * * * *'],
    ['5/15 1,2/4 * * *', '5-59/15 1,2-23/4 * * *'],
    ['0 0 1-7 * */7', '0 0 1-7 * +*/7', '0 0 1-7 * 0-6/7'],
    ['0 0 */2 * MON', '0 0 */2 * +MON', '0 0 1-31/2 * MON'],
  ]) {
    const spellings = [...(doubtOf(cron!) ?? '').matchAll(/"(.+?)"/g)].map(([, one]) => one!);
    assert.equal(spellings, expected, cron);
    for (const one of spellings) {
      assert.ok(firstCronTime(one, 'UTC', 0) > 0 && !doubtOf(one), one);
    }
  }
  assert.throws(() => firstCronTime('0/5 * * * *', 'UTC', 0), /"\*\/5 \* \* \* \*"/);
});

test('expressions with one meaning stay valid, also with tabs', () => {
  const clear = [
    '0\t3 * * *',
    '@daily',
    '0 0 12 * * ?',
    '0 0 12 ? * MON#2',
    '0 12 ? * 2',
    '0 0 12 * * 1-5',
    '0 8 1 * 1',
  ];
  for (const cron of [...clear, '0 0 */2 * *', '0 0 * * */2', '10-50/20 * * * *']) {
    assert.ok(firstCronTime(cron, 'UTC', 0) > 0 && !doubtOf(cron), cron);
  }
});

test('a zone of three letters must be a name of IANA', () => {
  assert.match(doubtOf('@daily', 'BST') ?? '', /Asia\/Dhaka.*Europe\/London/);
  for (const zone of ['ist', 'AST', 'PST', 'CST']) {
    assert.ok(doubtOf('@daily', zone), zone);
  }
  for (const zone of ['CET', 'utc', 'EST', 'GB', 'EST5EDT', 'Asia/Dhaka']) {
    assert.not.ok(doubtOf('@daily', zone), zone);
  }
});

test.run();
