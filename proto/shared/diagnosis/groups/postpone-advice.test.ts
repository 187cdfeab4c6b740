import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../limits.ts';
import { adviceOf } from '../advice.ts';
import { fullAdviceText } from '../cause-definition.ts';
import type { WaitFinding } from '../comparison/wait-findings.ts';
import type { GroupHealth, Symptoms } from './health-facts.ts';
import { verdictOf } from './verdict.ts';

const now = 10_000_000;
const counted = { of: 12, isSample: false, sentence: '' };
const flood: WaitFinding = { ...counted, kind: 'flood', state: 'ready', search: 'a:1', having: 9 };
const slow: WaitFinding = {
  ...counted,
  kind: 'slow',
  state: 'leased',
  search: 'b:2',
  having: 11,
  slots: 12,
  runMs: 25_000,
};

const changes = {
  arrivalsBefore: 8,
  arrivalsAfter: 500,
  arrivalsRoseAt: new Date(now - 90_000).toISOString(),
  runMsBefore: 30,
  runMsAfter: 30,
  workersBefore: 4,
  workersAfter: 4,
};

const ruleWith = (
  fields: Partial<NonNullable<Symptoms['postponeRule']>>,
): Partial<GroupHealth> => ({
  symptoms: {
    postponeRule: { search: 'a:1', rate: '', by: 'ana', since: 0, until: now + 60_000, ...fields },
  },
});

/** The verdict on a late queue. As on a node, its worst reason has the findings. */
function verdictOn(
  findings: WaitFinding[] | undefined,
  { symptoms, ...health }: Partial<GroupHealth>,
) {
  const waiting = { since: now - 90_000, isArriving: true, isDraining: true };
  const late: GroupHealth = {
    now,
    counts: { ready: 5_000, dead: 0 },
    rates: { inPerSecond: 8, outPerSecond: 30 },
    options: { leaseMs: 30_000, lateAfterMs: 60_000 },
    consumers: 4,
    paused: false,
    ...health,
    symptoms: { waiting, changes, ...symptoms },
  };
  const [worst, ...others] = verdictOf(late, true);
  return [{ ...worst!, ...(findings && { findings }) }, ...others];
}

function advise(findings: WaitFinding[] | undefined, health: Partial<GroupHealth> = {}) {
  const reasons = verdictOn(findings, health);
  const all = reasons.map((one) => adviceOf(one, { noun: 'queue', name: 'q' }, undefined, reasons));
  const offers = all.flatMap(({ repair }) => (repair?.command[1] === 'postpone' ? repair : []));
  return {
    text: all.map(fullAdviceText).join(' '),
    offer: offers.map(({ command }) => command.slice(3).join(' ')).join(' AND '),
  };
}

test('one command covers all culprits, and leaves slow jobs half of the slots', () => {
  assert.is(advise([flood]).offer, '--search a:1 --when-idle');
  assert.is(advise([flood, slow]).offer, '--search a:1 --or b:2 --when-idle --max-leased 6');
  assert.is(advise([{ ...slow, slots: 1 }]).offer, '--search b:2 --when-idle --max-leased 1');
});

test('the offer is also made if a job is held too long, or if a flood uses up the rate', () => {
  const held = { consumer: 'ana', message: '1-1', since: now - 600_000 };
  assert.is(advise([slow], { symptoms: { held } }).offer, advise([slow]).offer);
  assert.is(advise([flood], { symptoms: { limit: 'rate' } }).offer, advise([flood]).offer);
});

test('nothing is offered that would change nothing', () => {
  const webhookDown = { host: 'shop', error: 'HTTP 503', since: 0 };
  const offers = [
    advise([{ ...flood, kind: 'uncompared' }]),
    advise([{ ...flood, isAlone: true }]),
    advise([{ ...flood, having: 0, goesOn: false }]),
    advise([flood], { paused: true }),
    advise([flood], { consumers: 0 }),
    advise([flood], { symptoms: { webhookDown } }),
    advise([flood], { symptoms: { limit: 'keyOrder', hotKey: { message: '1-1', blocks: 4_000 } } }),
  ].map(({ offer }) => offer);
  assert.equal(new Set(offers), new Set(['']));
});

test('while a rule works, the advice says so and offers nothing', () => {
  for (const { text, offer } of [
    advise([flood], ruleWith({ whenIdle: true })),
    advise([flood], ruleWith({ rate: '5/s' })),
    advise([flood], ruleWith({})),
    advise([{ ...flood, having: 0, goesOn: true }], ruleWith({ search: 'c:3', whenIdle: true })),
    advise([flood, slow], ruleWith({ or: ['b:2'], maxLeased: 2 })),
  ]) {
    assert.match(text, 'Wait: a rule already postpones these messages.');
    assert.not.match(text, /add consumers/i);
    assert.is(offer, '');
  }
});

