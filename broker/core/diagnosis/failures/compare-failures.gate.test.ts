import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import type { FailureCause } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import { jobNameHeader } from '../../../../proto/shared/text/job-name-header.ts';
import { parseSearch } from '../../search/parse-search.ts';
import { between, type Random, shareOf } from '../test/random-queues.ts';
import { start } from '../test/simulated-queue.ts';
import { traitsOf } from '../traits/message-traits.ts';
import { pValueOf } from '../traits/significance.ts';
import { compareFailures } from './compare-failures.ts';

/**
 * A message, and its end: `acked`, `trimmed` for an ack that the history has lost, or the id of its
 * cause.
 */
type Job = { readonly message: IMessage; readonly end: string };
type Fields = Record<string, unknown>;

const json = (text: string): IMessage => ({
  contentType: 'application/json',
  payload: Buffer.from(text),
});
const jobOf = (fields: Fields, end: string): Job => ({
  message: json(JSON.stringify(fields)),
  end,
});
const times = <T>(length: number, make: (n: number) => T): T[] =>
  Array.from({ length }, (_, n) => make(n));

function causesOf(jobs: readonly Job[], isComplete = true): readonly FailureCause[] {
  const kept = jobs.filter(({ end }) => end !== 'trimmed');
  const messages = kept.map(({ message, end }, index) => {
    const outcome =
      end === 'acked'
        ? ({ state: end, cause: undefined } as const)
        : ({ state: 'dead', cause: end } as const);
    return { ...runAllSteps(traitsOf(message)), ...outcome, sentAt: start + index };
  });
  const failed = Map.groupBy(
    messages.filter(({ cause }) => cause),
    ({ cause }) => cause!,
  );
  const causes = Array.from(failed, ([id, own]) => {
    return {
      state: 'dead',
      id,
      error: id,
      count: own.length * (isComplete ? 1 : 50),
      isEstimate: !isComplete,
    } as const;
  });
  return runAllSteps(compareFailures([{ causes, messages, isComplete }])).dead;
}

const searchesOf = (jobs: readonly Job[], id = 'bad'): string[] =>
  causesOf(jobs)
    .filter((cause) => cause.id === id)
    .flatMap(({ shared }) => shared.map(({ search }) => search.replace(/^cause:\S+ /, '')));

/**
 * Makes payloads with up to `max` fields. Some have two values, some have many, and some have one
 * that nearly all have.
 */
function payloads(random: Random, max = 8): () => Fields {
  const shapes = times(between(random, 2, max), () => ({
    values: between(random, 2, 12),
    skew: between(random, 1, 6),
  }));
  return () =>
    Object.fromEntries(
      shapes.map(({ values, skew }, n) => [`f${n}`, Math.floor(values * random() ** skew)]),
    );
}

const base64 = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64');

/** A task as Celery sends it over SQS. */
const celery = (headers: Fields, kwargs: Fields): IMessage => ({
  contentType: 'text/plain',
  payload: Buffer.from(
    base64({ body: base64([[], kwargs, {}]), headers: { lang: 'py', ...headers } }),
  ),
});

const byChance = (random: Random, rate: number): string => (random() < rate ? 'bad' : 'acked');

const plantings: Record<string, (fields: Fields, isBad: boolean, other: number) => IMessage> = {
  'json.order.currency:JPY': (fields, isBad, other) =>
    json(JSON.stringify({ ...fields, order: { currency: isBad ? 'JPY' : `C${other}` } })),
  '!json.email:*': (fields, isBad, other) =>
    json(JSON.stringify({ ...fields, ...(!isBad && { email: other }) })),
  'json.items.*.sku:7': (fields, isBad, other) =>
    json(
      JSON.stringify({ ...fields, items: [{ sku: other + 10 }, { sku: isBad ? 7 : 8 + other }] }),
    ),
  'name:resize': (fields, isBad, other) => ({
    ...json(JSON.stringify(fields)),
    headers: [{ name: jobNameHeader, value: isBad ? 'resize' : `job${other}` }],
  }),
  'header.tenant:acme': (fields, isBad, other) => ({
    ...json(JSON.stringify(fields)),
    headers: [{ name: 'Tenant', value: isBad ? 'acme' : `t${other}` }],
  }),
  'key:k': (fields, isBad, other) => ({
    ...json(JSON.stringify(fields)),
    key: isBad ? 'k' : `k${other}`,
  }),
  'address:shop/us': (fields, isBad) => ({
    ...json(JSON.stringify(fields)),
    address: isBad ? 'shop/us' : 'shop/eu',
  }),
  'json.headers.task:billing.charge': (fields, isBad, other) =>
    celery({ task: isBad ? 'billing.charge' : `mail.send${other}` }, fields),
  'json.body.*.tenant:acme': (fields, isBad, other) =>
    celery({}, { ...fields, tenant: isBad ? 'acme' : `t${other}` }),
  'exact.json.id:"4711"': (fields, isBad, other) =>
    json(JSON.stringify({ ...fields, id: isBad ? '4711' : [4711, 4711, 'a', 'b'][other - 1] })),
  'sender:eve': (fields, isBad) => ({
    ...json(JSON.stringify(fields)),
    publishedBy: isBad ? 'eve' : 'ann',
  }),
};

