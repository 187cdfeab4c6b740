import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { type CommandRule, ScenarioError, type ScenarioWorld } from '../../replication/scenario.ts';
import { type DiskCopy, emptyDisk } from '../simulated-disk.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';
import { linkCommands } from './link-commands.ts';
import { ScenarioClient } from './scenario-client.ts';
import { scheduleCommands } from './schedule-commands.ts';
import { zoneCommands } from './zone-commands.ts';

/** Timeout of every wait in a scenario. */
const patienceMs = 60_000;
/** The partition that holds the scenarios' queues. */
const partition = 1;
/** Selects the node events for a scenario's trace. Clients add their own lines. */
const isShown = new RegExp(
  `^(record ${partition}:|n\\d+ (gives up|takes|reports|has partition ${partition}))`,
);

type Run = (...given: string[]) => void | Promise<void>;

/**
 * Runs the commands of a cluster scenario. There are no random faults, and any anomaly fails the
 * scenario.
 */
export class ClusterScenario implements ScenarioWorld {
  readonly trace: string[] = [];
  readonly rules: readonly CommandRule[];
  #simulation: Simulation | undefined;
  readonly #clients = new Map<string, ScenarioClient>();
  readonly #composed = new Map<string, number>();
  readonly #isolated = new Set<string>();
  readonly #copies = new Map<string, DiskCopy>();
  /** Number of `meanwhile` commands in progress. */
  #underWay = 0;

