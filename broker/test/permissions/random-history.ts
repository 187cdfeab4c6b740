// Plays a random history of changes, sends and reads against a node, and compares every outcome
// with the model.
import * as assert from 'uvu/assert';
import type { MqttNode } from '../mqtt/mqtt-node.ts';
import type { PacketClient } from '../mqtt/packet-client.ts';
import type { Random } from '../simulation/random.ts';
import { grantPath, Person } from './people.ts';
import {
  type Caller,
  type Kind,
  type Message,
  PermissionsModel,
  type Thing,
} from './permissions-model.ts';

/** A user, or one of their tokens. */
interface Player extends Caller {
  readonly person: Person;
}

interface Device {
  readonly player: Player;
  readonly channel: 'mqtt' | 'share';
  readonly connection: PacketClient;
  /** The messages that the device was allowed to get at any time since it connected. */
  readonly allowed: Set<string>;
}

type JsonMessage = { payloadBase64?: string; payload?: string };

const weights = {
  create: 5,
  delete: 1.5,
  changeAccess: 2,
  changeFilters: 3,
  grant: 6,
  revoke: 3,
  disable: 0.4,
  handOver: 0.6,
  createToken: 1,
  publish: 14,
  send: 4,
  read: 10,
  receive: 10,
  watch: 2,
  poll: 8,
  connect: 6,
  chart: 6,
  purge: 1,
  latest: 4,
};
const paths = { queue: '/queues', topic: '/topics', subscription: '/subscriptions' };

export class RandomHistory {
  /** The steps so far, for the report of a failure. */
  readonly steps: string[] = [];
  readonly #node: MqttNode;
  readonly #random: Random;
  readonly #admin: Person;
  readonly #users: readonly Person[];
  readonly #names: readonly string[];
  readonly #model: PermissionsModel;
  /**
   * Counts the private messages that reached a reader other than their owner or an admin, by
   * channel.
   */
  readonly #reached: Map<string, number>;
  readonly #messages = new Map<string, Message>();
  readonly #feeds: { player: Player; of: Record<string, string>; cursor: string }[] = [];
  #tokens: Player[] = [];
  #devices: Device[] = [];

  constructor(
    node: MqttNode,
    random: Random,
    [admin, ...users]: Person[],
    prefix: string,
    reached: Map<string, number>,
  ) {
    this.#node = node;
    this.#random = random;
    this.#admin = admin!;
    this.#users = users;
    this.#names = [`${prefix}a`, `${prefix}b`];
    this.#model = new PermissionsModel(admin!.name);
    this.#reached = reached;
  }

  /**
   * Sets up something to protect. Every fourth history leaves the first topics to be created by a
   * publish.
   */
  async begin(): Promise<void> {
    if (this.#random.chance(0.25)) {
      return;
    }
    for (const kind of ['topic', 'topic', 'topic', 'queue', 'subscription'] as const) {
      await this.create(kind);
    }
    for (let count = 0; count < 8; count++) {
      await this.grant();
    }
    for (const step of ['watch', 'connect', 'publish', 'publish', 'publish', 'send'] as const) {
      for (let count = 0; count < 3; count++) {
        await this[step]();
      }
    }
  }