function plantedQueue(random: Random, plant: (typeof plantings)[string]): Job[] {
  const fields = payloads(random);
  const badShare = 0.1 + 0.35 * random();
  const failsIfBad = random() < 0.5 ? 1 : 0.8;
  const failsOtherwise = random() < 0.5 ? 0 : 0.03;
  const jobs: Job[] = [];
  for (let left = between(random, 20, 30); left > 0;) {
    const isBad = random() < badShare;
    const end = byChance(random, isBad ? failsIfBad : failsOtherwise);
    jobs.push({ message: plant(fields(), isBad, between(random, 1, 4)), end });
    if (isBad && end === 'bad') {
      left -= 1;
    }
  }
  return jobs;
}

test('at least 95 % of the planted patterns that explain 20 failures are found, and nothing else is named', () => {
  for (const [search, plant] of Object.entries(plantings)) {
    const found = shareOf(
      40,
      (random) => searchesOf(plantedQueue(random, plant)).join() === search,
    );
    assert.ok(found >= 0.95, `${search}: ${found}`);
  }
});

/** Each makes a message from a number between 0 and 1. The messages from 0.8 on fail. */
const limitedBy: Record<string, (fields: Fields, level: number) => Fields> = {
  'size:>=': (fields, level) => ({ ...fields, text: 'x'.repeat(200 + 5_000 * level) }),
  'exact.json.order.total:>=': (fields, level) => ({
    ...fields,
    order: { total: Math.round(1e5 * level) / 100 },
  }),
  'exact.json.stock:<=': (fields, level) => ({ ...fields, stock: Math.round(800 - 1_000 * level) }),
};

test('at least 95 % of the failures beyond a size or a number are found, and the search selects exactly those', () => {
  for (const [range, make] of Object.entries(limitedBy)) {
    const found = shareOf(40, (random) => {
      const fields = payloads(random);
      const jobs = times(150, random).map((level) =>
        jobOf(make(fields(), level), level < 0.8 ? 'acked' : 'bad'),
      );
      const [search = '', ...more] = searchesOf(jobs);
      if (!search.startsWith(range) || more.length > 0) {
        return false;
      }
      const matches = parseSearch(search, 0);
      return jobs
        .filter(({ end }) => end === 'bad')
        .every(({ message }) => matches({ id: '', timestamp: 0, message }));
    });
    assert.ok(found >= 0.95, `${range} ${found}`);
  }
});