  constructor() {
    const ofSchedules = scheduleCommands(
      () => this.#built,
      (line) => this.trace.push(line),
    );
    this.rules = [
      ...ofSchedules,
      ...linkCommands(() => this.#built),
      ...zoneCommands(() => this.#built),
      ...this.#ofCluster(),
      ...this.#ofNodes(),
      ...this.#ofClients(),
      ...this.#ofWaiting(),
    ].map(({ pattern, run }) => ({ pattern, run: (...given) => this.#watched(run, given) }));
  }

  #ofCluster(): CommandRule[] {
    return [
      {
        pattern: 'cluster of COUNT, COPIES copies, MIN in sync',
        run: (nodes, ...shape) => this.#build(nodes, '0', ...shape),
      },
      {
        pattern: 'cluster of COUNT and MORE to come, COPIES copies, MIN in sync',
        run: (...shape) => this.#build(...shape),
      },
      {
        pattern:
          'cluster of COUNT and MORE to come, COPIES copies, MIN in sync, PARTITIONS partitions',
        run: (...shape) => this.#build(...shape),
      },
      { pattern: 'power fails', run: () => this.#failPower() },
      { pattern: 'isolate NODE', run: (name) => this.#isolate(this.#node(name)) },
      { pattern: 'heal', run: () => this.#heal() },
      { pattern: 'drain NODE', run: (name) => this.#built.coordinator.drain(name!, true) },
      { pattern: 'end drain of NODE', run: (name) => this.#built.coordinator.drain(name!, false) },
      {
        pattern: 'let NODE lead through NODE',
        run: (leader, name) => this.#until(this.#lead(leader!, this.#node(name))),
      },
      { pattern: 'bury NODE', run: (name) => this.#bury(this.#node(name)) },
      { pattern: 'drain every queue through every node', run: () => this.#end() },
    ];
  }

  #ofNodes(): CommandRule[] {
    return [
      { pattern: 'start NODE alone', run: (name) => this.#each(name, (node) => node.start(true)) },
      { pattern: 'start MANY', run: (names) => this.#each(names, (node) => node.start()) },
      { pattern: 'crash MANY', run: (names) => this.#each(names, (node) => node.crash(true)) },
      { pattern: 'stop NODE', run: (name) => this.#until(this.#node(name).stop()) },
      { pattern: 'pause NODE', run: (name) => this.#node(name).pause() },
      { pattern: 'resume NODE', run: (name) => this.#resume(this.#node(name)) },
      { pattern: 'set the clock of NODE by MINUTES min', run: this.#setClock },
      { pattern: 'wipe NODE', run: (name) => this.#downNode(name).disk.replace(emptyDisk()) },
      {
        pattern: 'copy disk of NODE',
        run: (name) => void this.#copies.set(name!, this.#node(name).disk.copy()),
      },
      {
        pattern: 'damage message NUMBER of QUEUE on NODE',
        run: (number, queue, name) =>
          this.#damage(this.#node(name), partition, `${queue} ${number}`),
      },
      {
        pattern: 'damage the catalog on NODE',
        run: (name) => this.#damage(this.#node(name), catalogPartition, ''),
      },
      { pattern: 'NODE lies about the leader epoch', run: (name) => this.#lie(this.#node(name)) },
      { pattern: 'revert NODE to its copy', run: (name) => this.#revert(this.#node(name)) },
    ];
  }

  /**
   * Client commands. With the prefix `meanwhile`, the scenario continues without waiting for the
   * response.
   */
  #ofClients(): CommandRule[] {
    const rules: { pattern: string; run: (...given: string[]) => Promise<void> }[] = [
      {
        pattern: 'create QUEUE through NODE',
        run: (queue, name) => this.#create(queue!, this.#node(name)),
      },
      {
        pattern: 'NAME sends COUNT to QUEUE through NODE',
        run: (who, count, queue, name) =>
          this.#client(who).send(Number(count), queue!, this.#node(name)),
      },
      {
        pattern: 'NAME sends COUNT numbered to QUEUE through NODE',
        run: (who, count, queue, name) =>
          this.#client(who).send(Number(count), queue!, this.#node(name), true),
      },
      {
        pattern: 'NAME repeats that through NODE',
        run: (who, name) => this.#client(who).repeat(this.#node(name)),
      },
      {
        pattern: 'NAME sends COUNT one by one to QUEUE through NODE',
        run: (who, count, queue, name) =>
          this.#client(who).sendOneByOne(Number(count), queue!, this.#node(name)),
      },
      {
        pattern: 'NAME receives COUNT of QUEUE at NODE',
        run: (who, count, queue, name) =>
          this.#client(who).receive(Number(count), queue!, this.#node(name)),
      },
      {
        pattern: 'NAME takes COUNT of QUEUE at NODE',
        run: (who, count, queue, name) =>
          this.#client(who).take(Number(count), queue!, this.#node(name)),
      },
      {
        pattern: 'NAME browses QUEUE at NODE',
        run: (who, queue, name) => this.#client(who).browse(queue!, this.#node(name)),
      },
      {
        pattern: 'NAME watches QUEUE at NODE',
        run: (who, queue, name) => this.#client(who).watch(queue!, this.#node(name)),
      },
      {
        pattern: 'NAME deletes QUEUE if empty through NODE',
        run: (who, queue, name) => this.#client(who).deleteIfEmpty(queue!, this.#node(name)),
      },
      {
        pattern: 'NAME acks COUNT through NODE',
        run: (who, count, name) => this.#client(who).ack(Number(count), this.#node(name)),
      },
    ];
    return rules.flatMap(({ pattern, run }) => [
      { pattern: `meanwhile ${pattern}`, run: (...given) => this.#begin(run(...given)) },
      { pattern, run: (...given) => this.#until(run(...given)) },
    ]);
  }

  #ofWaiting(): CommandRule[] {
    return [
      { pattern: 'pass MS ms', run: (ms) => this.#pass(Number(ms)) },
      {
        pattern: 'wait until everyone is answered',
        run: () => this.#wait(() => this.#underWay === 0),
      },
      { pattern: 'wait until all is in sync', run: () => this.#wait(() => this.#isWhole()) },
      { pattern: 'wait until NODE is up', run: (name) => this.#wait(() => this.#node(name).isUp) },
      {
        pattern: 'wait until NODE is down',
        run: (name) => this.#wait(() => this.#node(name).isDown),
      },
      { pattern: 'wait until NODE serves', run: (name) => this.#wait(() => this.#servedBy(name!)) },
      {
        pattern: 'wait until NODE is elected',
        run: (name) =>
          this.#wait(() => this.#node(name).runtime?.runner(partition)?.leading !== undefined),
      },
      {
        pattern: 'wait until in sync MANY',
        run: (names) => this.#wait(() => this.#inSync === names),
      },
      {
        pattern: 'wait until replicas MANY',
        run: (names) => this.#wait(() => this.#replicas === names),
      },
      {
        pattern: 'wait until NODE has pruned',
        run: (name) => this.#wait(() => this.#floorOf(this.#node(name)) > 0),
      },
      {
        pattern: 'wait until NODE has stored COUNT',
        run: (name, count) =>
          this.#wait(() => this.#node(name).disk.log(partition).length >= Number(count)),
      },
      {
        pattern: 'expect minInSync COUNT',
        run: (count) => this.#expect(String(this.#record?.minInSync), count!),
      },
    ];
  }

  get #built(): Simulation {
    if (this.#simulation === undefined) {
      throw new ScenarioError('begin with `cluster of …`');
    }
    return this.#simulation;
  }

  get #record() {
    return this.#built.coordinator.now.records.get(partition)?.record;
  }

  get #inSync(): string | undefined {
    return this.#record?.inSync
      .map(({ node }) => node)
      .sort()
      .join(' ');
  }

  get #replicas(): string | undefined {
    return [...(this.#record?.replicas ?? [])].sort().join(' ');
  }

  #build(...shape: readonly (string | undefined)[]): void {
    const [founders, latecomers, copies, minInSync, partitions = 1] = shape.map(Number) as [
      number,
      ...number[],
    ];
    const nodes = founders + latecomers!;
    const change = calmCluster({
      nodes,
      latecomers: latecomers!,
      copies: copies!,
      minInSync: minInSync!,
      partitions,
    });
    const onTraceLine = (line: string) => {
      if (isShown.test(line)) {
        this.trace.push(line);
      }
    };
    this.#simulation = new Simulation(1, { cluster: true, change, onTraceLine });
  }

  readonly #setClock: Run = (name, minutes) => {
    this.#node(name).setAheadMs += Number(minutes) * 60_000;
  };

  #node(name: string | undefined): SimulatedNode {
    const node = this.#built.nodes.get(name!);
    if (node === undefined) {
      throw new ScenarioError(`there is no node ${name}`);
    }
    return node;
  }

  #downNode(name: string | undefined): SimulatedNode {
    const node = this.#node(name);
    if (!node.isDown) {
      throw new ScenarioError(`${name} runs`);
    }
    return node;
  }

  #client(name: string | undefined): ScenarioClient {
    const trace = (line: string) => this.trace.push(line);
    return this.#clients.getOrInsertComputed(
      name!,
      () => new ScenarioClient(name!, { simulation: this.#built, composed: this.#composed, trace }),
    );
  }

  async #watched(run: Run, given: string[]): Promise<void> {
    await run(...given);
    const found = this.#simulation?.ledger.anomalies ?? [];
    if (found.length > 0) {
      throw new ScenarioError(found.map(({ kind, detail }) => `${kind}: ${detail}`).join('\n'));
    }
  }

  /** Applies `action` to each node, with a delay in between to fix the order. */
  async #each(names: string | undefined, act: (node: SimulatedNode) => unknown): Promise<void> {
    for (const name of names!.split(' ')) {
      act(this.#node(name));
      await this.#pass(100);
    }
  }

  async #until(work: Promise<void>): Promise<void> {
    await this.#built.wait('a response', work);
  }

  #begin(work: Promise<void>): void {
    this.#underWay += 1;
    work
      .catch((error) =>
        this.#built.ledger.report('unexpected error', String(error?.stack ?? error)),
      )
      .finally(() => {
        this.#underWay -= 1;
      });
  }

  async #create(queue: string, node: SimulatedNode): Promise<void> {
    const { actor } = this.#built.world;
    await node.call((router) => router.createQueue(actor, queue, {}));
  }

  async #lead(leader: string, node: SimulatedNode): Promise<void> {
    const { actor } = this.#built.world;
    await node.call((router) => router.moveLeader(actor, partition, leader));
  }

  #pass(ms: number): Promise<void> {
    const until = this.#built.time.now + ms;
    return this.#built.pass('time itself', () => this.#built.time.now >= until, ms + patienceMs);
  }

  async #wait(isSo: () => boolean): Promise<void> {
    const is = () => `in vain, the record is ${JSON.stringify(this.#record)}`;
    await this.#built.pass(is, isSo, patienceMs);
  }

  /** Flips a bit in the newest entry that contains this text. */
  #damage({ disk }: SimulatedNode, damaged: number, text: string): void {
    const row = disk
      .log(damaged)
      .findLast(({ bytes }) => bytes.length > 0 && Buffer.from(bytes).includes(text));
    if (row === undefined || !disk.damageBytes(row.bytes)) {
      throw new ScenarioError('it is not on the disk');
    }
  }

  /** Makes the node claim to all others that it leads in the highest possible epoch. */
  #lie({ name }: SimulatedNode): void {
    const { streams, nodes } = this.#built;
    const leaderEpoch = Number.MAX_SAFE_INTEGER;
    const append = { leaderEpoch, base: 0, previousEpoch: 0, batches: [], highWatermark: 0 };
    for (const other of nodes.keys()) {
      if (other === name) {
        continue;
      }
      streams.send(name, other, { partition, message: { type: 'fenced', leaderEpoch } });
      streams.send(name, other, { partition, message: { type: 'append', append } });
    }
  }

  /**
   * Restarts the node on an old copy of its disk before any peer notices, like a restored VM
   * snapshot.
   */
  #revert(node: SimulatedNode): void {
    node.crash(false);
    node.disk.replace(this.#copies.get(node.name)!);
    node.start();
  }

  /** Crashes all nodes at the same instant. */
  #failPower(): void {
    for (const node of this.#built.nodes.values()) {
      node.crash(false);
    }
  }

  /** Cuts the node off from its peers and the coordinator. Clients can still reach it. */
  #isolate(node: SimulatedNode): void {
    const { name } = node;
    this.#isolated.add(name);
    node.cutSession();
    const { streams, nodes } = this.#built;
    for (const other of nodes.keys()) {
      if (other === name) {
        continue;
      }
      streams.cut(name, other);
      streams.cut(other, name);
    }
  }

  #resume(node: SimulatedNode): void {
    node.resume();
    if (this.#isolated.has(node.name)) {
      node.cutSession();
    }
  }

  #heal(): void {
    this.#isolated.clear();
    this.#built.streams.mendAll();
    for (const node of this.#built.nodes.values()) {
      node.mendSession();
    }
  }

  /** Removes a stopped node that no partition needs any more. */
  #bury({ name, isDown }: SimulatedNode): void {
    const { nodes, coordinator } = this.#built;
    const isNamed = [...coordinator.now.records.values()].some(
      ({ record: { replicas, target, inSync } }) =>
        [...replicas, ...(target ?? []), ...inSync.map(({ node }) => node)].includes(name),
    );
    if (!isDown || isNamed) {
      throw new ScenarioError(`${name} is still needed`);
    }
    nodes.delete(name);
  }

  /** Whether all running nodes are up and all partitions are in sync. */
  #isWhole(): boolean {
    return this.#built.isServing([...this.#built.nodes.values()].filter(({ isDown }) => !isDown));
  }

  #servedBy(name: string): boolean {
    return (
      this.#record?.leader === name &&
      this.#node(name).runtime?.runner(partition)?.isServing === true
    );
  }

  #floorOf({ runtime }: SimulatedNode): number {
    return runtime?.runner(partition)?.log.floor ?? 0;
  }

  #expect(is: string, expected: string): void {
    if (is !== expected) {
      throw new ScenarioError(`it is ${is}`);
    }
  }

  async #end(): Promise<void> {
    await this.#built.audit();
    const { confirmed, unknown, refused } = this.#built.ledger.sendTotals();
    this.trace.push(
      `all is drained: of what was sent ${confirmed} are confirmed, ${unknown} unknown, ${refused} refused`,
    );
  }
}
