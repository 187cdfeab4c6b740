import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { defaultGroupOptions } from '../groups/group-options.ts';
import { PartitionLog } from '../log/partition-log.ts';
import type { ReplyValue } from '../partition/input-and-effect-types.ts';
import { CatalogLeader } from './catalog-leader.ts';
import { CatalogState } from './catalog-state.ts';

const queue = (more: object = {}): IEntry => ({
  groupDefined: { name: 'bills', owner: 'ada', options: defaultGroupOptions, ...more },
});
const grant = (user: string, pattern = 'bills'): IEntry => ({
  grantDefined: { user, grant: { pattern, rights: ['consume'] } },
});

/** A leader whose entries are committed when the test says so. */
class Leader {
  readonly state = new CatalogState();
  readonly #machine: CatalogLeader;
  readonly #replies = new Map<number, ReplyValue>();
  #id = 0;

  constructor() {
    const log = new PartitionLog(this.state);
    log.beginLeaderEpoch(1, 0);
    this.#machine = new CatalogLeader(log);
    this.commit();
  }

  append(entry: IEntry): number {
    this.#id += 1;
    this.#step({ type: 'append', id: this.#id, entry });
    return this.#id;
  }

  commit(): void {
    this.#step({ type: 'committed', end: this.#machine.log.logEnd });
  }

  replyTo(id: number): ReplyValue | undefined {
    return this.#replies.get(id);
  }

  get granted(): readonly string[] {
    return this.state.grants.sorted().map(({ name }) => name);
  }

  #step(input: Parameters<CatalogLeader['step']>[0]): void {
    for (const effect of this.#machine.step(input, 1)) {
      if (effect.type === 'reply') {
        this.#replies.set(effect.id, effect.value);
      }
    }
  }
}

test('a removal ends the grants for exactly the name, also those that were appended just before it', () => {
  const leader = new Leader();
  for (const entry of [queue(), grant('bob'), grant('eve', 'bills*')]) {
    leader.append(entry);
  }
  leader.commit();
  leader.append(grant('late'));
  const removal = leader.append({ groupRemoved: { id: 1 } });
  leader.commit();
  assert.equal(leader.granted, ['eve/bills*']);
  assert.equal(
    leader.replyTo(removal),
    { type: 'done', count: 5 },
    'the response names the removal',
  );
});

test('a removal that the state machine will ignore ends no grants', () => {
  const leader = new Leader();
  for (const entry of [queue(), grant('bob')]) {
    leader.append(entry);
  }
  leader.commit();
  leader.append(queue({ id: 1 }));
  leader.append({ groupRemoved: { id: 1, ifDefinedAt: 1 } });
  leader.commit();
  assert.ok(leader.state.queues.get('bills'));
  assert.equal(leader.granted, ['bob/bills']);
});

const topic: IEntry = { topicDefined: { name: 'bills', owner: 'eve', partitions: 1 } };
const subscription = queue({ name: 'audit', filter: 'bills/#' });

for (const { title, stored, uncommitted, granted } of [
  {
    title: 'keeps its grants if an uncommitted subscription saves it',
    stored: [],
    uncommitted: subscription,
    granted: ['bob/bills'],
  },
  {
    title: 'loses its grants if the removal of its last subscription is uncommitted',
    stored: [subscription],
    uncommitted: { groupRemoved: { id: 3 } },
    granted: [],
  },
]) {
  test(`a topic that is being removed ${title}`, () => {
    const leader = new Leader();
    for (const entry of [topic, grant('bob'), ...stored]) {
      leader.append(entry);
    }
    leader.commit();
    for (const entry of [uncommitted, { topicRemoved: { id: 1 } }]) {
      leader.append(entry);
    }
    leader.commit();
    assert.is(leader.state.topics.size, granted.length);
    assert.equal(leader.granted, granted);
  });
}

test('a private queue cannot share its name with a granted topic of another owner, even an uncommitted one', () => {
  for (const [stored, uncommitted] of [
    [topic, grant('bob')],
    [grant('bob'), topic],
  ] as const) {
    const leader = new Leader();
    leader.append(stored);
    leader.commit();
    leader.append(uncommitted);
    const reply = leader.replyTo(leader.append(queue({ options: { private: true } })));
    assert.is(reply?.type === 'refused' && reply.refused, 'forbidden');
  }
});

test('of two new users whose names differ only by case the second is refused, also while the first is being stored', () => {
  const leader = new Leader();
  leader.append({ userDefined: { name: 'lead' } });
  for (const name of ['LEAD', 'lead']) {
    const reply = leader.replyTo(leader.append({ userDefined: { name } }));
    assert.is(reply?.type === 'refused' && reply.refused, 'user_exists');
  }
  leader.commit();
  assert.is(leader.state.users.size, 1);
});

test.run();
