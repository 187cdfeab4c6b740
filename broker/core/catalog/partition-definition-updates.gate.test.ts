import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { defaultGroupOptions } from '../groups/group-options.ts';
import { TestLeader } from '../partition/test/test-leader.ts';
import { hostingPartitionsOf } from '../routing/hosting-partitions.ts';
import type { GroupRecord, TopicRecord } from './catalog-record.ts';
import { CatalogState } from './catalog-state.ts';
import {
  appliedOffset,
  type DefinitionChanges,
  definitionChanges,
} from './partition-definition-updates.ts';

const partition = 1;
const partitions = 2;

/** A leader's replica of the catalog, and how far the leader has compared it. */
interface Leader {
  readonly catalog: CatalogState;
  catalogEnd: number;
  compared: number;
}

/**
 * One partition with changing leaders. Each leader has its own replica of the catalog, which may be
 * older or newer.
 */
class Rig {
  readonly entries: IEntry[] = [{ epochStart: {} }];
  readonly #partition = new TestLeader({ isManual: true });
  readonly #recentMax: number;
  readonly #slice: number;
  #leader: Leader;

  /**
   * `recentMax` is the number of changes that a catalog replica remembers. `slice` is the batch
   * size.
   */
  constructor(recentMax: number, slice: number) {
    this.#recentMax = recentMax;
    this.#slice = slice;
    this.#leader = this.#lead(1, false);
  }

  get state() {
    return this.#partition.state;
  }

  get newest(): CatalogState {
    return this.catalogAt(this.entries.length);
  }

  catalogAt(end: number, recentMax = this.#recentMax): CatalogState {
    const state = new CatalogState({ recentMax });
    for (const [offset, entry] of this.entries.slice(0, end).entries()) {
      state.apply(offset, entry);
    }
    return state;
  }

  /**
   * Another leader, whose replica of the catalog ends at `catalogEnd`. It has the first `kept`
   * uncommitted entries.
   */
  failOver(catalogEnd: number, kept: number, wasRestored: boolean): void {
    this.#partition.restart(kept);
    this.#leader = this.#lead(Math.min(catalogEnd, this.entries.length), wasRestored);
    this.check();
  }

  /** Advances the leader's replica of the catalog. */
  learn(count: number): void {
    const leader = this.#leader;
    for (const entry of this.entries.slice(leader.catalogEnd, leader.catalogEnd + count)) {
      leader.catalog.apply(leader.catalogEnd++, entry);
    }
  }

