import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { defaultGroupOptions } from '../groups/group-options.ts';
import { CatalogState } from './catalog-state.ts';
import { isKnownEntry } from './entry-predicates.ts';

const options = defaultGroupOptions;
const bytes = (...values: number[]) => Uint8Array.from(values);
const queue = (name: string, more: NonNullable<IEntry['groupDefined']> = {}): IEntry => ({
  groupDefined: { name, owner: 'ada', options, createdAt: 1, ...more },
});
const user = (name: string, more: NonNullable<IEntry['userDefined']> = {}): IEntry => ({
  userDefined: { name, passwordHash: `$of-${name}`, createdAt: 1, ...more },
});
const opened = (id: string, of: string, refresh: number): IEntry => ({
  sessionDefined: {
    id,
    user: of,
    refreshHash: bytes(refresh),
    createdAt: 1,
    rotatedAt: 1,
    expiresAt: 9,
  },
});
const refreshed = (id: string, of: string, previous: number, refresh: number): IEntry => ({
  sessionDefined: {
    id,
    user: of,
    refreshHash: bytes(refresh),
    previousHash: bytes(previous),
    rotatedAt: 2,
  },
});
const ended = (id: string): IEntry => ({ sessionRemoved: { id } });

function stateOf(...entries: IEntry[]): CatalogState {
  const state = new CatalogState();
  entries.forEach((entry, offset) => {
    state.apply(offset, entry);
  });
  return state;
}

const namesOf = (state: CatalogState): string[] => state.queues.sorted().map(({ name }) => name);

test('a queue is known by its name and by the offset of its creation', () => {
  const state = stateOf({ epochStart: {} }, queue('orders'));
  const expected = {
    kind: 'queue',
    id: 1,
    name: 'orders',
    owner: 'ada',
    options,
    createdAt: 1,
    catalogOffset: 1,
    filter: '',
    start: undefined,
  };
  assert.equal(state.queues.get('orders'), expected);
  assert.equal(state.groupById(1), expected);
  assert.is(state.groupById(0), undefined);
});

test('altering a queue changes its options and nothing of its origin', () => {
  const altered = { ...options, leaseMs: 1000, maxAttempts: 2, ttlMs: 60_000, deadOnExpiry: true };
  const state = stateOf(
    { epochStart: {} },
    queue('orders'),
    queue('orders', { id: 1, owner: 'eve', createdAt: 7, options: altered }),
  );
  assert.equal(state.queues.get('orders'), {
    kind: 'queue',
    id: 1,
    name: 'orders',
    owner: 'ada',
    options: altered,
    createdAt: 1,
    catalogOffset: 2,
    filter: '',
    start: undefined,
  });
  assert.is(state.groupById(1), state.queues.get('orders'));
});

test('a conditional removal is ignored after the queue has changed', () => {
  const altered = stateOf({ epochStart: {} }, queue('orders'), queue('orders', { id: 1 }), {
    groupRemoved: { id: 1, ifDefinedAt: 1 },
  });
  assert.is(altered.queues.get('orders')?.catalogOffset, 2);
  assert.equal(
    altered.changesSince(0)?.map(({ offset }) => offset),
    [1, 2],
    'no partition is notified',
  );
  altered.apply(4, { groupRemoved: { id: 1, ifDefinedAt: 2 } });
  assert.is(altered.queues.get('orders'), undefined);
});

test('a conditional definition neither undoes a newer one nor restores a deleted queue', () => {
  const again = queue('orders', { id: 1, ifDefinedAt: 1 });
  const altered = { ...options, leaseMs: 7_000 };
  const update = queue('orders', { id: 1, options: altered });
  assert.is(
    stateOf({ epochStart: {} }, queue('orders'), again).queues.get('orders')?.catalogOffset,
    2,
  );
  const late = stateOf({ epochStart: {} }, queue('orders'), update, again).queues.get('orders');
  assert.is(late?.catalogOffset, 2);
  assert.is(late?.options.leaseMs, 7_000);
  const removal = { groupRemoved: { id: 1, ifDefinedAt: 1 } };
  assert.is(
    stateOf({ epochStart: {} }, queue('orders'), removal, again).queues.get('orders'),
    undefined,
  );
  assert.is(
    stateOf({ epochStart: {} }, queue('orders'), again, removal).queues.get('orders')?.id,
    1,
  );
});

test('a queue removed and created again is another queue, and late changes of the first are void', () => {
  const state = stateOf(
    { epochStart: {} },
    queue('orders'),
    { groupRemoved: { id: 1 } },
    queue('orders'),
    queue('orders', { id: 1, options: { ...options, leaseMs: 1, maxAttempts: 1 } }),
    { groupRemoved: { id: 1 } },
  );
  assert.is(state.queues.get('orders')?.id, 3);
  assert.equal(state.queues.get('orders')?.options, options);
  assert.is(state.groupById(1), undefined);
  assert.equal(namesOf(state), ['orders']);
  assert.is(state.queues.size, 1);
});

