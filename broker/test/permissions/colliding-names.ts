// Three users work with a small pool of names. After each step, nobody may have lost a message or a
// membership through another.
import * as assert from 'uvu/assert';
import { shareKeyOf } from '../../router/mqtt/share-group-lookup.ts';
import { type MqttNode, numbers } from '../mqtt/mqtt-node.ts';
import type { PacketClient } from '../mqtt/packet-client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { Random } from '../simulation/random.ts';
import { grantPath, type Person } from './people.ts';

interface Topic {
  readonly name: string;
  readonly owner: Person;
  /** The users who may read it. All are there if it is public. */
  readonly readers: Set<Person>;
  readonly isPrivate: boolean;
}

/** A persistent session with one `$share` filter. */
interface Member {
  readonly person: Person;
  readonly client: string;
  readonly share: string;
  /** The name of the subscription that it got when it joined. */
  readonly subscription: string;
}

/**
 * A confirmed message in one subscription, and the members who have had the permission to it ever
 * since.
 */
interface Debt {
  readonly id: string;
  readonly subscription: string;
  readonly topic: Topic;
  creditors: Member[];
}

const weights = {
  createTopic: 3,
  deleteTopic: 0.5,
  createGroup: 3,
  deleteGroup: 1,
  openSubscription: 1,
  changePermission: 3,
  changeQuota: 2,
  join: 5,
  leave: 1.5,
  publish: 10,
  work: 3,
};
const stays = { clean: false, properties: { sessionExpiryInterval: 600 } };
const isOfBroker = ({ subscription }: Member) => subscription.includes('.share-');

export class CollidingNames {
  /** The steps so far, for the report of a failure. */
  readonly steps: string[] = [];
  /** The number of messages that a member was owed, and got. */
  paid = 0;
  readonly #node: MqttNode;
  readonly #random: Random;
  readonly #people: readonly Person[];
  readonly #level: string;
  readonly #names: readonly string[];
  readonly #topics = new Map<string, Topic>();
  /** The owners of queues and subscriptions, by their REST path. */
  readonly #owners = new Map<string, Person>();
  readonly #full = new Set<Person>();
  readonly #sources = new Map<string, Topic>();
  readonly #delivered = new Set<string>();
  #members: Member[] = [];
  #debts: Debt[] = [];

  constructor(node: MqttNode, random: Random, people: readonly Person[], prefix: string) {
    this.#node = node;
    this.#random = random;
    this.#people = people;
    this.#level = prefix;
    this.#names = [`${prefix}a`, `${prefix}b`];
  }