  /**
   * Passes one batch to the partition. Returns false if there is none, or the previous batch is
   * uncommitted.
   */
  follow(): boolean {
    const since = Math.max(this.#leader.compared, this.state.catalogApplied);
    if (this.#leader.catalogEnd <= since + 1 || this.#partition.writes.length > 0) {
      return false;
    }
    const catalog = { state: this.#leader.catalog, highWatermark: this.#leader.catalogEnd };
    const next = definitionChanges(
      catalog,
      { partition, partitions, state: this.state, since },
      this.#slice,
    );
    assert.ok(next.changes.length <= this.#slice && next.upTo >= since);
    this.apply(next);
    if (this.#partition.writes.length === 0) {
      this.#leader.compared = Math.max(since, next.upTo);
    }
    return true;
  }

  apply(changes: DefinitionChanges): void {
    this.#partition.request({ type: 'applyDefinitions', ...changes });
  }

  commit(): void {
    this.#partition.store();
    this.check();
  }

  /** The definitions of a catalog that live in this partition. */
  own(catalog: CatalogState): (GroupRecord | TopicRecord)[] {
    const isHere = (record: GroupRecord | TopicRecord) =>
      hostingPartitionsOf(record, (name) => catalog.topics.get(name), partitions).includes(
        partition,
      );
    return [...catalog.definitions()].filter((record) => record.kind !== 'schedule').filter(isHere);
  }

  /**
   * Asserts that definitions reported as applied are present, and that no removed definition
   * returns.
   */
  check(): void {
    const { state } = this;
    const applied = this.catalogAt(state.catalogApplied + 1);
    const { newest } = this;
    for (const record of this.own(applied)) {
      const isGone = (newest.groupById(record.id) ?? newest.topicById(record.id)) === undefined;
      assert.ok(
        isGone || appliedOffset(state, record) >= record.catalogOffset,
        `${record.name} is applied`,
      );
    }
    for (const id of [...state.groups.keys(), ...state.topics.keys()]) {
      const isStanding = (applied.groupById(id) ?? applied.topicById(id)) !== undefined;
      assert.ok(id > state.catalogApplied || isStanding, `${id} was removed`);
    }
    const removed = new Set<number>();
    for (const entry of this.#partition.rows.map((row) => Entry.decode(row))) {
      const defined = entry.groupDefined ?? entry.topicDefined;
      assert.not(defined && removed.has(defined.id ?? 0), 'what was removed does not come back');
      const gone = entry.groupRemoved ?? entry.topicRemoved;
      if (gone) {
        removed.add(gone.id ?? 0);
      }
    }
  }

  /** The last leader has the newest catalog. */
  end(): void {
    this.failOver(this.entries.length, 0, false);
    while (this.follow()) {
      this.commit();
    }
    const { state } = this;
    const known = [...state.groups.values(), ...state.topics.values()].map(
      ({ definition }) => definition,
    );
    const wanted = this.own(this.newest);
    assert.equal(known.map(({ id }) => id).sort(), wanted.map(({ id }) => id).sort());
    for (const record of wanted) {
      assert.is(appliedOffset(state, record), record.catalogOffset);
    }
  }

  #lead(catalogEnd: number, wasRestored: boolean): Leader {
    const catalog = this.catalogAt(catalogEnd);
    if (wasRestored) {
      catalog.restore(catalog.header(), new CheckpointParts(this.catalogAt(catalogEnd)).parts);
    }
    return { catalog, catalogEnd, compared: 0 };
  }
}

class CheckpointParts {
  readonly parts: { readonly group: number; readonly state: Uint8Array }[] = [];

  constructor(catalogState: CatalogState) {
    for (const { group, state } of catalogState.takeDirtyParts()) {
      if (state) {
        this.parts.push({ group, state });
      }
    }
  }
}

const names = ['a', 'b', 'c', 'd'];
const group = (name: string, more: IEntry['groupDefined'] = {}): IEntry => ({
  groupDefined: { name, owner: 'o', createdAt: 1, options: defaultGroupOptions, ...more },
});
const topic = (name: string, more: IEntry['topicDefined'] = {}): IEntry => ({
  topicDefined: { name, owner: 'o', createdAt: 1, partitions: 1, options: {}, ...more },
});

/** Creates, alters or removes the record with this name. */
function change({ entries, newest }: Rig, kind: string, name: string): void {
  const queue = newest.queues.get(name)?.id ?? 0;
  const reader = newest.subscriptions.get(name)?.id ?? 0;
  const stream = newest.topics.get(name)?.id ?? 0;
  if (kind === 'queue') {
    entries.push(group(name, { id: queue }));
  } else if (kind === 'topic') {
    entries.push(topic(name, { id: stream }));
  } else if (kind === 'reader') {
    entries.push(group(name, { id: reader, filter: `${name}/#` }));
  } else if (kind === 'watcher') {
    entries.push(group(name, { id: reader, filter: '*/x' }));
  } else if (kind === 'noTopic') {
    entries.push({ topicRemoved: { id: stream } });
  } else {
    entries.push({ groupRemoved: { id: kind === 'noQueue' ? queue : reader } });
  }
}

const kinds = ['queue', 'topic', 'reader', 'watcher', 'noQueue', 'noReader', 'noTopic'];
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ kind: fc.constantFrom(...kinds), name: fc.constantFrom(...names) }),
  },
  { weight: 3, arbitrary: fc.constant('follow' as const) },
  { weight: 3, arbitrary: fc.constant('commit' as const) },
  { weight: 2, arbitrary: fc.record({ learn: fc.integer({ min: 1, max: 6 }) }) },
  {
    weight: 1,
    arbitrary: fc.record({ end: fc.nat(40), kept: fc.nat(3), wasRestored: fc.boolean() }),
  },
);

