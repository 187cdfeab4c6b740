import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type IEntry, Outcome } from '../../../proto/log/protobuf-types.ts';
import { chartSpans } from '../../../proto/shared/diagnosis/chart-spans.ts';
import { Random } from '../../test/simulation/random.ts';
import { ChartedPartitionState, decodeCharts, encodeCharts } from './partition-charts.ts';
import { shortenLargest } from './persist-charts.ts';
import { chartPart } from './read-charts.ts';
import { addFailure } from './time-series.ts';

const start = 1_800_000_000;

/** A log with the queue 1, which any number of partition states can apply. */
class Log {
  readonly entries: IEntry[] = [
    { timestamp: start * 1000, groupDefined: { id: 1, name: 'q', options: {} } },
  ];
  readonly waiting: number[] = [];

  send(second: number): void {
    this.waiting.push(this.entries.length);
    this.entries.push({ timestamp: second * 1000, message: { stream: 1 } });
  }

  ack(second: number): void {
    const offset = this.waiting.shift()!;
    const settled = { group: 1, outcome: Outcome.ACKED, count: 1, intervals: [0, offset + 1] };
    this.entries.push({ timestamp: second * 1000, settled });
  }

  applyTo(
    state: ChartedPartitionState,
    from = 0,
    until = this.entries.length,
  ): ChartedPartitionState {
    for (let offset = from; offset < until; offset++) {
      state.apply(offset, this.entries[offset]!);
    }
    return state;
  }
}

const read = (state: ChartedPartitionState, seconds: number) =>
  chartPart(
    state,
    { id: 1, from: start + 1, until: start + 1 + seconds, stepSeconds: 1 },
    Number.POSITIVE_INFINITY,
  )!;

test('after two days of random traffic, every step of every period has the exact counts, in a few kilobytes', () => {
  const log = new Log();
  const random = new Random(1);
  const events: { second: number; isSend: boolean }[] = [];
  const until = start + 2 * 86_400 + 77;
  for (
    let second = start;
    second < until;
    second += random.pick(until - second < 600 ? [0, 0, 1] : [0, 1, 60])
  ) {
    const isSend = log.waiting.length === 0 || random.chance(0.5);
    log[isSend ? 'send' : 'ack'](second);
    events.push({ second, isSend });
  }
  const state = log.applyTo(new ChartedPartitionState());
  for (const { steps, stepSeconds } of Object.values(chartSpans)) {
    const from = (Math.ceil(until / stepSeconds) - steps) * stepSeconds;
    const before = (second: number, isSend: boolean) =>
      events.filter((one) => one.second < second && one.isSend === isSend).length;
    const starts = Array.from({ length: steps }, (_, step) => from + step * stepSeconds);
    const expected = {
      backlog: starts.map((at) => before(at + stepSeconds, true) - before(at + stepSeconds, false)),
      in: starts.map((at) => before(at + stepSeconds, true) - before(at, true)),
      done: starts.map((at) => before(at + stepSeconds, false) - before(at, false)),
    };
    for (const id of [1, undefined]) {
      const {
        backlog,
        done,
        in: sent,
      } = chartPart(state, { id, from, until, stepSeconds }, until * 1000)!;
      assert.equal({ backlog, in: sent, done }, expected);
    }
  }
  assert.ok(state.charts.byId.get(1)!.packed.length < 3_000);
});

test('a queue that has not changed for a day stores nothing, and its backlog is still drawn', () => {
  const log = new Log();
  log.send(start);
  const state = log.applyTo(new ChartedPartitionState());
  const until = start + 90_000;
  state.trimCharts(until * 1000);
  assert.is(state.charts.byId.size, 0);
  assert.equal(
    chartPart(state, { id: 1, from: until - 2, until, stepSeconds: 1 }, until * 1000)!.backlog,
    [1, 1],
  );
});