test('the first of two creations of a name wins, and the id shows the second writer that it lost', () => {
  const state = stateOf(
    { epochStart: {} },
    queue('orders', { owner: 'ada' }),
    queue('orders', { owner: 'bob' }),
    user('ada', { passwordHash: 'first' }),
    user('ada', { passwordHash: 'second' }),
  );
  assert.is(state.queues.get('orders')?.id, 1);
  assert.is(state.queues.get('orders')?.owner, 'ada');
  assert.is(state.user('ada')?.id, 3);
  assert.is(state.user('ada')?.passwordHash, 'first');
});

test('queues are iterated in order of creation and their names in code-unit order', () => {
  const state = stateOf(
    queue('b'),
    queue('a'),
    queue('B'),
    { groupRemoved: { id: 1 } },
    queue('a'),
  );
  assert.equal(
    [...state.queues.values()].map(({ name }) => name),
    ['b', 'B', 'a'],
  );
  assert.equal(namesOf(state), ['B', 'a', 'b']);
  state.apply(5, queue('_'));
  assert.equal(namesOf(state), ['B', '_', 'a', 'b']);
  assert.is(state.queues.indexFrom('a'), 2);
  assert.is(state.queues.indexFrom('aa'), 3);
});

test('a topic with a subscription cannot be removed, and a subscription needs its topic', () => {
  const topic: IEntry = {
    topicDefined: { name: 'orders', owner: 'ada', options: {}, createdAt: 1, partitions: 2 },
  };
  const removed: IEntry = { topicRemoved: { id: 0 } };
  const state = stateOf(
    topic,
    queue('audit', { filter: 'orders/#' }),
    queue('all', { filter: '*/new' }),
    removed,
  );
  assert.is(state.topics.get('orders')?.partitions, 2);
  state.apply(4, { groupRemoved: { id: 1 } });
  state.apply(5, removed);
  assert.is(state.topics.get('orders'), undefined);
  state.apply(6, queue('audit', { filter: 'orders/#' }));
  assert.is(state.subscriptions.get('audit'), undefined);
  assert.is(state.subscriptions.get('all')?.id, 2);
});

test('names that mean something to JavaScript are names like any other', () => {
  const state = stateOf(
    queue('__proto__'),
    user('constructor'),
    opened('toString', 'constructor', 1),
  );
  assert.is(state.queues.get('__proto__')?.id, 0);
  assert.is(state.queues.get('hasOwnProperty'), undefined);
  assert.is(state.user('constructor')?.id, 1);
  assert.is(state.user('toString'), undefined);
  assert.equal(
    state.sessions.of('constructor').map(({ id }) => id),
    ['toString'],
  );
});

test('a user is changed by name and id, and a change of a user that is not there is void', () => {
  const state = stateOf(
    { epochStart: {} },
    user('ada'),
    user('ada', { id: 1, passwordHash: 'new', disabled: true, createdAt: 99 }),
    user('bob', { id: 1 }),
  );
  assert.equal(state.user('ada'), {
    kind: 'user',
    id: 1,
    name: 'ada',
    passwordHash: 'new',
    admin: false,
    disabled: true,
    createdAt: 1,
  });
  assert.is(state.user('bob'), undefined);
  assert.is(state.users.size, 1);
});

test("a user's sessions keep the order in which they were opened, refreshed or not", () => {
  const state = stateOf(
    user('ada'),
    user('bob'),
    opened('one', 'ada', 1),
    opened('two', 'ada', 2),
    opened('his', 'bob', 3),
    refreshed('one', 'ada', 1, 4),
  );
  assert.equal(
    state.sessions.of('ada').map(({ id }) => id),
    ['one', 'two'],
  );
  state.apply(6, ended('one'));
  assert.equal(
    state.sessions.of('ada').map(({ id }) => id),
    ['two'],
  );
  assert.is(state.sessions.get('one'), undefined);
  assert.equal(state.sessions.of('nobody'), []);
});

test('a refresh does not revive a session that has ended', () => {
  const state = stateOf(
    user('ada'),
    opened('s', 'ada', 1),
    ended('s'),
    refreshed('s', 'ada', 1, 2),
  );
  assert.is(state.sessions.get('s'), undefined);
  assert.equal(state.sessions.of('ada'), []);
});

