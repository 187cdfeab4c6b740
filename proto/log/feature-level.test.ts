import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { OptionTable } from '../option-spec.ts';
import { groupOptions } from '../options.ts';
import { wrappedHashPrefix } from '../shared/text/mosquitto-hash.ts';
import { levelNeededBy } from './feature-level.ts';
import type { IEntry } from './protobuf-types.ts';

type Fields = Readonly<Record<string, unknown>>;
/** A feature level, and fields that came with it. */
type Sample = readonly [level: number, fields: Fields];

const optionSamples: Sample[] = [
  [1, { leaseMs: 1, paused: true, private: true }],
  [2, { description: 'text' }],
  [3, { ordered: 'key' }],
  [3, { fairBy: 'key' }],
  [3, { retryDelayMs: 1 }],
  [3, { retryMaxDelayMs: 1 }],
  [3, { retryJitter: 1 }],
  [3, { maxLeased: 1 }],
  [7, { maxLeasedPerKey: 1 }],
  [8, { deadTtlMs: 1 }],
  [8, { lateAfterMs: 1 }],
  [10, { sendersCancel: true }],
  [10, { maxHoldMs: 1 }],
  [10, { allowFailuresPercent: 1 }],
  [10, { keepAckedIds: true }],
  [3, { rate: '10/s' }],
  [4, { webhook: { url: 'https://example.com' } }],
  [5, { rate: '1000/d' }],
  [5, { webhook: { setBy: 'ana' } }],
  [5, { webhook: { headers: [{ name: 'a', value: 'b' }] } }],
  [5, { deadTo: 'failed' }],
  [5, { labels: '{"a":"b"}' }],
  [6, { dedupUntil: 'end' }],
  [6, { hasDefaultAttempts: true }],
  [6, { deadRoute: { isSqsPolicy: true } }],
];

const samples: Partial<Record<keyof IEntry, readonly Sample[]>> = {
  groupDefined: [
    ...optionSamples.map(([level, options]): Sample => [level, { options }]),
    [6, { maker: 'ana' }],
    [6, { routes: ['a/#'] }],
  ],
  topicDefined: [
    [1, { options: { private: true } }],
    [2, { options: { description: 'text' } }],
    [3, { automatic: true }],
    [5, { firstUser: 'ana' }],
  ],
  topicRemoved: [
    [1, { id: 1 }],
    [5, { keepsPrivate: true }],
  ],
  userDefined: [
    [1, { admin: true }],
    [5, { quotas: {} }],
    [6, { quotas: { mqtt5WhenFull: 'refuse' } }],
    [6, { name: 'aa:bb' }],
    [6, { passwordHash: `${wrappedHashPrefix}6$salt` }],
  ],
  grantDefined: [
    [1, { grant: {} }],
    [4, { grant: { rights: ['watch'] } }],
    [5, { grant: { pattern: 'lab/%u/#' } }],
    [5, { owner: 'ana' }],
    [5, { user: '*' }],
  ],
  sessionDefined: [
    [1, { scope: {} }],
    [4, { scope: { rights: ['watch'] } }],
    [5, { scope: { pattern: 'lab/+' } }],
    [5, { form: 'short' }],
    [6, { form: 'sqs' }],
  ],
  scheduleDefined: [
    [4, { everyMs: 1 }],
    [5, { queueId: 1 }],
    [5, { token: 'id' }],
    [5, { skipOverlap: true }],
  ],
  signingKeyDefined: [
    [1, { id: 'new' }],
    [5, { replaces: 'old' }],
  ],
  ownerChanged: [[2, { id: 1 }]],
  scheduleRemoved: [[4, { id: 1 }]],
  settingsDefined: [[5, { closed: true }]],
  clientAttached: [[5, { token: 'id' }]],
  userRemoved: [[6, { id: 1 }]],
};

/** Merges nested fields. Where both have a plain value, that of `later` counts. */
function merge(earlier: Fields, later: Fields): Fields {
  const isNested = (value: unknown): value is Fields => value?.constructor === Object;
  const merged = Object.entries(later).map(([name, value]) => {
    const other = earlier[name];
    return [name, isNested(value) && isNested(other) ? merge(other, value) : value];
  });
  return { ...earlier, ...Object.fromEntries(merged) };
}

for (const [kind, rows] of Object.entries(samples)) {
  test(`${kind} needs the level of its field, and the higher level of any two fields`, () => {
    for (const [level, fields] of rows) {
      for (const [, lowerFields] of rows.filter(([other]) => other <= level)) {
        const entry = { [kind]: merge(lowerFields, fields) };
        assert.is(levelNeededBy(entry), level, JSON.stringify(entry));
      }
    }
  });
}

test('the samples have every option of queues that came after level 1', () => {
  const sampled = new Set(optionSamples.flatMap(([, options]) => Object.keys(options)));
  const later = Object.entries<OptionTable[string]>(groupOptions).filter(([, row]) => row.level);
  const storedNames = later.map(([name]) => name.replace(/^webhook.*/, 'webhook'));
  assert.equal(
    storedNames.filter((name) => !sampled.has(name)),
    [],
  );
});

test('an option that is turned off needs no level', () => {
  assert.is(
    levelNeededBy({
      groupDefined: { options: { dedupUntil: '', rate: '', maxLeased: 0 }, routes: [] },
    }),
    1,
  );
});

test.run();
