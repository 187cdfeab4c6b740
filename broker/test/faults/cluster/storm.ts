import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../simulation/random.ts';
import type { Anomaly } from './checks/anomaly.ts';
import { now } from './cluster-client.ts';
import { ClusterMap } from './cluster-map.ts';
import type { FaultCluster } from './fault-cluster.ts';
import type { FaultRecord } from './outages.ts';
import type { ServedNode } from './served-node.ts';
import type { StallWatch } from './stall-watch.ts';

const mapMs = 300;
const healthyMs = 60_000;

/**
 * The context of one fault-injection run: the cluster, its current leaders, timers, and the faults
 * so far.
 */
export class Storm {
  readonly cluster: FaultCluster;
  readonly map: ClusterMap;
  readonly faults: FaultRecord[] = [];
  /** The anomalies that faults have noticed themselves. */
  readonly anomalies: Anomaly[] = [];
  /** Aborted when fault injection ends, so that every active fault is undone early. */
  readonly #end = new AbortController();
  readonly #log: (text: string) => void;
  /** The names of nodes that an active fault has reserved. */
  readonly #taken = new Set<string>();
  /** The faults that have begun, and are not undone yet. */
  readonly #active = new Set<Promise<boolean>>();
  readonly #stalls: StallWatch;
  /**
   * The time after which a fault should have ended, so that a majority of the nodes works again.
   */
  readonly #overdueMs: number;
  /** Whether the active fault has struck a healthy cluster, and no other fault can begin. */
  #isAlone = false;
  #lull: Promise<unknown> | undefined;

  constructor(
    cluster: FaultCluster,
    stalls: StallWatch,
    log: (text: string) => void,
    overdueMs = 180_000,
  ) {
    this.cluster = cluster;
    this.#overdueMs = overdueMs;
    this.#stalls = stalls;
    this.map = new ClusterMap(cluster.client);
    this.#log = log;
  }

  get isOver(): boolean {
    return this.#end.signal.aborted;
  }

  /** Whether the active fault is the only trouble. */
  get isAlone(): boolean {
    return this.#isAlone;
  }

  end(): void {
    this.#end.abort();
  }

  /** Polls the cluster for its leaders and replicas until fault injection ends. */
  async watch(): Promise<void> {
    while (!this.isOver) {
      await this.map.refresh();
      await this.hold(mapMs);
    }
  }

  /** Sleeps for `ms`, or until fault injection ends. */
  async hold(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#end.signal }).catch(() => undefined);
  }

  /**
   * Waits until all replicas are in sync. Returns false after a minute, or when fault injection
   * ends.
   */
  async healthy(): Promise<boolean> {
    const until = performance.now() + healthyMs;
    while (!this.isOver && performance.now() < until) {
      const isThere = await this.cluster.healthy(1_000).then(
        () => true,
        () => false,
      );
      if (isThere) {
        return true;
      }
    }
    return false;
  }

  /** Injects a fault that others may overlap. */
  async inject(fault: Fault, random: Random): Promise<boolean> {
    const injecting = fault(this, random);
    this.#active.add(injecting);
    return injecting.finally(() => this.#active.delete(injecting));
  }

  /**
   * Waits until the cluster and its clients have recovered, and then injects a fault. No other may
   * begin meanwhile.
   */
  async injectAlone(fault: Fault, random: Random): Promise<boolean> {
    await this.#activeFaultsEnd();
    if (await this.healthy()) {
      await this.#stalls.expectProgress('a healthy cluster');
      this.#isAlone = true;
    }
    return this.inject(fault, random).finally(() => {
      this.#isAlone = false;
    });
  }

  /**
   * Waits for the active faults. One may wait for a node that never becomes ready, so the clients
   * are watched meanwhile.
   */
  async #activeFaultsEnd(): Promise<void> {
    const ended = Promise.all(this.#active).then(() => true);
    while (!(await Promise.race([ended, this.hold(this.#overdueMs).then(() => this.isOver)]))) {
      await this.#stalls.expectProgress('faults that should have ended');
    }
    await ended;
  }

  /**
   * Keeps the trouble of one machine or link for `ms`. If it is the only trouble, a majority is
   * healthy. It then lasts until each client has worked around it, or has stalled.
   */
  async endure(ms: number): Promise<void> {
    const { kind, detail, at } = this.faults.at(-1)!;
    await this.hold(ms);
    if (this.#isAlone) {
      await this.#stalls.expectProgress(`${kind}: ${detail}`, at);
    }
  }

  /**
   * Holds back the overlapping faults, and injects one fault alone. That tells new failures from
   * lasting ones.
   */
  async lull(fault: Fault, random: Random): Promise<void> {
    this.#lull = this.injectAlone(fault, random).then(() => this.healthy());
    await this.#lull;
    this.#lull = undefined;
  }

  /**
   * Sleeps for `ms` before the next fault. If faults are paused for recovery, waits for that and
   * sleeps again.
   */
  async holdBetweenLulls(ms: number): Promise<void> {
    do {
      await this.#lull;
      await this.hold(ms);
    } while (this.#lull !== undefined);
  }

  /**
   * Records and logs the start of a fault. `affected` lists the partitions whose sends it may
   * delay.
   */
  strike(kind: string, detail: string, affected: readonly number[]): void {
    this.faults.push({ kind, detail, at: now(), affected });
    this.#log(`${kind}: ${detail}`);
  }

  log(text: string): void {
    this.#log(text);
  }

  /** Picks a random running node that no active fault has reserved. */
  anyFree(
    random: Random,
    wanted: (node: ServedNode) => boolean = () => true,
  ): ServedNode | undefined {
    const free = this.#free.filter(wanted);
    return free.length === 0 ? undefined : random.pick(free);
  }

  get #free(): readonly ServedNode[] {
    return this.cluster.nodes.filter(({ name, runs }) => runs && !this.#taken.has(name));
  }

  get allFree(): readonly ServedNode[] {
    return this.#free;
  }

  /** The leader of a random partition. Undefined if it is down or reserved by an active fault. */
  freeLeader(random: Random): ServedNode | undefined {
    const { partitions } = this.map;
    if (partitions.length === 0) {
      return undefined;
    }
    const leader = this.map.leaderOf(random.pick(partitions));
    return this.#free.find(({ name }) => name === leader);
  }

  /** Reserves the nodes while `work` runs, so that other faults do not pick them. */
  async holding(nodes: readonly ServedNode[], work: () => Promise<void>): Promise<void> {
    for (const { name } of nodes) {
      this.#taken.add(name);
    }
    try {
      await work();
    } finally {
      for (const { name } of nodes) {
        this.#taken.delete(name);
      }
    }
  }
}

/**
 * Injects one fault into the cluster and undoes it. Returns false if the fault is not possible now.
 */
export type Fault = (storm: Storm, random: Random) => Promise<boolean>;