/** Queues in which no trait of a message makes the cause `bad` more likely. */
const innocentQueues: Record<string, (random: Random, fields: () => Fields) => Job[]> = {
  'failures by chance': (random, fields) => {
    const rate = 0.6 * random();
    return times(between(random, 20, 200), () => jobOf(fields(), byChance(random, rate)));
  },
  'failures by chance among sizes, numbers and ids': (random, fields) =>
    times(160, (n) => {
      const numbers = {
        id: n + between(random, 0, 5),
        total: 1_000 * random(),
        text: 'x'.repeat(3_000 * random() ** 4),
      };
      return jobOf({ ...fields(), ...numbers }, byChance(random, n > 80 ? 0.4 : 0.05));
    }),
  'few failures among many fields': (random) => {
    const fields = payloads(random, 60);
    return times(60, () => jobOf(fields(), byChance(random, 0.12)));
  },
  "an outage during one customer's burst": (random, fields) => {
    const from = between(random, 20, 60);
    const until = from + between(random, 25, 60);
    const rate = random() < 0.5 ? 1 : 0.7;
    return times(160, (n) => {
      const isBurst = n >= from && n < until;
      const customer = isBurst && random() < 0.95 ? 'big' : between(random, 1, 20);
      return jobOf({ ...fields(), customer }, byChance(random, isBurst ? rate : 0.04));
    });
  },
  'two outages during two bursts of one customer': (random, fields) => {
    const length = between(random, 20, 40);
    return times(4 * length, (n) => {
      const isBurst = Math.floor(n / length) % 2 === 1;
      return jobOf({ ...fields(), customer: isBurst ? 'big' : 'small' }, isBurst ? 'bad' : 'acked');
    });
  },
  'fields that drift with time': (random, fields) => {
    const peak = between(random, 0, 160);
    return times(160, (n) => {
      const drifting = {
        day: Math.floor(n / 40),
        hour: Math.floor(n / 13),
        isNew: random() < n / 160,
      };
      return jobOf(
        { ...fields(), ...drifting },
        byChance(random, Math.abs(n - peak) < 25 ? 0.8 : 0.03),
      );
    });
  },
  'a trimmed history': (random, fields) => {
    const kept = between(random, 80, 160);
    return times(160, (n) => {
      const end = byChance(random, 0.25);
      return jobOf(
        { ...fields(), version: n < kept ? 1 : 2 },
        end === 'acked' && n < kept ? 'trimmed' : end,
      );
    });
  },
  'an outage during a rolling deploy of the senders': (random, fields) =>
    times(160, (n) => {
      const version = random() < (n - 60) / 40 ? 2 : 1;
      return jobOf({ ...fields(), version }, byChance(random, n > 90 ? 0.9 : 0.03));
    }),
  'a failover that fails the messages in flight': (random, fields) => {
    const at = between(random, 30, 100);
    return times(160, (n) => {
      const isInFlight = n >= at && n < at + 30;
      return jobOf(
        { ...fields(), node: n < at + 30 ? 'n1' : 'n2' },
        byChance(random, isInFlight ? 0.9 : 0.02),
      );
    });
  },
  'a value that always fails, but with another error': (random, fields) =>
    times(160, () => {
      const currency = random() < 0.4 ? 'JPY' : 'EUR';
      return jobOf(
        { ...fields(), currency },
        random() < 0.25 ? 'bad' : currency === 'JPY' ? 'other error' : 'acked',
      );
    }),
};

for (const [name, make] of Object.entries(innocentQueues)) {
  test(`at most 1 % of the queues are accused after ${name}`, () => {
    const accused = shareOf(200, (random) => searchesOf(make(random, payloads(random))).length > 0);
    assert.ok(accused <= 0.01, `${accused}`);
  });
}

const payments = times(128, (n) =>
  jobOf({ n, currency: n % 3 ? 'EUR' : 'JPY' }, n % 3 ? 'acked' : 'bad'),
);

test('a finding has both counts, and says "all" only after a full count', () => {
  const sentenceOf = (isComplete: boolean) =>
    causesOf(payments, isComplete)[0]!.shared[0]!.sentence;
  assert.is(sentenceOf(true), 'All 43 have currency JPY, but none of the 84 that succeeded did.');
  assert.is(
    sentenceOf(false),
    '43 of 43 sampled failures have currency JPY, but none of the 84 sampled successes did.',
  );
  assert.is(causesOf(payments, false)[0]!.sentence, 'About 2,200 dead letters: bad.');
});