test('a later offer keeps the searches, the conditions and the time of the rule', () => {
  const rule = { search: 'c:3', or: ['d:4'], rate: '5/s', maxLeased: 2, until: now + 9_000_000 };
  assert.is(
    advise([flood], ruleWith(rule)).offer,
    '--search c:3 --or d:4 --or a:1 --when-idle --max-leased 2 --rate 5/s --for 3h',
  );
  assert.is(advise([flood], ruleWith({ search: 'c:3' })).offer, '--search c:3 --or a:1');
  const or = Array.from({ length: limits.postponeOrMax }, (_, n) => `n:${n}`);
  assert.is(advise([flood], ruleWith({ search: 'c:3', or })).offer, '');
});

test('a rule that has ended, or that is too generous, gets an offer that adds to it', () => {
  const offerFor = (finding: WaitFinding, rule: Partial<GroupHealth>) =>
    advise([finding], rule).offer;
  assert.is(offerFor(flood, ruleWith({ whenIdle: true, until: now })), '--search a:1 --when-idle');
  assert.is(offerFor(flood, ruleWith({ rate: '99/s' })), '--search a:1 --when-idle --rate 99/s');
  assert.is(
    offerFor(slow, ruleWith({ search: 'b:2', rate: '1/m' })),
    '--search b:2 --when-idle --max-leased 6 --rate 1/m',
  );
});

test('an offer covers no job that ranks above the other messages', () => {
  const ranked = { ...flood, othersPriority: 2 };
  const urgent = { ...slow, othersPriority: 2, isUrgent: true };
  assert.is(advise([ranked, urgent]).offer, '--search a:1 priority:0..2 --when-idle');
  assert.is(advise([urgent]).offer, '');
  assert.match(
    advise([urgent]).text,
    /^Check the services that the slow jobs call.*their own queue/,
  );
});

test('while a priority starves the others, no reason offers to postpone', () => {
  const starvation: WaitFinding = { ...flood, kind: 'priority', search: 'priority:0', priority: 1 };
  const held = { consumer: 'ana', message: '1-1', since: now - 600_000 };
  for (const symptoms of [{}, { held }, { limit: 'rate' } as const]) {
    const { text, offer } = advise([starvation, flood, slow], { symptoms });
    assert.is(offer, '');
    assert.match(text, 'their own queue');
  }
});

test('an offer does not tighten a rule that may cover urgent jobs', () => {
  const offerAfter = (rule: Parameters<typeof ruleWith>[0]) =>
    advise([{ ...flood, othersPriority: 0 }], ruleWith({ search: 'c:3', ...rule })).offer;
  assert.is(offerAfter({ rate: '5/s' }), '');
  assert.is(offerAfter({ whenIdle: true, until: now }), '');
  assert.is(offerAfter({ whenIdle: true }), '--search c:3 --or a:1 priority:0 --when-idle');
  assert.match(offerAfter({ search: 'c:3 priority:0', rate: '5/s' }), '--or a:1 priority:0');
});

test('more consumers are advised for more arrivals only after the messages were compared', () => {
  assert.is(advise(undefined).text, 'Find out whether one kind of message fills the queue.');
  assert.match(advise([{ ...counted, kind: 'alike', state: 'ready' }]).text, /^Add consumers/);
});

test('the row of a rule lists all its searches and conditions, also after its time', () => {
  const rowFor = (rule: Partial<GroupHealth>) =>
    verdictOn(undefined, { ...rule, postponed: 9 }).at(-1)!;
  const advisedState = (rule: Partial<GroupHealth>) =>
    adviceOf(rowFor(rule), { noun: 'queue', name: 'q' }).look!.at(-1);

  assert.is(
    rowFor(ruleWith({ or: ['b:2'], whenIdle: true, maxLeased: 6, until: now - 1 })).sentence,
    '9 postponed: matches of a:1 or b:2 run when no other message can be delivered, at most 6 at once. ana set this rule. It covers no new messages. The postponed ones get at least every tenth delivery.',
  );
  assert.is(advisedState({}), 'postponed');
});

test('arrivals that a rule postpones give no early warning', () => {
  const flooded = (rule: Partial<GroupHealth>) =>
    verdictOn(undefined, {
      rates: { inPerSecond: 500, outPerSecond: 30 },
      options: { leaseMs: 30_000 },
      symptoms: { waiting: undefined, ...rule.symptoms },
    })[0]!.cause;
  assert.equal([flooded({}), flooded(ruleWith({}))], ['falling_behind', 'keeping_up']);
});

test.run();
