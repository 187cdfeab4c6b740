import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HistoryTrimPoints } from './history-trim-points.ts';

const minute = 60_000;
const hour = 60 * minute;
const start = 1_000 * hour;

function createHistory(bytes = 2 ** 26): HistoryTrimPoints {
  const history = new HistoryTrimPoints();
  history.limits = { bytes, ms: hour };
  return history;
}

function restarted(history: HistoryTrimPoints, trimmed: number, offset: number): HistoryTrimPoints {
  const next = createHistory();
  next.restore(history.pointsAt(offset), trimmed, offset);
  return next;
}

/** Adds entries for ten hours, and checks in each minute which of them are kept. */
function checkAges(everyMinutes: number, restartMinutes: number): void {
  let history = createHistory();
  const dates: number[] = [];
  let trimmed = 0;
  for (let minutes = 1; minutes < 700; minutes++) {
    const now = start + minutes * minute;
    if (minutes % everyMinutes === 0 && minutes <= 600) {
      history.add(dates.push(now) - 1, 2_000, now);
    }
    if (minutes % restartMinutes === 0) {
      history = restarted(history, trimmed, dates.length);
    }
    const point = history.dueTrim(now);
    if (point !== undefined) {
      assert.not(history.isEarly(point, now));
      trimmed = point.offset;
      history.trim(trimmed);
    }
    assert.ok(now - (dates[trimmed - 1] ?? 0) > hour, `early at minute ${minutes}`);
    assert.ok(now - (dates[trimmed] ?? now) <= hour + 5 * minute, `late at minute ${minutes}`);
  }
  assert.is(trimmed, dates.length);
}

test('each entry stays for its hour and goes within five more minutes, at any rate and across restarts', () => {
  for (const everyMinutes of [1, 7, 50, 200]) {
    for (const restartMinutes of [13, Number.POSITIVE_INFINITY]) {
      checkAges(everyMinutes, restartMinutes);
    }
  }
});

test('a history that exceeds its size by an eighth is trimmed early, and reports how far back it goes', () => {
  const history = createHistory(8_000);
  for (let offset = 0; offset < 9; offset++) {
    history.add(offset, 1_000, start + offset * 1_000);
  }
  const now = start + 9_000;
  assert.is(history.dueTrim(now), undefined);
  history.add(9, 1_000, now);
  const point = history.dueTrim(now)!;
  assert.equal([point.offset, history.isEarly(point, now)], [2, true]);
  history.trim(point.offset);
  assert.equal([history.shortenedTo(now), history.shortenedTo(now + hour)], [8_000, undefined]);
  assert.is(restarted(history, 2, 10).shortenedTo(now), 8_000);
});

test('the newest entry stays even if it alone exceeds the size', () => {
  const history = createHistory(100);
  history.add(0, 1_000, start);
  assert.is(history.dueTrim(start), undefined);
  history.add(1, 1_000, start);
  assert.is(history.dueTrim(start)?.offset, 1);
});

test('the last entries of a checkpoint of an older release go an hour after the start', () => {
  const history = createHistory();
  history.restore([{ offset: 0, bytes: 0, at: start - 100 * hour }], 0, 50);
  assert.is(history.dueTrim(start), undefined);
  assert.is(history.dueTrim(start + hour), undefined);
  assert.is(history.dueTrim(start + hour + 5 * minute)?.offset, 50);
});

test("a trim between two of a replica's points leaves the rest to a later trim", () => {
  const history = createHistory();
  for (let offset = 0; offset < 4; offset++) {
    history.add(offset, 10, start);
  }
  history.trim(2);
  assert.is(history.dueTrim(start + 2 * hour)?.offset, 4);
});

test('a date in the future does not hold back the entries after the clock was set back', () => {
  const history = createHistory();
  history.add(0, 10, start + 500 * hour);
  history.add(1, 10, start);
  assert.is(history.dueTrim(start + hour), undefined);
  assert.is(history.dueTrim(start + 2 * hour)?.offset, 2);
});

test('a history that is kept far beyond its limit has few trim points, and still knows its sizes', () => {
  const history = createHistory(100_000);
  for (let offset = 0; offset < 100_000; offset++) {
    history.add(offset, 1_000, start);
  }

  assert.ok(history.pointsAt(100_000).length < 4_000);
  assert.is(history.bytesFrom(90_001), 9_999_000);
});

test.run();