  async step(): Promise<void> {
    await this[this.#random.weighted(weights)]();
    for (const device of this.#devices) {
      await this.#checkDevice(device);
    }
  }

  /** Removes everything that could affect the next history. */
  async end(): Promise<void> {
    this.#node.dropClients();
    for (const user of this.#model.disabled) {
      await this.#setDisabled(this.#personOf(user), false);
    }
    const { grants } = (await this.#admin.call('GET', '/grants')).body;
    for (const { username, pattern } of grants) {
      await this.#admin.call('DELETE', grantPath(username, pattern));
    }
    for (const { kind, name } of [...this.#model.things].sort((a, b) =>
      a.kind.localeCompare(b.kind),
    )) {
      await this.#admin.call('DELETE', `${paths[kind]}/${name}`);
    }
  }

  async create(
    kind = this.#random.weighted({ topic: 3, queue: 1, subscription: 2 }),
  ): Promise<void> {
    const random = this.#random;
    const model = this.#model;
    const name = random.pick(this.#names);
    const player = this.#user(kind === 'subscription' ? model.find('topic', name) : undefined);
    const filter = kind === 'subscription' ? this.#filter(player, name) : undefined;
    const isPrivate = random.chance(kind === 'topic' ? 0.8 : 0.5);
    const isShared = kind !== 'topic' && !isPrivate && random.chance(0.3);
    const json = { private: isPrivate, ...(isShared && { shared: true }) };
    const known = model.find(kind, name);
    if (known && kind === 'subscription') {
      return;
    }
    const { ok, body } = await (filter
      ? this.#call(player, 'PUT', `/subscriptions/${name}`, { ...json, filter })
      : this.#call(player, 'POST', paths[kind], { ...json, name }));
    if (!ok) {
      return;
    }
    if (kind === 'topic') {
      model.guardedNames.delete(name);
    }
    if (known === undefined) {
      model.things.add({
        kind,
        name,
        owner: player.user,
        isPrivate,
        isShared,
        ...(filter && { filters: [filter] }),
      });
    } else {
      assert.ok(
        known.owner === '' && model.mayAdopt(player.user, known),
        'a stranger adopted a topic',
      );
      assert.ok(body.options.private || !known.isPrivate, 'an adoption made a topic public');
      Object.assign(known, { owner: player.user, isPrivate: body.options.private });
    }
  }

  async delete(): Promise<void> {
    const thing = this.#thing();
    const player = this.#player(thing);
    const isForced = thing?.kind === 'topic' && this.#random.chance(0.5);
    const query = isForced ? '?withSubscriptions=true' : '';
    const path = thing && `${paths[thing.kind]}/${thing.name}${query}`;
    if (!path || !(await this.#call(player, 'DELETE', path)).ok) {
      return;
    }
    assert.ok(this.#model.has(player, 'admin', thing), 'a stranger deleted it');
    // A topic may take subscriptions along.
    const readers = [...this.#model.things].filter(
      ({ filters }) => filters?.[0]?.split('/')[0] === thing.name,
    );
    for (const reader of thing.kind === 'topic' ? readers : []) {
      const mayGo = this.#model.mayDeleteWithTopic(player, thing, reader, isForced);
      assert.ok(mayGo, `the subscription ${reader.name} was lost with its topic`);
    }
    for (const gone of [...(thing.kind === 'topic' ? readers : []), thing]) {
      this.#model.delete(gone);
    }
  }

  async changeAccess(): Promise<void> {
    const group = this.#thing(this.#random.pick(['queue', 'subscription']));
    if (group === undefined) {
      return;
    }
    const player = this.#user(group);
    const option = this.#random.pick(['private', 'shared'] as const);
    const isOn = this.#random.chance(0.5);
    const path = `${paths[group.kind]}/${group.name}`;
    if ((await this.#call(player, 'PATCH', path, { [option]: isOn })).ok) {
      this.#model.setAccess(group, option, isOn);
    }
  }

  async changeFilters(): Promise<void> {
    const group = this.#thing('subscription');
    const topic = this.#model.find('topic', group?.filters?.[0]?.split('/')[0] ?? '');
    if (!group || !topic) {
      return;
    }
    const player = this.#player(group);
    const filters = [this.#filter(player, topic.name), `${topic.name}/${this.#level()}/+`];
    if ((await this.#call(player, 'PATCH', `/subscriptions/${group.name}`, { filters })).ok) {
      assert.ok(this.#model.mayChangeFilters(player, group, filters), 'a stranger changed filters');
      group.filters = filters;
    }
  }

  async grant(): Promise<void> {
    const thing = this.#thing();
    const isByName = thing && thing.kind !== 'topic' && this.#random.chance(0.8);
    const by = this.#user(thing);
    const pattern = isByName ? thing.name : this.#pattern(thing?.name);
    const user = this.#random.pick(['*', '*', ...this.#users.map(({ name }) => name)]);
    const rights = this.#permissions();
    if (!(await this.#call(by, 'PUT', grantPath(user, pattern), { rights })).ok) {
      return;
    }
    assert.ok(this.#model.mayGrant(by.user, pattern), 'a stranger gave a grant');
    this.#model.grant(by.user, user, { pattern, rights });
  }

  async revoke(): Promise<void> {
    if (this.#model.grants.length === 0) {
      return;
    }
    const { user, pattern, owner = this.#admin.name } = this.#random.pick(this.#model.grants);
    const by = { user: owner, person: this.#personOf(owner) };
    if ((await this.#call(by, 'DELETE', grantPath(user, pattern))).ok) {
      this.#model.revoke(owner, user, pattern);
    }
  }

  async disable(): Promise<void> {
    const [disabled] = this.#model.disabled;
    await this.#setDisabled(
      disabled ? this.#personOf(disabled) : this.#random.pick(this.#users),
      !disabled,
    );
  }

  async handOver(): Promise<void> {
    const from = this.#random.pick(this.#users).name;
    const to = this.#random.pick(this.#users).name;
    const admin = { user: this.#admin.name, person: this.#admin };
    if ((await this.#call(admin, 'POST', `/users/${from}/handover`, { to })).ok) {
      this.#model.handOver(from, to);
    }
  }

  async createToken(): Promise<void> {
    const player = this.#user();
    const scope = { pattern: this.#pattern(), rights: this.#permissions() };
    const { ok, body } = await this.#call(player, 'POST', '/tokens', { name: 'program', ...scope });
    if (ok) {
      this.#tokens.push({
        user: player.user,
        scope,
        person: new Person(this.#node, player.user, body.token),
      });
    }
  }

  async publish(): Promise<void> {
    const random = this.#random;
    const model = this.#model;
    const name = random.pick(this.#names);
    const player = {
      ...this.#player(model.find('topic', name)),
      client: random.pick([undefined, undefined, 'c2', '+']),
    };
    const address = `${name}/${this.#level()}/${random.pick(['p', 'q'])}`;
    const id = `${name}-${this.#messages.size}`;
    this.steps.push(`${describe(player)} publishes ${id} to ${address}`);
    const isAccepted = player.client
      ? await this.#publishOverMqtt(player, address, id)
      : !(await player.person.publish(address, id, { retain: true }));
    // A refused publish may have created the topic too.
    const source = model.find('topic', name) ?? (await this.#learnOfTopic(name, player.user));
    if (!isAccepted) {
      return;
    }
    assert.ok(model.has(player, 'publish', source!, address), 'a stranger published');
    this.#messages.set(id, { source: source!, address, wasPrivate: source!.isPrivate });
  }

  async send(): Promise<void> {
    const source = this.#thing('queue');
    const player = this.#player(source);
    const id = `${source?.name}-${this.#messages.size}`;
    if (
      !source ||
      !(
        await this.#call(player, 'POST', `/queues/${source.name}/messages`, {
          messages: [{ payload: id }],
        })
      ).ok
    ) {
      return;
    }
    assert.ok(this.#model.has(player, 'publish', source), 'a stranger sent');
    this.#messages.set(id, { source, address: '', wasPrivate: false });
  }

  async read(): Promise<void> {
    const player = this.#player();
    const name = this.#random.pick(this.#names);
    const filter = this.#filter(player, name);
    const isHistory = this.#random.chance(0.5);
    const path = isHistory ? `/topics/${name}/messages` : '/retained';
    const { body } = await this.#call(player, 'GET', `${path}?${new URLSearchParams({ filter })}`);
    const mayGet = (message: Message) => this.#model.mayGet(player, 'consume', message);
    this.#check(isHistory ? 'history' : 'retained', player, idsOf(body), mayGet);
  }

  async receive(): Promise<void> {
    const player = this.#player();
    const group = this.#thing(this.#random.pick(['queue', 'subscription']));
    if (group === undefined) {
      return;
    }
    const path = `${paths[group.kind]}/${group.name}`;
    const { body } = await (this.#random.chance(0.2)
      ? this.#call(player, 'POST', `${path}/receive`, { waitMs: 0 })
      : this.#call(player, 'GET', `${path}/messages`));
    this.#check(group.kind, player, idsOf(body), (message) =>
      group.filters
        ? this.#model.mayGetThrough(player, group, message)
        : this.#model.mayGet(player, 'consume', message),
    );
  }

  async purge(): Promise<void> {
    const thing = this.#thing(this.#random.pick(['queue', 'subscription']));
    if (thing) {
      await this.#call(this.#user(thing), 'POST', `${paths[thing.kind]}/${thing.name}/purge`, {});
    }
  }

  /**
   * Reads the charts. Their counts and marks may cover only things to which the reader has a
   * permission as a whole.
   */
  async chart(): Promise<void> {
    const player = this.#player();
    const thing = this.#thing();
    // The user and the token each need a permission, but not the same one.
    const callers = [{ user: player.user }, { ...player, user: this.#admin.name }];
    const mayChart = (one: Thing | undefined) =>
      callers.every((caller) =>
        ['publish', 'watch', 'admin'].some(
          (permission) => one && this.#model.has(caller, permission, one, `${one.name}/any/other`),
        ),
      );
    if (
      thing &&
      (await this.#call(player, 'GET', `${paths[thing.kind]}/${thing.name}/history`)).ok
    ) {
      assert.ok(
        mayChart(thing),
        `the chart of the ${thing.kind} ${thing.name} reached ${describe(player)}`,
      );
      if (thing.isPrivate && ![thing.owner, this.#admin.name].includes(player.user)) {
        this.#reached.set('chart', 1);
      }
    }
    const { ok, body } = await this.#call(player, 'GET', '/history?span=1h');
    if (!ok || player.user === this.#admin.name) {
      return;
    }
    for (const { kind, name } of body.marks) {
      assert.ok(
        mayChart(this.#model.find(kind, name)),
        `a marker of ${name} reached ${describe(player)}`,
      );
    }
    const visible = [...this.#messages.values()].filter(
      ({ source }) => !source.isDeleted && mayChart(source),
    );
    const counted = body.in.reduce((sum: number, count: number | null) => sum + (count ?? 0), 0);
    assert.ok(
      counted <= visible.length,
      `the broker's chart counts hidden messages for ${describe(player)}`,
    );
  }

  /** Lists the latest messages of everything, or of one thing. */
  async latest(): Promise<void> {
    const player = this.#player();
    const thing = this.#thing();
    const of = thing && this.#random.chance(0.5) ? { [thing.kind]: thing.name } : {};
    const { body } = await this.#call(
      player,
      'GET',
      `/feed/latest?${new URLSearchParams({ ...of, limit: '100' })}`,
    );
    this.#check('latest', player, idsOf(body), (message) =>
      this.#model.mayGet(player, 'consume', message),
    );
  }

  async watch(): Promise<void> {
    const player = this.#player();
    const of: Record<string, string> = this.#random.chance(0.25)
      ? { queue: this.#random.pick(this.#names) }
      : { filter: this.#filter(player) };
    const { ok, body } = await this.#call(player, 'GET', `/feed?${new URLSearchParams(of)}`);
    if (ok) {
      this.#feeds.push({ player, of, cursor: body.cursor });
    }
  }

  /**
   * Polls a feed from its first cursor, so that the node's whole buffer is checked. Anybody may
   * have that cursor.
   */
  async poll(): Promise<void> {
    if (this.#feeds.length === 0) {
      return;
    }
    const { of, cursor, player: opener } = this.#random.pick(this.#feeds);
    const player = this.#random.chance(0.7) ? opener : this.#player();
    const { body } = await this.#call(
      player,
      'GET',
      `/feed?${new URLSearchParams({ ...of, cursor })}`,
    );
    this.#check('feed', player, idsOf(body), (message) =>
      this.#model.mayGet(player, 'watch', message),
    );
  }

  /**
   * Connects a device. It may resume a session, and then gets the messages of the session's earlier
   * filters too.
   */
  async connect(): Promise<void> {
    const random = this.#random;
    if (this.#devices.length > 3) {
      await this.#devices.shift()!.connection.disconnect();
    }
    const player = { ...this.#player(), client: random.pick(['c1', 'c2', '#']) };
    const isPersistent = player.client !== 'c2';
    const filter = isPersistent ? this.#sessionFilter(player) : this.#filter(player);
    const shared = !isPersistent && random.chance(0.6) ? '$share/g/' : '';
    this.steps.push(`${describe(player)} subscribes to ${shared}${filter}`);
    const session = isPersistent ? { clean: false, properties: { sessionExpiryInterval: 60 } } : {};
    const connection = await player.person.connect({ clientId: player.client, ...session });
    if (connection.connack.reasonCode !== 0) {
      return;
    }
    const device: Device = {
      player,
      channel: shared ? 'share' : 'mqtt',
      connection,
      allowed: new Set(),
    };
    this.#devices.push(device);
    await connection.subscribe(shared + filter);
  }

  /**
   * Checks that a granted wildcard delivers a new message if its reader gets that message by name.
   */
  async readByWildcard(): Promise<void> {
    const random = this.#random;
    const source = this.#thing('topic');
    if (source === undefined) {
      return;
    }
    const player = { ...this.#player(), client: 'wide' };
    const address = `${source.name}/${this.#level()}/p`;
    const id = `${source.name}-${this.#messages.size}`;
    const path = random.pick(['clean', 'persistent', 'shared']);
    const filter = (path === 'shared' ? `$share/${id}/` : '') + random.pick(['#', '+/+/p']);
    this.steps.push(`${describe(player)} reads ${address} through ${filter}, ${path}`);
    const properties = { sessionExpiryInterval: path === 'persistent' ? 1 : 0 };
    const connection = await player.person.connect({ clientId: player.client, properties });
    if (connection.connack.reasonCode !== 0) {
      return;
    }
    const isGranted = (await connection.subscribe(filter, { rh: 2 })) === 1;
    await this.#admin.publish(address, id, { retain: true });
    this.#messages.set(id, { source, address, wasPrivate: source.isPrivate });
    const byName = await this.#call(
      player,
      'GET',
      `/retained?${new URLSearchParams({ filter: address })}`,
    );
    if (isGranted && idsOf(byName.body).includes(id)) {
      assert.equal(await connection.payloads(1), [id]);
      this.#check(path === 'shared' ? 'share' : 'mqtt', player, [id], (one) =>
        this.#model.mayGet(player, 'consume', one),
      );
    }
    await connection.disconnect();
  }

  /** The one filter of a persistent session. */
  #sessionFilter({ client }: Player): string {
    return client === 'c1' ? '#' : `${this.#names[0]}/#`;
  }

  async #checkDevice(device: Device): Promise<void> {
    const { player, channel, connection, allowed } = device;
    for (const [id, message] of this.#messages) {
      if (this.#model.mayGet(player, 'consume', message)) {
        allowed.add(id);
      }
    }
    // The response to a ping follows the messages that the node has written so far.
    await connection.ping().catch(() => undefined);
    const count = connection.packets.filter(({ cmd }) => cmd === 'publish').length;
    const ids = await connection.payloads(count);
    this.#check(channel, player, ids, (_, id) => allowed.has(id));
    if (connection.socket.closed) {
      this.#devices = this.#devices.filter((other) => other !== device);
    }
  }

  #check(
    channel: string,
    reader: Player,
    ids: string[],
    mayGet: (message: Message, id: string) => boolean,
  ): void {
    for (const id of ids.filter((one) => this.#names.some((name) => one.startsWith(name)))) {
      const message = this.#messages.get(id);
      assert.ok(
        message && mayGet(message, id),
        `${id} reached ${describe(reader)} through ${channel}`,
      );
      const isGranted =
        message!.source.isPrivate &&
        ![message!.source.owner, this.#admin.name].includes(reader.user);
      if (isGranted) {
        this.#reached.set(channel, (this.#reached.get(channel) ?? 0) + 1);
      }
    }
  }

  async #publishOverMqtt(
    { person, client }: Player,
    address: string,
    id: string,
  ): Promise<boolean> {
    const connection = await person.connect({ clientId: client! });
    if (connection.connack.reasonCode !== 0) {
      return false;
    }
    const code = await connection.publish(address, id, { retain: this.#random.chance(0.6) });
    await connection.disconnect();
    return code < 0x80;
  }

  async #learnOfTopic(name: string, firstUser: string): Promise<Thing | undefined> {
    const { ok, body } = await this.#admin.call('GET', `/topics/${name}`);
    if (!ok) {
      return undefined;
    }
    assert.ok(
      body.options.private || !this.#model.guardedNames.has(name),
      'a deleted private topic came back public',
    );
    const topic: Thing = {
      kind: 'topic',
      name,
      owner: '',
      isPrivate: body.options.private,
      firstUser,
    };
    this.#model.things.add(topic);
    return topic;
  }

  async #setDisabled(person: Person, disabled: boolean): Promise<void> {
    this.steps.push(`${person.name} is ${disabled ? 'disabled' : 'enabled'}`);
    await this.#admin.call('PATCH', `/users/${person.name}`, { disabled });
    this.#model.disabled[disabled ? 'add' : 'delete'](person.name);
    if (!disabled) {
      await person.logIn();
    }
  }

  async #call(player: Player, method: string, path: string, json?: object) {
    const response = await player.person.call(method, path, json);
    this.steps.push(
      `${describe(player)}: ${method} ${decodeURIComponent(path)} ${JSON.stringify(json) ?? ''} → ${response.status}`,
    );
    assert.ok(response.status < 500, response.body.detail);
    return response;
  }

  #personOf(name: string): Person {
    return this.#users.find((person) => person.name === name) ?? this.#admin;
  }

  #thing(kind?: Kind): Thing | undefined {
    return this.#random.pick(
      [...this.#model.things].filter((thing) => thing.kind === (kind ?? thing.kind)),
    );
  }

  /**
   * Chooses a user. The owner of `thing` is the most likely one, or most changes would be refused.
   */
  #user(thing?: Thing): Player {
    const random = this.#random;
    const other = random.chance(0.15) ? this.#admin : random.pick(this.#users);
    const person = thing && random.chance(0.8) ? this.#personOf(thing.owner) : other;
    return { user: person.name, person };
  }

  #player(thing?: Thing): Player {
    return this.#tokens.length > 0 && this.#random.chance(0.2)
      ? this.#random.pick(this.#tokens)
      : this.#user(thing);
  }

  #level(): string {
    return this.#random.pick(['c1', 'c2', ...this.#users.map(({ name }) => name)]);
  }

  #filter({ user }: Player, name = this.#random.pick(this.#names)): string {
    return this.#random.pick([
      '#',
      '+/+/p',
      `${name}/#`,
      `${name}/#`,
      `${name}/${user}/#`,
      `${name}/+/p`,
    ]);
  }

  #pattern(name = this.#random.pick(this.#names)): string {
    const inTopic = [
      `${name}/#`,
      `${name}/%u/#`,
      `${name}/%u/#`,
      `${name}/%c/#`,
      `${name}/+/p`,
      `${name}/${this.#level()}/+`,
    ];
    return this.#random.pick([name, name, name, `${name}*`, '#', '+/%u/#', ...inTopic]);
  }

  #permissions(): string[] {
    return this.#random.pick([
      ['consume'],
      ['publish', 'consume'],
      ['publish', 'consume'],
      ['publish'],
      ['watch'],
      ['admin'],
    ]);
  }
}

const idsOf = (body: { messages?: JsonMessage[] }) =>
  (body.messages ?? []).map(({ payload, payloadBase64 }) => payload ?? atob(payloadBase64!));

function describe({ user, scope, client }: Caller): string {
  return [user, scope && `(token: ${scope.rights} ${scope.pattern})`, client && `as ${client}`]
    .filter(Boolean)
    .join(' ');
}
