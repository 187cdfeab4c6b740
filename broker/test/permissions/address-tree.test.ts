import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { AddressPage } from '../../../proto/http/topics.ts';
import { type MqttNode, withMqttNode } from '../mqtt/mqtt-node.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import { grantPath, Person, signUp } from './people.ts';
import { type Caller, PermissionsModel, type Thing } from './permissions-model.ts';

const stepsPerHistory = 100;
const [from = 0, until = from + 1] = process.env.SEEDS?.split('-').map(Number) ?? [0, 3];
const weights = {
  create: 2,
  delete: 0.4,
  purge: 0.3,
  grant: 4,
  revoke: 1.5,
  createToken: 1,
  publish: 12,
  list: 10,
};

type Reader = Caller & { readonly person: Person };

/**
 * A random history of topics, grants and messages, in which every tree is compared with the model.
 */
class TreeHistory {
  readonly steps: string[] = [];
  /** The number of trees that had some addresses of a private topic, but not all. */
  partialTrees = 0;
  readonly #model = new PermissionsModel('boss');
  /** The latest payload of each address. */
  readonly #latest = new Map<string, string>();
  readonly #node: MqttNode;
  readonly #random: Random;
  readonly #boss: Person;
  readonly #users: readonly Person[];
  readonly #readers: Reader[];

  constructor(node: MqttNode, random: Random, people: readonly Person[]) {
    this.#node = node;
    this.#random = random;
    this.#boss = people[0]!;
    this.#users = people.slice(1);
    this.#readers = people.map((person) => ({ user: person.name, person }));
  }

