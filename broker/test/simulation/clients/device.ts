import { positionOf } from '../checks/send-ledger.ts';
import { reachesNaively } from '../models/naive-filter.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import type { NaivePublished } from '../models/naive-topics.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { type Participant, sleepRandomly, type World } from '../world.ts';
import { DeviceConnection, qosAt, type Receiver } from './device-connection.ts';

interface Cluster {
  readonly world: World;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly models: ReadonlyMap<number, NaivePartition>;
}

/** A QoS 2 message of the device that has had no PUBCOMP yet. */
interface Outgoing {
  readonly name: string;
  readonly text: string;
  isReceived: boolean;
}

const filters = ['#', '*/a', 'topic-0/#', 'topic-1/#', 'topic-2/*', 'meter-0/#', 'meter-1/#'];

/**
 * An MQTT client with a persistent session and a will. It moves between nodes, changes its filters
 * and publishes at QoS 2. It must get each subscribed message in order and as often as its QoS
 * says, unless the session counts it as dropped.
 */
export class Device implements Participant, Receiver {
  readonly name: string;
  readonly #cluster: Cluster;
  readonly #world: World;
  readonly #random: Random;
  /** The confirmed filters, each with the messages that were published before its SUBACK. */
  readonly #filters = new Map<string, ReadonlySet<NaivePublished>>();
  readonly #received = new Set<string>();
  /** The highest offset received from each partition, without delayed messages. */
  readonly #newest = new Map<number, number>();
  /** The packet ids of received QoS 2 messages that have had no PUBREL yet. */
  readonly #unreleased = new Set<number>();
  readonly #outgoing = new Map<number, Outgoing>();
  #session = 0;
  /** The will of the previous connection, if it must be published before the next CONNACK. */
  #owedWill: string | undefined;
  #texts = 0;

  constructor(name: string, cluster: Cluster, random: Random) {
    this.name = name;
    this.#cluster = cluster;
    this.#world = cluster.world;
    this.#random = random;
  }

  async run(): Promise<void> {
    while (!this.#world.isEnding) {
      const connection = await this.#connect();
      for (let steps = this.#random.between(1, 15); steps > 0 && connection.isOpen; steps--) {
        await this.#act(connection);
      }
      const ending = this.#random.pick(['disconnect', 'break', 'vanish']);
      if (ending === 'disconnect') {
        this.#owedWill = undefined;
      }
      if (ending === 'vanish') {
        connection.cut();
      } else {
        void connection.close(ending === 'break');
      }
    }
    await this.#finish();
  }

  onPublish(id: string, qos: number, packetId: number): void {
    if (qos === 2 && this.#unreleased.has(packetId)) {
      return;
    }
    if (qos === 2) {
      this.#unreleased.add(packetId);
    }
    const { ledger } = this.#world;
    const [partition, offset] = positionOf(id);
    const isDelayed = this.#cluster.models.get(partition)!.publishedAt(offset)!.dueAt > 0;
    ledger.checks += 1;
    if (this.#received.has(id) && qos !== 1) {
      ledger.report('doubled', `${this.name} got ${id} twice at QoS ${qos}`);
    }
    if (!this.#received.has(id) && !isDelayed) {
      if (offset < (this.#newest.get(partition) ?? 0)) {
        ledger.report('out of order', `${this.name} got ${id} late`);
      }
      this.#newest.set(partition, offset);
    }
    this.#received.add(id);
  }

  onRelease(packetId: number): void {
    this.#unreleased.delete(packetId);
  }

  get #published(): NaivePublished[] {
    return [...this.#cluster.models.values()].flatMap(({ published }) => [...published]);
  }

  async #connect(): Promise<DeviceConnection> {
    for (;;) {
      await sleepRandomly(this.#world, this.#random, this.#random.pick([10, 600]));
      const node = this.#random.pick([...this.#cluster.nodes.values()]);
      const connection = new DeviceConnection(this.#world, node, this.#random, this);
      const { name, text } = this.#compose();
      const message = { name, payload: Buffer.from(text), qos: 1, retain: false } as const;
      const will = { message, delayMs: this.#random.pick([0, 0, 300]) };
      const settings = {
        client: this.name,
        from: node.name,
        cleanStart: false,
        expiryMs: 3_600_000,
        will,
      };
      if (!(await connection.open(settings))) {
        continue;
      }
      // The model learns of a commit after the step in which it happens.
      await this.#world.time.wait(0);
      this.#checkResumed(connection.session!.id);
      this.#owedWill = will.delayMs === 0 ? text : undefined;
      for (const packetId of this.#outgoing.keys()) {
        void this.#publish(connection, packetId);
      }
      return connection;
    }
  }

  #checkResumed(session: number): void {
    const { ledger } = this.#world;
    this.#session ||= session;
    if (session !== this.#session) {
      ledger.report('lost', `${this.name} lost its session`);
    }
    if (
      this.#owedWill === undefined ||
      this.#published.some(({ payload }) => payload === this.#owedWill)
    ) {
      return;
    }
    ledger.report('lost', `the will ${this.#owedWill} was not published before the next CONNACK`);
  }

  /** Invents a message. The ledger then allows it in the log, at most once. */
  #compose(): Outgoing {
    const { ledger, time } = this.#world;
    const name = `meter-${this.#random.between(0, 1)}/a`;
    const text = `${this.name}/${this.#texts++}`;
    ledger.sendAsked(text, { target: name, dueAt: 0, dedupId: undefined, at: time.now });
    ledger.sendUnknown(text);
    return { name, text, isReceived: false };
  }

  async #act(connection: DeviceConnection): Promise<void> {
    const packetId = this.#random.between(1, 3);
    if (this.#filters.size === 0 || this.#random.chance(0.2)) {
      await this.#toggleFilter(connection);
    } else if (!this.#outgoing.has(packetId)) {
      this.#outgoing.set(packetId, this.#compose());
      void this.#publish(connection, packetId);
    }
    await sleepRandomly(this.#world, this.#random, this.#random.pick([10, 300]));
  }

  async #toggleFilter(connection: DeviceConnection): Promise<void> {
    const filter = this.#random.pick(filters);
    this.#checkCollected();
    const written = filter.replaceAll('*', '+');
    const removed = this.#filters.delete(filter) ? [written] : [];
    const added =
      removed.length > 0
        ? []
        : [{ filter: written, qos: 2, flags: 0, subscriptionId: 0, routes: [filter] }];
    const isDone = await connection.call(() =>
      connection.session!.subscribe(added, removed).then(() => true),
    );
    await this.#world.time.wait(0);
    if (!isDone) {
      void connection.close(true);
    } else if (added.length > 0) {
      this.#filters.set(filter, new Set(this.#published));
    }
  }