  async step(): Promise<void> {
    await this[this.#random.weighted(weights)](
      this.#random.pick(this.#people),
      this.#random.pick(this.#names),
    );
    const { router } = this.#node;
    for (const member of this.#members) {
      if (!isOfBroker(member) && !(await this.#mayStay(member))) {
        await this.#end(member);
      }
    }
    for (const _ of numbers(this.#random.pick([1, 1, 4]))) {
      await router.shareGroupLifecycle.check();
    }
    await router.quotas.countBytes();
    for (const debt of this.#debts) {
      debt.creditors = debt.creditors.filter(
        (one) => this.#members.includes(one) && debt.topic.readers.has(one.person),
      );
    }
    for (const [name, members] of Map.groupBy(
      this.#members.filter(isOfBroker),
      (one) => one.subscription,
    )) {
      const payer = () => router.sessions.log.catalog.subscriptions.get(name)?.maker;
      await waitUntil(`a member pays for ${name}`, () =>
        members.some(({ person }) => person.name === payer()),
      );
    }
  }

  /** Collects all debts, and removes what could affect the next history. */
  async end(): Promise<void> {
    await this.#work(this.#members);
    for (const member of this.#members) {
      await this.#end(member);
    }
    for (const [path, owner] of this.#owners) {
      await owner.call('DELETE', path);
    }
    for (const person of this.#full) {
      await this.changeQuota(person);
    }
  }

  async createTopic(owner: Person, name: string): Promise<void> {
    const isPrivate = this.#random.chance(0.7);
    if (
      !(await this.#call(owner, 'POST', '/topics', {
        name,
        private: isPrivate,
        partitions: this.#random.between(1, 2),
      }))
    ) {
      return;
    }
    this.#topics.set(name, {
      name,
      owner,
      isPrivate,
      readers: new Set(isPrivate ? [owner] : this.#people),
    });
  }

  async deleteTopic(_: Person, name: string): Promise<void> {
    const topic = this.#topics.get(name);
    if (!topic || !(await this.#call(topic.owner, 'DELETE', `/topics/${name}`))) {
      return;
    }
    this.#topics.delete(name);
    if (topic.isPrivate) {
      topic.readers.clear();
    }
    this.#debts = this.#debts.filter((debt) => debt.topic !== topic);
    for (const member of this.#members) {
      if (member.share.endsWith(`/${name}/${this.#level}`)) {
        await this.#end(member);
      }
    }
  }

  /**
   * Creates a queue or subscription. The name must keep its meaning for the SQS workers of other
   * owners.
   */
  async createGroup(owner: Person, given: string): Promise<void> {
    const name = this.#random.chance(0.2) ? shareKeyOf(`$share/${given}/${this.#filter()}`) : given;
    const kind = this.#random.pick(['queue', 'subscription', 'subscription']);
    const path = `/${kind}s/${name}`;
    const others = this.#people.filter((person) => person !== owner);
    const meanings = () =>
      Promise.all(
        others.map((one) =>
          this.#node.router.queueDefinitions.findKind({ user: one.name, admin: false }, name),
        ),
      );
    const before = await meanings();
    if (this.#owners.has(path)) {
      return;
    }
    const options = { private: this.#random.chance(0.4) };
    const isCreated = await (kind === 'queue'
      ? this.#call(owner, 'POST', '/queues', { name, ...options })
      : this.#call(owner, 'PUT', path, { filter: this.#filter(), ...options }));
    if (!isCreated) {
      return;
    }
    this.#owners.set(path, owner);
    for (const [at, now] of (await meanings()).entries()) {
      const isOwn = this.#owners.get(`/${before[at]}s/${name}`) === owner;
      if (before[at] && !isOwn) {
        assert.is(now, before[at], `the SQS worker of ${others[at]!.name} was redirected`);
      }
    }
  }

  async deleteGroup(): Promise<void> {
    const [path, owner] = this.#random.pick([...this.#owners]) ?? [];
    if (!path) {
      return;
    }
    await this.#call(owner!, 'DELETE', path);
    this.#owners.delete(path);
  }

  async openSubscription(_: Person, name: string): Promise<void> {
    const owner = this.#owners.get(`/subscriptions/${name}`);
    if (owner) {
      await this.#call(owner, 'PATCH', `/subscriptions/${name}`, { private: false });
    }
  }

  /** Gives or removes the permission to all addresses of a private topic. */
  async changePermission(person: Person, name: string): Promise<void> {
    const topic = this.#topics.get(name);
    if (!topic?.isPrivate || topic.owner === person) {
      return;
    }
    const path = grantPath(person.name, `${name}/#`);
    if (topic.readers.delete(person)) {
      assert.ok(await this.#call(topic.owner, 'DELETE', path));
    } else if (await this.#call(topic.owner, 'PUT', path, { rights: ['consume'] })) {
      topic.readers.add(person);
    }
  }

  /** Gives a user a quota that any message fills, or removes it. */
  async changeQuota(person: Person): Promise<void> {
    if (!this.#full.delete(person)) {
      this.#full.add(person);
    }
    this.steps.push(`${person.name} has ${this.#full.has(person) ? 'a full' : 'no'} quota`);
    await this.#node.call('PATCH', `/users/${person.name}`, {
      maxBytes: Number(this.#full.has(person)),
    });
  }

  async join(person: Person, group: string): Promise<void> {
    const filter = this.#filter();
    const isAllowed =
      filter.startsWith('+') || this.#topics.get(filter.split('/')[0]!)?.readers.has(person);
    if (!isAllowed) {
      return;
    }
    const member = {
      person,
      client: `${this.#level}-${this.steps.length}`,
      share: `$share/${group}/${filter}`,
    };
    this.steps.push(`${person.name} joins ${member.share} as ${member.client}`);
    const connection = await person.connect({ clientId: member.client, ...stays });
    assert.is(
      await connection.subscribe(member.share),
      1,
      'a user with the permission was refused',
    );
    await connection.disconnect();
    this.#members.push({ ...member, subscription: (await this.#subscriptionOf(member))! });
  }

  async leave(): Promise<void> {
    if (this.#members.length > 0) {
      await this.#end(this.#random.pick(this.#members));
    }
  }

  async publish(_: Person, name: string): Promise<void> {
    const topic = this.#topics.get(name);
    if (topic === undefined) {
      return;
    }
    const id = `${name}-${this.#sources.size}`;
    this.#sources.set(id, topic);
    const refusal = await topic.owner.publish(`${name}/${this.#level}`, id);
    this.steps.push(`${topic.owner.name} publishes ${id} → ${refusal ?? 'confirmed'}`);
    if (refusal) {
      return assert.ok(this.#full.has(topic.owner), 'an owner without a quota was stopped');
    }
    for (const [subscription, members] of Map.groupBy(
      this.#members,
      (member) => member.subscription,
    )) {
      const first = members[0]!;
      const isWide = first.share.includes('/+/') && (isOfBroker(first) || !topic.isPrivate);
      if (!isWide && !first.share.endsWith(`/${name}/${this.#level}`)) {
        continue;
      }
      this.#debts.push({ id, subscription, topic, creditors: members });
      if (members.every(({ person }) => this.#full.has(person)) && isOfBroker(first)) {
        this.#debts = this.#debts.filter((debt) => debt.subscription !== subscription);
      }
    }
  }

  work(): Promise<void> {
    return this.#work(this.#members.filter(() => this.#random.chance(0.5)));
  }

  /** Connects members until they have got all messages that any of them is owed. */
  async #work(members: readonly Member[]): Promise<void> {
    this.steps.push(`these members work: ${members.map(({ client }) => client)}`);
    const connections = await Promise.all(
      members.map(({ person, client }) => person.connect({ clientId: client, ...stays })),
    );
    const open = () =>
      this.#debts.filter(({ creditors }) => creditors.some((one) => members.includes(one)));
    const isDone = async () => {
      for (const [at, connection] of connections.entries()) {
        await this.#take(members[at]!, connection);
      }
      return open().length === 0;
    };
    let failure: unknown;
    const seen = () => open().map(({ id, subscription }) => `${id} in ${subscription}`);
    await waitUntil(
      'no confirmed message is lost',
      () => isDone().catch((error) => (failure = error)),
      { seen },
    );
    if (failure) {
      throw failure;
    }
    for (const connection of connections) {
      await connection.disconnect();
    }
  }

  async #take({ person, subscription }: Member, connection: PacketClient): Promise<void> {
    await connection.ping();
    for (const id of await connection.payloads(connection.packets.length)) {
      assert.ok(this.#sources.get(id)!.readers.has(person), `${id} reached ${person.name}`);
      assert.not.ok(
        this.#delivered.has(`${subscription} ${id}`),
        `${id} was delivered twice in ${subscription}`,
      );
      this.#delivered.add(`${subscription} ${id}`);
      const left = this.#debts.filter(
        (debt) => debt.id !== id || debt.subscription !== subscription,
      );
      this.paid += this.#debts.length - left.length;
      this.#debts = left;
    }
  }

  /**
   * Whether a member of a user's subscription can stay. The owner may delete it, or lose the
   * permission to its topic.
   */
  async #mayStay({ person, subscription }: Member): Promise<boolean> {
    return (await person.call('GET', `/subscriptions/${subscription}/messages?limit=1`)).ok;
  }

  async #subscriptionOf({ person, share }: Pick<Member, 'person' | 'share'>): Promise<string> {
    const { sessions, sharedSubscriptions } = this.#node.router;
    const actor = {
      user: person.name,
      admin: false,
      grants: sessions.log.catalog.grants.of(person.name),
    };
    return (await sharedSubscriptions.find(actor, share)).name;
  }

  async #end(member: Member): Promise<void> {
    this.#members = this.#members.filter((other) => other !== member);
    await this.#call(member.person, 'DELETE', `/clients/${member.person.name}/${member.client}`);
  }

  #filter(): string {
    return `${this.#random.pick(['+', '+', ...this.#names])}/${this.#level}`;
  }

  async #call(person: Person, method: string, path: string, json?: object): Promise<boolean> {
    const { ok, status, body } = await person.call(method, path, json);
    this.steps.push(
      `${person.name}: ${method} ${decodeURIComponent(path)} ${JSON.stringify(json) ?? ''} → ${status}`,
    );
    assert.ok(status < 500, body.detail);
    return ok;
  }
}