  async create(): Promise<void> {
    const name = this.#name();
    const owner = this.#random.pick(this.#users);
    const isPrivate = this.#random.chance(0.8);
    const json = { name, private: isPrivate, partitions: this.#random.pick([1, 3]) };
    if ((await this.#call(owner, 'POST', '/topics', json)).ok) {
      this.#model.things.add({ kind: 'topic', name, owner: owner.name, isPrivate });
    }
  }

  async delete(name = this.#name()): Promise<void> {
    const topic = this.#model.find('topic', name);
    if (topic === undefined) {
      return;
    }
    await this.#call(this.#boss, 'DELETE', `/topics/${name}`);
    this.#model.delete(topic);
    this.#forget(name);
  }

  async purge(): Promise<void> {
    const name = this.#name();
    await this.#call(this.#boss, 'POST', `/topics/${name}/purge`);
    this.#forget(name);
  }

  async grant(): Promise<void> {
    const user = this.#random.pick(['*', ...this.#users.map(({ name }) => name)]);
    const rule = this.#rule();
    if (
      (await this.#call(this.#boss, 'PUT', grantPath(user, rule.pattern), { rights: rule.rights }))
        .ok
    ) {
      this.#model.grant('boss', user, rule);
    }
  }

  async revoke(grant = this.#random.pick(this.#model.grants)): Promise<void> {
    if (grant === undefined) {
      return;
    }
    await this.#call(this.#boss, 'DELETE', grantPath(grant.user, grant.pattern));
    this.#model.revoke('boss', grant.user, grant.pattern);
  }

  async createToken(): Promise<void> {
    const person = this.#random.pick(this.#users);
    const scope = this.#rule();
    const { ok, body } = await this.#call(person, 'POST', '/tokens', { name: 'program', ...scope });
    if (ok) {
      this.#readers.push({
        user: person.name,
        scope,
        person: new Person(this.#node, person.name, body.token),
      });
    }
  }

  async publish(): Promise<void> {
    const address = `${this.#name()}/${this.#level()}/${this.#random.pick(['p', 'q'])}`;
    const payload = `${this.steps.length}`;
    this.steps.push(`publish ${payload} to ${address}`);
    if (!(await this.#boss.publish(address, payload, { retain: this.#random.chance(0.3) }))) {
      this.#latest.set(address, payload);
    }
  }

  async list(): Promise<void> {
    const reader = this.#random.pick(this.#readers);
    const under = this.#random.pick([
      undefined,
      undefined,
      this.#name(),
      `${this.#name()}/${this.#level()}`,
    ]);
    const search = this.#random.pick(['', '', '/p']);
    const path = `/addresses?${new URLSearchParams({ ...(under && { under }), search, values: '3' })}`;
    const { rows = [], addresses = 0 }: Partial<AddressPage> = await waitUntil(
      'the tree is read',
      async () => {
        const { body } = await this.#call(reader.person, 'GET', path);
        return body.incomplete === undefined && body;
      },
    );
    const wanted = [...this.#latest.keys()].filter(
      (one) => one.startsWith(under ?? '') && one.includes(search),
    );
    const allowed = wanted
      .filter((one) => this.#model.has(reader, 'consume', this.#topicOf(one), one))
      .sort();
    const leaves = rows.filter(({ open }) => open === undefined);
    assert.equal(
      leaves.map(({ address, values }) => [address, atob(values[0]!.payloadBase64)]),
      allowed.map((address) => [address, this.#latest.get(address)]),
    );
    // A branch must not reveal hidden addresses by its name or its count.
    assert.is(addresses, allowed.length);
    for (const row of rows.filter(({ open }) => open)) {
      assert.is(row.addresses, allowed.filter((one) => one.startsWith(`${row.address}/`)).length);
    }
    const hidden = wanted.filter((one) => !allowed.includes(one)).map((one) => this.#topicOf(one));
    if (allowed.some((one) => hidden.includes(this.#topicOf(one)))) {
      this.partialTrees += 1;
    }
  }

  async end(): Promise<void> {
    for (const grant of this.#model.grants) {
      await this.revoke(grant);
    }
    for (const { name } of this.#model.things) {
      await this.delete(name);
    }
  }

  #call(person: Person, method: string, path: string, json?: object) {
    this.steps.push(
      `${person.name}: ${method} ${decodeURIComponent(path)} ${JSON.stringify(json) ?? ''}`,
    );
    return person.call(method, path, json);
  }

  #forget(topic: string): void {
    for (const address of this.#latest.keys()) {
      if (address.startsWith(`${topic}/`)) {
        this.#latest.delete(address);
      }
    }
  }

  #topicOf(address: string): Thing {
    return this.#model.find('topic', address.split('/')[0]!)!;
  }

  #name(): string {
    return this.#random.pick(['ta', 'tb']);
  }

  #level(): string {
    return this.#random.pick(['x', ...this.#users.map(({ name }) => name)]);
  }

  #rule() {
    const name = this.#name();
    const parts = [
      `${name}/%u/#`,
      `${name}/%c/#`,
      `${name}/+/p`,
      `${name}/${this.#level()}/+`,
      '+/%u/#',
    ];
    const pattern = this.#random.pick([name, 't*', '#', ...parts, ...parts]);
    return {
      pattern,
      rights: [this.#random.pick(['consume', 'consume', 'consume', 'publish', 'watch'])],
    };
  }
}

test('in random histories, the address tree has exactly the addresses that its reader may read', () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    const users = ['ann', 'bob', 'cid'].map((name) => signUp(node, name));
    const people = await Promise.all([signUp(node, 'boss', { admin: true }), ...users]);
    let partialTrees = 0;
    for (let seed = from; seed < until; seed++) {
      const random = new Random(seed);
      const history = new TreeHistory(node, random, people);
      try {
        for (const step of ['create', 'create', 'create', 'grant', 'grant'] as const) {
          await history[step]();
        }
        for (let step = 0; step < stepsPerHistory; step++) {
          await history[random.weighted(weights)]();
        }
      } catch (error) {
        console.error(
          [
            ...history.steps,
            `Repeat with: SEEDS=${seed} npm test -- permissions/address-tree`,
          ].join('\n'),
        );
        throw error;
      }
      await history.end();
      partialTrees += history.partialTrees;
    }
    assert.ok(partialTrees > 0 || process.env.SEEDS, 'no history tried an address grant');
  }));

test.run();