  /** Runs the remaining steps of a QoS 2 publish, as far as the connection lasts. */
  async #publish(connection: DeviceConnection, packetId: number): Promise<void> {
    const outgoing = this.#outgoing.get(packetId)!;
    const session = connection.session!;
    let partition: number | undefined;
    if (!outgoing.isReceived) {
      const exactlyOnce = { session: session.id, sessionEpoch: session.epoch, packetId };
      const message = {
        name: outgoing.name,
        payload: Buffer.from(outgoing.text),
        qos: 2,
        retain: false,
        exactlyOnce,
      } as const;
      const [result] =
        (await connection.call(({ mqttTopics }) =>
          mqttTopics.publish(this.#world.actor, [message]),
        )) ?? [];
      await sleepRandomly(this.#world, this.#random, 50);
      if (!connection.isOpen || result === undefined || 'error' in result) {
        return;
      }
      this.#world.ledger.recordSendResult(outgoing.text, result);
      outgoing.isReceived = true;
      partition = result.partition;
    }
    const isReleased = await connection.call(() =>
      session.release(packetId, partition).then(() => true),
    );
    if (isReleased && connection.isOpen) {
      this.#outgoing.delete(packetId);
    }
  }

  /**
   * Receives the backlog and leaves. In half of the runs the backlog stays, for the audit of the
   * stores.
   */
  async #finish(): Promise<void> {
    const drains = this.#random.chance(0.5);
    const counts = () =>
      [...this.#cluster.models.values()].map(({ inboxes }) => inboxes.countsOf(this.#session));
    const hasBacklog = () =>
      this.#unreleased.size > 0 || counts().some(({ waiting, inFlight }) => waiting + inFlight > 0);
    let connection = await this.#connect();
    while (this.#outgoing.size > 0 || (drains && hasBacklog())) {
      await this.#world.time.wait(100);
      if (!connection.isOpen) {
        connection = await this.#connect();
      }
    }
    await connection.close(false);
    this.#checkCollected();
    for (const [partition, model] of this.#cluster.models) {
      this.#checkAcked(partition, model);
    }
  }

  /**
   * Checks that the session has collected each message that was published while a matching filter
   * was confirmed.
   */
  #checkCollected(): void {
    const isWanted = (one: NaivePublished) =>
      [...this.#filters].some(
        ([filter, earlier]) => !earlier.has(one) && reachesNaively(filter, one),
      );
    for (const [partition, { published, inboxes }] of this.#cluster.models) {
      const missed = [...published].find(
        (one) => !inboxes.get(this.#session)?.states.has(one.offset) && isWanted(one),
      );
      if (missed) {
        this.#world.ledger.report(
          'missed',
          `${this.name} did not collect ${partition}-${missed.offset}`,
        );
      }
    }
  }

  #checkAcked(partition: number, model: NaivePartition): void {
    for (const [offset, state] of model.inboxes.get(this.#session)?.states ?? []) {
      const { isPrivate, topic } = model.publishedAt(offset)!;
      const isOwed = state === 'acked' && qosAt(offset) > 0 && !(isPrivate && topic.isRemoved);
      const id = `${partition}-${offset}`;
      if (isOwed && !this.#received.has(id)) {
        this.#world.ledger.report('lost', `${this.name} never got the acked ${id}`);
      }
    }
  }
}