test('a busy queue forgets an error a day after it last occurred', () => {
  const log = new Log();
  log.send(start + 90_000);
  const state = log.applyTo(new ChartedPartitionState());
  const series = state.charts.byId.get(1)!;
  addFailure(series, 'no account for ana@example.com', start * 1000);
  addFailure(series, 'timeout', (start + 80_000) * 1000);
  state.trimCharts((start + 90_000) * 1000);
  assert.equal(
    series.causes.map(({ error }) => error),
    ['timeout'],
  );
});

test('a history that is too large loses its oldest time as a gap, and its sums still hide other queues exactly', () => {
  const log = new Log();
  const until = start + 86_400;
  for (let second = start; second < until - 77; second += until - second < 300 ? 1 : 29) {
    log.send(second);
  }
  const state = log.applyTo(new ChartedPartitionState());
  const parts = (selection: object) =>
    Object.values(chartSpans).map(({ steps, stepSeconds }) => {
      const period = { from: until - steps * stepSeconds, until, stepSeconds };
      return chartPart(state, { ...selection, ...period }, until * 1000)!;
    });
  const whole = parts({ id: 1 });
  assert.not.ok(shortenLargest([state.charts], 10_000));
  for (let round = 1; shortenLargest([state.charts], 0); round++) {
    assert.is(parts({ id: 1 })[2]!.in[0], null);
    // After four rounds, the chart data begins inside a step of the day.
    for (const name of round <= 4 ? (['backlog', 'in'] as const) : (['backlog'] as const)) {
      for (const [span, part] of parts({ id: 1 }).entries()) {
        assert.ok(
          part[name].every((count, step) => count === null || count === whole[span]![name][step]),
        );
      }
    }
    if (round <= 4) {
      assert.equal(parts({ id: 1 })[1], whole[1]);
    }
    assert.not.ok(parts({ hidden: [1] }).some((part) => part.in.some(Boolean)));
  }
  assert.is(state.charts.byId.size, 0);
});

test("a replica that takes over the leader's history counts each entry once, whether it is ahead or behind", async () => {
  const log = new Log();
  for (let second = 1; second <= 6; second++) {
    log.send(start + second);
  }
  for (const appliedMeanwhile of [4, 5, 7]) {
    const replica = log.applyTo(new ChartedPartitionState(), 0, 3);
    // The chart data is lost, as after a crash.
    replica.charts = new ChartedPartitionState().charts;
    log.applyTo(replica, 3, 4);
    assert.equal(read(replica, 3).in, [null, null, 1]);
    await replica.adopt(4, async () => {
      log.applyTo(replica, 4, appliedMeanwhile);
      return encodeCharts(
        log.applyTo(new ChartedPartitionState(), 0, 5 + Number(appliedMeanwhile === 4)).charts,
      );
    });
    log.applyTo(replica, appliedMeanwhile);
    assert.equal(read(replica, 6).in, [1, 1, 1, 1, 1, 1]);
    assert.equal(read(replica, 6).backlog, [1, 2, 3, 4, 5, 6]);
  }
});

test('a clock that is set back far begins a new history, and a little counts into the newest second', () => {
  const log = new Log();
  for (const second of [2, 1]) {
    log.send(start + second);
  }
  assert.equal(read(log.applyTo(new ChartedPartitionState()), 2).in, [0, 2]);
  log.send(start - 3_600);
  assert.is(log.applyTo(new ChartedPartitionState()).charts.since, (start - 3_600) * 1000);
});

test('a copy with any damaged byte is ignored', () => {
  const log = new Log();
  log.send(start);
  const bytes = encodeCharts(log.applyTo(new ChartedPartitionState()).charts);
  assert.ok(decodeCharts(bytes));
  for (const index of bytes.keys()) {
    assert.not.ok(decodeCharts(bytes.with(index, bytes[index]! ^ 4)));
    assert.not.ok(decodeCharts(bytes.subarray(0, index)));
  }
});

test.run();