test('a finding says so if the type, a size or a number sets the failures apart', () => {
  const sentenceOf = (fieldsOf: (isBad: boolean, n: number) => Fields) => {
    const jobs = times(90, (n) =>
      jobOf(fieldsOf(n % 3 === 0, (n * 37) % 90), n % 3 ? 'acked' : 'bad'),
    );
    return causesOf(jobs)[0]!.shared[0]!.sentence.split(', but ')[0];
  };
  const sentences = [
    sentenceOf((isBad) => ({ id: isBad ? '4711' : 4711 })),
    sentenceOf((isBad) => ({ id: isBad ? 4711 : '4711' })),
    sentenceOf((isBad, n) => ({ id: isBad ? `${n}` : n })),
    sentenceOf((isBad) => ({ tags: isBad ? ['a'] : 'a' })),
    sentenceOf((isBad) => ({ tags: isBad ? 'a' : ['a'] })),
    sentenceOf((isBad, n) => ({ total: n + (isBad ? 1_003 : 900) })),
    sentenceOf((isBad, n) => ({ text: 'x'.repeat(n + (isBad ? 2_000 : 1_000)) })),
  ];
  assert.equal(sentences, [
    'All 30 have id "4711" as a string',
    'All 30 have id 4711 as a number',
    'All 30 lack a number of 0 or more in id',
    'All 30 have a in the list tags',
    'All 30 have tags a as a string',
    'All 30 have total of 1000 or more',
    'All 30 have a payload of 2,000 bytes or more',
  ]);
});

test('two bad values of one cause are both named', () => {
  const currencies = ['JPY', 'EUR', 'USD', 'KRW', 'EUR', 'JPY', 'USD', 'EUR'];
  const jobs = times(160, (n) =>
    jobOf({ c: currencies[n % 8] }, /JPY|KRW/.test(currencies[n % 8]!) ? 'bad' : 'acked'),
  );
  assert.equal(searchesOf(jobs), ['json.c:JPY', 'json.c:KRW']);
});

test('four failures, and a value that nearly all messages have, are no finding', () => {
  assert.equal(searchesOf(payments.slice(0, 12)), []);
  const jobs = times(300, (n) =>
    jobOf({ plan: n % 10 === 1 ? 'paid' : 'free' }, n % 2 ? 'acked' : 'bad'),
  );
  assert.equal(searchesOf(jobs), []);
});

test('successes of another time are nothing to compare with', () => {
  const [cause] = causesOf(
    times(100, (n) => jobOf({ day: n < 40 ? 1 : 2 }, n < 40 ? 'bad' : 'acked')),
  );
  assert.equal([cause!.shared, cause!.compared.acked], [[], 0]);
  assert.match(cause!.note!, /^All 40 have day 1\. No message from that time/);
});

test('a field in the unread part of a payload does not count as missing', () => {
  const wide = Object.fromEntries(times(300, (n) => [`f${n}`, n]));
  const jobs = times(90, (n) =>
    jobOf({ ...(n % 3 === 0 && wide), email: 'a' }, n % 3 ? 'acked' : 'bad'),
  );
  assert.not.match(searchesOf(jobs).join(), 'email');
});

test('a message matches each of its traits as a search, whatever its names and values are', () => {
  const texts = [
    ' { "a.b" : "x y", "q\\"": "\\u001b[2J\'", "id": 12345678901234567890, "a": 1, "a": {"*": [null, "7", {}]} } ',
    '{"": "", "star": "a*", "less": "<3", "é": "日本", "list": [[1], [2.50]], "lone": "\\ud800"}',
    '42',
  ];
  for (const text of texts) {
    const message = {
      ...json(text),
      key: 'a "b"*',
      address: '$shop/eu',
      headers: [{ name: 'X-Id', value: '' }],
    };
    const terms = runAllSteps(traitsOf(message)).terms.split('\n');
    assert.ok(terms.length > 4);
    for (const term of terms) {
      assert.ok(parseSearch(term, 0)({ id: '', timestamp: 0, message }), term);
    }
  }
  assert.is(
    runAllSteps(traitsOf({ contentType: 'text/plain', payload: Buffer.from('{"a":') })).terms,
    'size:5',
  );
});

test('the chance of a pattern is exact', () => {
  const round = { outcomes: 6, failures: 2, suspects: 2, failedSuspects: 2 };
  const isNear = (chance: number, exact: number) => Math.abs(chance / exact - 1) < 1e-9;
  assert.ok(isNear(pValueOf(times(4, () => round)), 1 / 15 ** 4));
  assert.ok(
    isNear(
      pValueOf([...times(3, () => round), { ...round, failedSuspects: 1 }]),
      (1 + 4 * 8) / 15 ** 4,
    ),
  );
  assert.is(pValueOf(times(3, () => round)), 1);
});

test.run();