test('the first of two refreshes with the same token wins', () => {
  const state = stateOf(
    user('ada'),
    opened('s', 'ada', 1),
    refreshed('s', 'ada', 1, 2),
    refreshed('s', 'ada', 1, 3),
    refreshed('s', 'bob', 2, 4),
    opened('s', 'ada', 5),
  );
  assert.equal(state.sessions.get('s')?.refreshHash, bytes(2));
  assert.equal(state.sessions.get('s')?.previousHash, bytes(1));
  assert.is(state.sessions.get('s')?.user, 'ada');
});

test('nobody has a session without being a user', () => {
  assert.is(stateOf(opened('s', 'ghost', 1)).sessions.get('s'), undefined);
});

test('the cluster is defined once, and signing keys are kept oldest first', () => {
  const key = (id: string, first: number): IEntry => ({
    signingKeyDefined: {
      id,
      algorithm: 'EdDSA',
      privateKey: bytes(first),
      publicKey: bytes(first),
      createdAt: 1,
    },
  });
  assert.is(stateOf().cluster, undefined);
  const state = stateOf(
    { clusterDefined: { id: 'c1', partitions: 32, leaseSecret: bytes(7) } },
    { clusterDefined: { id: 'c2', partitions: 1 } },
    key('k2', 2),
    key('k1', 1),
    key('k2', 3),
  );
  assert.equal(state.cluster, { id: 'c1', partitions: 32, leaseSecret: new Uint8Array(bytes(7)) });
  assert.equal(
    state.signingKeys().map(({ id, privateKey }) => [id, ...privateKey]),
    [
      ['k2', 2],
      ['k1', 1],
    ],
  );
});

test('a replaced signing key leaves the state and the checkpoint, and a late replacement is ignored', () => {
  const key = (id: string, replaces = ''): IEntry => ({ signingKeyDefined: { id, replaces } });
  const state = stateOf(
    key('a'),
    key('b'),
    key('c', 'a'),
    key('late', 'a'),
    key('d', 'c'),
    key('c', 'a'),
  );
  assert.equal(
    state.signingKeys().map(({ id }) => id),
    ['d'],
  );
  assert.equal(
    state.takeDirtyParts().flatMap(({ group, state }) => (state ? group : [])),
    [4],
  );
});

test('an entry of a data partition has no place in the catalog', () => {
  assert.throws(() => stateOf({ message: { stream: 1 } }), /entry 0 has no place in the catalog/);
  stateOf({ epochStart: {} }, { trimmed: { below: 1 } });
});

test('a record copies its bytes from the log row', () => {
  const row = Buffer.from(Entry.encode(opened('s', 'ada', 7)).finish());
  const state = stateOf(user('ada'));
  state.apply(1, Entry.decode(row));
  row.fill(0);
  assert.equal(state.sessions.get('s')?.refreshHash, bytes(7));
});

test('only changed parts are taken, once, and what was removed has no state', () => {
  const state = stateOf(user('ada'), queue('a'), queue('b'));
  state.takeDirtyParts();
  assert.equal(state.takeDirtyParts(), []);
  state.apply(3, queue('b', { id: 2 }));
  state.apply(4, { groupRemoved: { id: 1 } });
  state.apply(5, queue('a', { id: 1 }));
  assert.equal(
    state.takeDirtyParts().map(({ group, state }) => [group, state !== undefined]),
    [
      [1, false],
      [2, true],
    ],
  );
});

// Uses few names, ids and hashes, so that entries conflict: taken names, changes to deleted
// records, late refreshes.
const names = fc.constantFrom('a', 'b', 'Z');
const small = fc.nat(12);
const sessions = fc.constantFrom('s1', 's2', 's3');
const keys = fc.constantFrom('k1', 'k2', 'k3');
const anyEntry: fc.Arbitrary<IEntry> = fc.oneof(
  fc.record({ name: names, id: small, leaseMs: small }).map(({ name, id, leaseMs }) => ({
    groupDefined: { id, name, owner: name, options: { leaseMs, maxAttempts: 1 }, createdAt: 5 },
  })),
  names.map((name) => queue(name)),
  small.map((id) => ({ groupRemoved: { id } })),
  names.map((name) => user(name)),
  fc
    .record({ name: names, id: small, disabled: fc.boolean() })
    .map((userDefined) => ({ userDefined })),
  fc
    .record({ id: sessions, user: names, hash: fc.nat(3) })
    .map((s) => opened(s.id, s.user, s.hash)),
  fc
    .record({ id: sessions, user: names, from: fc.nat(3), to: fc.nat(3) })
    .map((s) => refreshed(s.id, s.user, s.from, s.to)),
  sessions.map(ended),
  fc.record({ id: keys, createdAt: small }).map((signingKeyDefined) => ({ signingKeyDefined })),
  fc.record({ id: keys, replaces: keys }).map((signingKeyDefined) => ({ signingKeyDefined })),
  fc.constant<IEntry>({ clusterDefined: { id: 'c', partitions: 4 } }),
  fc.constant<IEntry>({ epochStart: {} }),
);