type Example = [
  recentMax: number,
  slice: number,
  steps: (typeof step extends fc.Arbitrary<infer S> ? S : never)[],
];
const failOver = (end: number, kept: number, wasRestored = false) => ({ end, kept, wasRestored });
const begin = [
  { kind: 'watcher', name: 'a' },
  { kind: 'queue', name: 'b' },
];
/** A case in which an older catalog replica lacks a definition from a newer replica. */
const newerThanReplica: Example = [
  2,
  100,
  [
    ...begin,
    { learn: 2 },
    'follow',
    failOver(0, 2),
    failOver(2, 0, true),
    'follow',
    failOver(0, 1),
  ],
];
/** A case in which a definition and a removal survive, but the ends of their batches are lost. */
const removedHalfway: Example = [
  2,
  2,
  [
    ...begin,
    { learn: 2 },
    'follow',
    failOver(0, 1),
    { kind: 'noReader', name: 'a' },
    failOver(4, 0),
    'follow',
    failOver(2, 1),
    'follow',
    'commit',
  ],
];

test('with any sequence of leaders and catalog replicas, the partition ends up matching the catalog', async () => {
  const steps = fc.array(step, { maxLength: 80, size: 'max' });
  await fc.assert(
    fc.property(
      fc.constantFrom(2, 5, 100),
      fc.constantFrom(1, 2, 100),
      steps,
      (recentMax, slice, chosen) => {
        const rig = new Rig(recentMax, slice);
        for (const one of chosen) {
          if (one === 'follow') {
            rig.follow();
          } else if (one === 'commit') {
            rig.commit();
          } else if ('learn' in one) {
            rig.learn(one.learn);
          } else if ('end' in one) {
            rig.failOver(one.end, one.kept, one.wasRestored);
          } else {
            change(rig, one.kind, one.name);
          }
        }
        rig.end();
      },
    ),
    { numRuns: 1_000, examples: [newerThanReplica, removedHalfway] },
  );
});

test('a leader with an older catalog cannot restore a removed definition', () => {
  const rig = new Rig(100, 100);
  const here = names.find(
    (name) =>
      hostingPartitionsOf(
        { kind: 'queue', name } as GroupRecord,
        () => undefined,
        partitions,
      )[0] === 1,
  )!;
  const id = 1;
  rig.entries.push(group(here));
  rig.learn(1);
  rig.follow();
  rig.commit();
  assert.ok(rig.state.groups.has(id));
  const { definition } = rig.state.groups.get(id)!;
  rig.entries.push(group(here, { id }), { groupRemoved: { id } });
  rig.learn(2);
  rig.follow();
  rig.commit();
  assert.not(rig.state.groups.has(id));
  rig.apply({
    changes: [{ type: 'define', definition: { ...definition, catalogOffset: 2 } }],
    upTo: 4,
  });
  rig.commit();
  assert.not(rig.state.groups.has(id));
  assert.is(rig.state.catalogApplied, 3, 'nothing was written');
});

test('a leader checks recent changes only, where they reach back far enough', () => {
  const rig = new Rig(100, 100);
  for (const name of names) {
    rig.entries.push(group(name));
  }
  const catalog = rig.newest;
  catalog.definitions = () => {
    throw new Error('all of them were looked at');
  };
  const changesSince = (since: number) => {
    const target = { partition, partitions, state: rig.state, since };
    return definitionChanges({ state: catalog, highWatermark: rig.entries.length }, target);
  };
  const all = changesSince(0);
  assert.ok(all.changes.length > 0);
  assert.is(all.upTo, 4);
  assert.equal(changesSince(4), { changes: [], upTo: 4 });
});

test.run();
