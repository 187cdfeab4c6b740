import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { InspectionSchedule } from './inspection-schedule.ts';

/** Follows a timetable for some minutes, and returns its tasks. A survey has the group -1. */
function follow(groups: number, minutes: number, costs: { survey: number; inspection: number }) {
  const timetable = new InspectionSchedule(0);
  const lasting = Array.from({ length: groups }, (_, group) => ({ group, kind: 'late' as const }));
  const tasks: { group: number; at: number; ms: number }[] = [];
  for (let at = 0; at < minutes * 60_000;) {
    const task = timetable.isSurveyDue(at) ? 'survey' : timetable.dueInspection(at);
    if (task === undefined) {
      at += 50;
      continue;
    }
    if (task === 'survey') {
      timetable.keep(lasting);
    }
    const ms = task === 'survey' ? costs.survey : costs.inspection;
    tasks.push({ group: task === 'survey' ? -1 : task.group, at, ms });
    timetable.done(task, at, ms);
    at += ms;
  }
  return tasks;
}

test('the interval between two inspections doubles, up to five minutes', () => {
  const inspections = follow(1, 16, { survey: 0, inspection: 0 }).filter(
    ({ group }) => group === 0,
  );
  const intervals = inspections
    .slice(1)
    .map(({ at }, index) => (at - inspections[index]!.at) / 1_000);
  assert.equal(intervals, [10, 20, 40, 80, 160, 300, 300]);
});

test('1,000 incidents take under 5 % of any minute, and each gets its first inspection before any second', () => {
  const tasks = follow(1_000, 30, { survey: 300, inspection: 20 });
  for (const { at: from } of tasks) {
    const inMinute = tasks.filter(({ at }) => at >= from && at < from + 60_000);
    assert.ok(inMinute.reduce((sum, { ms }) => sum + ms, 0) < 3_000);
  }

  const inspected = tasks.map(({ group }) => group).filter((group) => group >= 0);
  assert.is(new Set(inspected.slice(0, 1_000)).size, 1_000);
});

test.run();