/** Returns the results of all queries of a catalog state. */
function everythingOf(state: CatalogState) {
  return {
    cluster: state.cluster,
    featureLevel: state.featureLevel,
    queues: [...state.queues.values()],
    sorted: [...state.queues.sorted()],
    users: [...state.users.values()],
    sessions: [...state.sessions.values()],
    sessionsByUser: ['a', 'b', 'Z'].map((name) => state.sessions.of(name)),
    keys: state.signingKeys(),
  };
}

/** Keeps parts as a store does: the newest state of each, in no particular order. */
class StoredCheckpoint {
  header = new Uint8Array();
  readonly parts = new Map<number, Uint8Array>();

  save(catalogState: CatalogState): void {
    this.header = new Uint8Array(catalogState.header());
    for (const { group, state } of catalogState.takeDirtyParts()) {
      if (state) {
        this.parts.set(group, new Uint8Array(state));
      } else {
        this.parts.delete(group);
      }
    }
  }

  load(): CatalogState {
    const state = new CatalogState();
    state.apply(0, queue('left over'));
    state.queues.sorted();
    state.restore(
      this.header,
      [...this.parts].reverse().map(([group, state]) => ({ group, state })),
    );
    return state;
  }
}

test('a checkpoint of changed parts and the rest of the log give the state of the whole log', async () => {
  const logged = fc.oneof({ arbitrary: anyEntry, weight: 10 }, fc.constant(raised(2)));
  await fc.assert(
    fc.property(
      fc.array(logged, { maxLength: 60 }),
      fc.array(fc.nat(60)),
      (entries, checkpointsAt) => {
        const whole = new CatalogState();
        let resumed = new CatalogState();
        const stored = new StoredCheckpoint();
        entries.forEach((entry, offset) => {
          const row = Entry.encode(entry).finish();
          whole.apply(offset, entry);
          resumed.apply(offset, Entry.decode(row));
          if (offset % 3 === 0) {
            resumed.queues.sorted(); // from here on kept sorted
          }
          if (!checkpointsAt.includes(offset)) {
            return;
          }
          stored.save(resumed);
          resumed = stored.load();
        });
        assert.equal(everythingOf(resumed), everythingOf(whole));
        assert.is(resumed.hash(), whole.hash());
      },
    ),
    { numRuns: 300 },
  );
});

test('states that differ in anything that can be asked have different hashes', async () => {
  await fc.assert(
    fc.property(
      fc.array(anyEntry, { maxLength: 20 }),
      fc.array(anyEntry, { maxLength: 20 }),
      (left, right) => {
        const a = stateOf(...left);
        const b = stateOf(...right);
        const same = JSON.stringify(everythingOf(a)) === JSON.stringify(everythingOf(b));
        assert.is(a.hash() === b.hash(), same);
      },
    ),
  );
});

test('at most one queue has a name, and every view shows the same queues', async () => {
  await fc.assert(
    fc.property(fc.array(anyEntry, { maxLength: 60 }), (entries) => {
      const state = stateOf(...entries);
      const queues = [...state.queues.values()];
      assert.equal(namesOf(state), queues.map(({ name }) => name).sort());
      for (const record of queues) {
        assert.is(state.groupById(record.id), record);
        assert.is(state.queues.get(record.name), record);
      }
      for (const session of state.sessions.values()) {
        assert.ok(state.sessions.of(session.user).includes(session));
      }
    }),
  );
});

const raised = (level: number): IEntry => ({ featureLevelRaised: { level } });

test('the feature level begins at 1 and never falls', () => {
  assert.is(stateOf().featureLevel, 1);
  assert.is(stateOf(raised(2), raised(1)).featureLevel, 2);
});

test('a feature level of a later release stops the state machine, in the log and in a checkpoint', () => {
  const advice = /feature level 99.*Upgrade this node/;
  const part = { group: 3, state: Entry.encode(raised(99)).finish() };
  assert.throws(() => stateOf(raised(99)), advice);
  assert.throws(() => new CatalogState().restore(new Uint8Array(), [part]), advice);
  assert.not(isKnownEntry(raised(99)));
});

test('a new owner survives an update that was written before the change', () => {
  const state = new CatalogState();
  const changed = { ownerChanged: { id: 1, owner: 'bob' } };
  state.apply(1, { groupDefined: { name: 'bills', owner: 'ada' } });
  state.apply(2, changed);
  state.apply(3, { groupDefined: { id: 1, name: 'bills', owner: 'ada' } });
  assert.is(state.queues.get('bills')?.owner, 'bob');
  state.apply(4, { groupRemoved: { id: 1 } });
  state.apply(5, changed);
  assert.is(state.queues.size, 0);
});

test.run();
