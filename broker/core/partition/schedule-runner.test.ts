import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Message } from '../../../proto/log/protobuf-types.ts';
import { decodeDefinition } from '../groups/group-definition.ts';
import { planRun } from '../schedules/plan-run.ts';
import { type ScheduleRecord, scheduleOf } from '../schedules/schedule-record.ts';
import { lastSent } from '../schedules/schedule-table.ts';
import { applyOne, TestLeader } from './test/test-leader.ts';

const queue = 1;
const id = 2;
const minute = 60_000;
const message = Message.encode({ payload: Buffer.from('tick') }).finish();

/** A partition with one queue, and a schedule that is due now and then every ten seconds. */
class Rig extends TestLeader {
  readonly start = this.now;
  #definition = scheduleOf({
    id,
    name: 's',
    queue: 'q',
    everyMs: 10_000,
    nextAt: this.now,
    message,
    catalogOffset: 2,
  });

  constructor(change: Partial<ScheduleRecord> = {}, options = {}) {
    super();
    const definition = decodeDefinition({
      id: queue,
      name: 'q',
      catalogOffset: 1,
      options: { maxAttempts: 1, ...options },
    });
    this.ask(applyOne({ type: 'define', definition }));
    this.define(change);
  }

  define(change: Partial<ScheduleRecord>): void {
    this.#definition = {
      ...this.#definition,
      ...change,
      catalogOffset: this.#definition.catalogOffset + 1,
    };
    this.request(applyOne({ type: 'defineSchedule', definition: this.#definition }));
  }

  plan() {
    return planRun(this.state.schedules.byId.get(id)!, this.now, () => 0);
  }

  run(plan = this.plan()) {
    return this.ask({ type: 'runSchedule', plan, stream: queue });
  }

  runAllDue(): void {
    while (this.state.schedules.earliest <= this.now) {
      this.run();
    }
  }

  /** The stored runs, as seconds from the start, with the reason if skipped. */
  get runs(): string[] {
    const runs = this.log.flatMap((entry) => entry.message?.run ?? entry.runSkipped ?? []);
    return runs.map(({ dueAt, reason }) => `${(dueAt! - this.start) / 1_000} ${reason}`.trim());
  }
}

const outdated = { type: 'refused', refused: 'partition_unavailable' };

test('a run is refused while the first try is uncommitted, and after its commit', () => {
  const rig = new Rig();
  const plan = rig.plan();
  rig.delaysWrites = true;
  rig.run(plan);
  assert.equal(rig.run(plan), outdated);
  rig.store();
  assert.equal(rig.run(plan), outdated);
  assert.equal(rig.runs, ['0']);
});

test('a time is sent once, whether its run survives a crash, is lost in it, or meets a full disk', () => {
  for (const fail of [
    (rig: Rig) => rig.restart(1),
    (rig: Rig) => rig.restart(0),
    (rig: Rig) => rig.refuse(),
  ]) {
    const rig = new Rig();
    rig.checkpoint();
    rig.delaysWrites = true;
    rig.run();
    fail(rig);
    rig.delaysWrites = false;
    rig.now += 2_000;
    rig.runAllDue();
    rig.checkpoint();
    rig.restart();
    rig.runAllDue();
    assert.equal(
      [rig.runs, rig.state.groups.get(queue)!.live, rig.state.schedules.earliest],
      [['0'], 1, rig.start + 10_000],
    );
  }
});

test('no run follows a pause or a deletion, even an uncommitted one', () => {
  const remove = (rig: Rig) =>
    rig.request(applyOne({ type: 'removeSchedule', schedule: id, catalogOffset: 9 }));
  for (const stop of [(rig: Rig) => rig.define({ paused: true, nextAt: 0 }), remove]) {
    const rig = new Rig();
    const plan = rig.plan();
    rig.delaysWrites = true;
    stop(rig);
    assert.equal(rig.run(plan), outdated);
    rig.store();
    assert.equal(
      [rig.run(plan), rig.state.schedules.earliest],
      [outdated, Number.POSITIVE_INFINITY],
    );
    rig.checkpoint();
    rig.restart();
  }
});

test('each time of the last minute is sent, and older ones are sent once or skipped', () => {
  const after = (lateMs: number, skipMissed: boolean) => {
    const rig = new Rig({ skipMissed });
    rig.now += lateMs;
    rig.runAllDue();
    return [...rig.runs, `next ${(rig.state.schedules.earliest - rig.start) / 1_000}`];
  };
  assert.equal(after(25_000, true), ['0', '10', '20', 'next 30']);
  assert.equal(after(10 * minute + 5_000, false), ['0', 'next 610']);
  assert.equal(after(10 * minute + 5_000, true), ['0 missed', '600', 'next 610']);
});

test('a new message keeps the next time, and a new timing does not repeat a time that has run', () => {
  const rig = new Rig();
  rig.now += 10_000;
  rig.runAllDue();
  rig.define({ ttlMs: minute });
  assert.is(rig.state.schedules.earliest, rig.start + 20_000);
  rig.define({ everyMs: 5_000, nextAt: rig.start + 5_000 });
  rig.now += 5_000;
  rig.runAllDue();
  assert.equal(rig.runs, ['0', '10', '5 already_run', '15']);
  assert.is(rig.state.schedules.byId.get(id)!.skipped, 0);
});

test('a run waits for the oldest messages of a full drop-oldest queue, and is then sent once', () => {
  const rig = new Rig({}, { maxLength: 1, dropOldest: true });
  rig.run();
  rig.checkpoint();
  rig.delaysReads = true;
  rig.restart();
  rig.now += 10_000;
  assert.equal([rig.run(), rig.run()], [outdated, outdated]);
  rig.delaysReads = false;
  rig.work();
  rig.runAllDue();
  assert.equal([rig.runs, rig.state.groups.get(queue)!.live], [['0', '10'], 1]);
});

test('the last message is remembered across skips and a restart, and only a schedule that needs it stores it', () => {
  for (const skipOverlap of [true, false]) {
    const rig = new Rig({ skipOverlap });
    rig.run();
    const offset = lastSent(rig.state.schedules.byId.get(id)!);
    for (const _ of [1, 2]) {
      rig.now += 10_000;
      rig.run({ ...rig.plan(), reason: 'queue_full' });
      rig.checkpoint();
      rig.restart();
    }
    assert.is(rig.state.groups.get(queue)!.attemptsOfLive(offset), 0);
    assert.is(lastSent(rig.state.schedules.byId.get(id)!), skipOverlap ? offset : 0);
  }
});

test.run();
