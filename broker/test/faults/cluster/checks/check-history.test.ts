import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../rig/temporary-directory.ts';
import { type Counts, type Delivery, History, type Send, type Settlement } from '../history.ts';
import { loggedMiscounts } from './check-counts.ts';
import { checkHistory } from './check-history.ts';
import { leaseOverlaps } from './lease-overlaps.ts';

const nothing: Counts = {
  accepted: 0,
  ready: 0,
  leased: 0,
  scheduled: 0,
  acked: 0,
  dead: 0,
  expired: 0,
  dropped: 0,
};

/** A scripted history of client calls on one queue, `q`. Each call advances the clock. */
class Story extends History {
  #now = 0;

  constructor() {
    super([{ name: 'q', kind: 'queue', isOrdered: true }]);
  }

  #tick(): number {
    this.#now += 10;
    return this.#now;
  }

  sent(payload: string, changes: Partial<Send> = {}): this {
    const times = { askedAt: this.#tick(), respondedAt: this.#tick() };
    this.sends.push({
      payload,
      groups: ['q'],
      via: 'n1',
      outcome: 'confirmed',
      ...times,
      ...changes,
    });
    return this;
  }

  /** Records a delivery, with its leader's epoch and its lease duration. */
  came(
    payload: string,
    offset: number,
    changes: Partial<Delivery> & { epoch?: number; nonce?: number; forMs?: number } = {},
  ): Delivery {
    const { epoch = 1, nonce = this.deliveries.length, forMs = 1, ...rest } = changes;
    const times = { askedAt: this.#tick(), receivedAt: this.#tick() };
    const delivery: Delivery = {
      group: 'q',
      via: 'n1',
      id: `7-${offset}`,
      payload,
      attempt: 1,
      index: 0,
      ...times,
      lease: `7.3.${offset}.0.9.1.${epoch}.${nonce}.tag`,
      leaseUntil: times.receivedAt + forMs,
      ...rest,
    };
    this.deliveries.push(delivery);
    return delivery;
  }

  settled({ id, lease }: Delivery, changes: Partial<Settlement> = {}): this {
    const times = { askedAt: this.#tick(), respondedAt: this.#tick() };
    this.settlements.push({
      group: 'q',
      id,
      lease,
      kind: 'ack',
      outcome: 'done',
      ...times,
      ...changes,
    });
    return this;
  }

  failedReceive(via: string): this {
    this.failedReceives.push({ group: 'q', via, askedAt: this.#tick(), endedAt: this.#tick() });
    return this;
  }

  /** Advances the clock without any client call. */
  later(): this {
    this.#now += 10_000;
    return this;
  }

  counted(via: string, counts: Partial<Counts>): this {
    this.finalCounts.push({ group: 'q', via, counts: { ...nothing, ...counts } });
    return this;
  }

  /**
   * Records final counts with `messages` accepted and acked, and returns the anomalies found in the
   * history.
   */
  ended(messages: number): string[] {
    for (const via of ['n1', 'n2']) {
      this.counted(via, { accepted: messages, acked: messages });
    }
    return this.found();
  }

  found(): string[] {
    return checkHistory(this).anomalies.map(({ kind }) => kind);
  }
}

/** A history in which message `a-1` was sent and confirmed with id 7-1. */
function confirmedOne(): Story {
  return new Story().sent('a-1', { id: '7-1' });
}

test('sent, repeated, delivered again after a lost lease, given back, acked by two calls: nothing to say', () => {
  const story = new Story()
    .sent('a-1', { outcome: 'open', code: 'outcome_unknown' })
    .sent('a-1', { id: '7-1' });
  const first = story.came('a-1', 1, { forMs: 5 });
  story.settled(first, { outcome: 'refused' });
  const second = story.came('a-1', 1, { forMs: 10_000 });
  story.settled(second, { kind: 'nack' });
  const third = story.came('a-1', 1, { forMs: 10_000 });
  const fourth = story.came('a-1', 1, { epoch: 2 });
  story.settled(third, { outcome: 'open' }).settled(fourth);
  assert.equal(story.ended(1), []);
});

test('a send without a response may have happened or not', () => {
  const story = confirmedOne().sent('a-2', { outcome: 'open' }).sent('a-3', { outcome: 'open' });
  story.settled(story.came('a-1', 1)).settled(story.came('a-2', 2));
  assert.equal(story.ended(2), []);
});

test('a confirmed message that never comes out is lost', () => {
  assert.equal(confirmedOne().ended(0), ['lost']);
});

test('a confirmed message that came out and is gone although nobody acked it is lost', () => {
  const story = confirmedOne();
  const delivery = story.came('a-1', 1);
  assert.equal(story.settled(delivery, { kind: 'nack' }).ended(1), ['lost']);
});

test('a message that a group still holds is not lost, but the group is not drained', () => {
  const story = confirmedOne().counted('n1', { accepted: 1, ready: 1 });
  assert.equal(story.found(), ['undrained']);
});

test('what nobody sent, was for another group, or was refused is a phantom', () => {
  const story = new Story()
    .sent('a-1', { groups: ['other'] })
    .sent('a-2', { outcome: 'refused', code: 'queue_full' });
  for (const [offset, payload] of ['a-1', 'a-2', 'a-3'].entries()) {
    story.settled(story.came(payload, offset));
  }
  assert.equal(story.ended(3).filter((kind) => kind === 'phantom').length, 3);
});

test('a send that is refused for ever is reported', () => {
  assert.equal(new Story().sent('a-1', { outcome: 'refused', code: 'sequence_gap' }).ended(0), [
    'refusedForGood',
  ]);
});

test('a repeated send that became two messages is doubled, whether receipts or deliveries show it', () => {
  const twice = confirmedOne().sent('a-1', { id: '7-2' });
  twice.settled(twice.came('a-1', 1));
  assert.equal(twice.ended(1), ['doubled']);
  const seen = confirmedOne();
  seen.settled(seen.came('a-1', 1)).settled(seen.came('a-1', 2));
  assert.equal(seen.ended(2), ['doubled']);
});

test('one id for two messages is doubled', () => {
  const story = confirmedOne().sent('a-2', { id: '7-1' });
  story.settled(story.came('a-1', 1));
  assert.ok(story.ended(1).includes('doubled'));
});

test('a delivery to a call that began after the ack was confirmed is resurrected; to one that had begun it is not', () => {
  const story = confirmedOne();
  const first = story.came('a-1', 1);
  story.settled(first);
  const late = story.came('a-1', 1);
  assert.equal(story.ended(1), ['resurrected']);
  const waiting = confirmedOne();
  waiting.settled(waiting.came('a-1', 1));
  waiting.came('a-1', 1, { askedAt: late.askedAt - 30 });
  assert.equal(waiting.ended(1), []);
});

test('a delivery by the same leader while the earlier lease was good is leased twice', () => {
  const story = confirmedOne();
  story.came('a-1', 1, { forMs: 10_000 });
  story.settled(story.came('a-1', 1));
  assert.equal(story.ended(1), ['leasedTwice']);
});

test('a redelivery after the count of leases has wrapped around is not taken for the earlier lease', () => {
  const story = confirmedOne();
  story.came('a-1', 1, { nonce: 2 ** 52 + 2 ** 20 - 1 });
  story.settled(story.came('a-1', 1, { nonce: 2 ** 52 + 3, forMs: 10_000 }));
  assert.equal(story.ended(1), []);
});

test('two leases that both acked a message are reported', () => {
  const story = confirmedOne();
  const first = story.came('a-1', 1);
  const second = story.came('a-1', 1);
  assert.equal(story.settled(first).settled(second).ended(1), ['settledTwice']);
});

test('a hand-out by an older leader, to a call that began after a newer one had handed out, is reported', () => {
  const story = confirmedOne().sent('a-2', { id: '7-2' });
  story.settled(story.came('a-1', 1, { epoch: 2 }));
  story.settled(story.came('a-2', 2, { epoch: 1 }));
  assert.equal(story.ended(2), ['deposedLeader']);
});

test('an older lease that is honoured although the newer leader has given the message out is reported, where that one still leads', () => {
  const anomaliesAt = (lastEpoch: number) => {
    const story = confirmedOne();
    const old = story.came('a-1', 1, { epoch: 1 });
    story.came('a-1', 1, { epoch: 2 });
    story.settled(old, { kind: 'nack' });
    story.settled(story.came('a-1', 1, { epoch: lastEpoch, forMs: 5 }));
    return story.ended(1);
  };
  assert.equal(anomaliesAt(2), ['deposedLeader']);
  assert.equal(anomaliesAt(3), [], "the third leader knows nothing of the second one's lease");
});

test('leases that a change of leaders found good are counted, and those whose message went to somebody else meanwhile', () => {
  const story = new Story();
  const settled = story.came('a-1', 1, { forMs: 1_000 });
  for (const [payload, offset] of [
    ['a-2', 2],
    ['a-3', 3],
  ] as const) {
    story.came(payload, offset, { forMs: 1_000 });
  }
  story.came('a-4', 4, { forMs: 1 });
  story.settled(settled);
  for (const offset of [2, 4]) {
    story.came(`a-${offset}`, offset, { epoch: 2 });
  }
  assert.equal(leaseOverlaps(story), { inFlight: 2, duplicates: 1 });
  story.later().came('a-3', 3, { epoch: 2 });
  assert.equal(leaseOverlaps(story), { inFlight: 2, duplicates: 1 }, 'it had run out');
});

test('a first delivery that a later message has overtaken is reported', () => {
  assert.equal(overtaken(new Story()), ['disordered']);
});

test('what a receive that failed may have been given is in no order, until its node has gone on for some time', () => {
  assert.equal(overtaken(new Story().failedReceive('n1')), []);
  const late = (via: string) =>
    new Story().failedReceive('n1').sent('a-0', { via, outcome: 'open' }).later();
  assert.equal(overtaken(late('n1')), [], 'nobody knows whether it goes on');
  const anomaliesVia = (via: string) => {
    const story = new Story().failedReceive('n1').sent('a-0', { via, id: '7-0' });
    story.settled(story.came('a-0', 0));
    return story.later();
  };
  assert.equal(overtaken(anomaliesVia('n1'), 3), ['disordered']);
  assert.equal(overtaken(anomaliesVia('n2'), 3), []);
});

/** Delivers the second of two messages before the first, and returns the anomalies found. */
function overtaken(story: Story, messages = 2): string[] {
  story.sent('a-1', { id: '7-1' }).sent('a-2', { id: '7-2' });
  const second = story.came('a-2', 2);
  return story.settled(second).settled(story.came('a-1', 1)).ended(messages);
}

test('the order within one response counts', () => {
  const story = new Story().sent('a-1', { id: '7-1' }).sent('a-2', { id: '7-2' });
  const later = story.came('a-2', 2);
  const { askedAt, receivedAt } = later;
  story.settled(later).settled(story.came('a-1', 1, { askedAt, receivedAt, index: 1 }));
  assert.equal(story.ended(2), ['disordered']);
});

test('counts that break the law, differ between nodes, or are not what clients saw are reported', () => {
  const acked = () => {
    const story = confirmedOne();
    return story.settled(story.came('a-1', 1));
  };
  assert.equal(acked().counted('n1', { accepted: 2, acked: 1 }).found(), [
    'miscounted',
    'miscounted',
  ]);
  assert.equal(acked().counted('n1', { accepted: 2, acked: 2 }).found(), ['miscounted']);
  const one = { accepted: 1, acked: 1 };
  assert.equal(acked().counted('n1', one).counted('n2', { accepted: 1, dead: 1 }).found(), [
    'miscounted',
    'miscounted',
  ]);
  assert.equal(acked().found(), ['miscounted'], 'no node said anything');
});

test('a due time that is sent twice, early or not at all is reported, unless a long outage explains the gap', () => {
  const found = (dueTimes: number[], lateMs = 5, sent = dueTimes.length) => {
    const history = new History([]);
    const runs = dueTimes.map((dueAt, index) => ({
      id: `1-${index}`,
      dueAt,
      publishedAt: dueAt + lateMs,
    }));
    history.schedules.push({ everyMs: 1_000, sent, runs });
    return checkHistory(history).anomalies.map(({ kind }) => kind);
  };
  assert.equal([found([500, 1_500, 2_500]), found([500, 70_500], 69_500)], [[], []]);
  for (const kinds of [
    found([500, 500]),
    found([500, 2_500]),
    found([500], -2_000),
    found([500], 5, 2),
    found([]),
  ]) {
    assert.equal(kinds, ['misscheduled']);
  }
});

test('a result must be that of the ack that counted, and must not change', () => {
  const found = (second: Settlement['outcome'], ...results: (number | undefined)[]) => {
    const story = confirmedOne();
    const tries = [story.came('a-1', 1), story.later().came('a-1', 1)];
    story.settled(tries[0]!, { outcome: 'open' }).settled(tries[1]!, { outcome: second });
    for (const index of results) {
      story.ends.push({ id: '7-1', state: 'acked', result: tries[index!]?.lease });
    }
    return story.ended(1);
  };
  assert.equal([found('done', 1, 1), found('open', 0), found('open', 1)], [[], [], []]);
  for (const kinds of [
    found('done', 0),
    found('refused', 1),
    found('open', 0, 1),
    found('done', undefined),
  ]) {
    assert.equal(kinds, ['wrongResult']);
  }
});

test("a miscount in a node's log is an anomaly", () =>
  withTemporaryDirectory(async (directory) => {
    const miscount = '{"level":40,"event":"counts_estimated","name":"orders"}';
    writeFileSync(join(directory, 'n2.log'), `{"level":30,"msg":"serving"}\n${miscount}\n`);
    assert.equal(loggedMiscounts(directory), [{ kind: 'miscounted', text: miscount }]);
  }));

test.run();
