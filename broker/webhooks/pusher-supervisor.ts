import type { Logger } from 'pino';
import { catalogPartition } from '../../proto/log/partition-hash.ts';
import type { GroupRecord } from '../core/catalog/catalog-record.ts';
import { type PartitionPort, PartitionPorts } from '../router/partition-ports.ts';
import type { Router } from '../router/router-interface.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import type { Clock } from '../runtime/time/clock.ts';
import type { AddressGuard } from '../webhook-security/address-guard.ts';
import { finishMs, WebhookPusher } from './pusher.ts';
import { defaultSlots, RequestSlotPool } from './request-slot-pool.ts';
import { WebhookClient } from './webhook-client.ts';

interface NodeParts {
  readonly runtime: NodeRuntime;
  readonly router: Pick<Router, 'queues' | 'subscriptions'>;
  readonly guard: AddressGuard;
  readonly clock: Clock;
  readonly log: Logger;
  /** The most connections of all webhooks together. The default follows the limit on open files. */
  readonly connectionsMax?: number | undefined;
}

const tickMs = 100;
/**
 * The most pushers that start in one tick. Each reads messages at once, which would hold up the
 * node's clients.
 */
const startsMax = 50;
/** The shortest time between two events about the same shortage. */
const reportEveryMs = 600_000;

/**
 * Starts and stops the pushers of this node. A webhook has one pusher in the cluster, on the leader
 * of one of its partitions. So its concurrency needs no agreement between nodes, and it moves with
 * the leader.
 */
export class PusherSupervisor {
  /** The number of finished requests since the node started. */
  readonly requests = { succeeded: 0, failed: 0 };
  readonly #node: NodeParts;
  readonly #ports: PartitionPorts;
  readonly #client: WebhookClient;
  readonly #pool: RequestSlotPool;
  /** The monotonic time before which each event is not reported again. */
  readonly #quietUntil = { webhooks_limited: 0, webhooks_out_of_files: 0 };
  #stopTicking = () => {};
  readonly #closed = new AbortController();
  /** All queues and subscriptions of the cluster that have a webhook, by id. */
  readonly #records = new Map<number, GroupRecord>();
  readonly #pushers = new Map<number, WebhookPusher>();
  /**
   * The pushers that are finishing their requests, by id. A new pusher for the same id starts
   * afterwards.
   */
  readonly #stopping = new Map<number, Promise<void>>();
  /** The catalog offset up to which `#records` is current. */
  #readUpTo: number | undefined;
  /**
   * For each partition at the last assignment of pushers: the result of `#leaderOf`, or else
   * whether it lacked a leader. Undefined forces a new assignment.
   */
  #leaders: readonly unknown[] | undefined;

  constructor(node: NodeParts) {
    this.#node = node;
    this.#ports = new PartitionPorts(node.runtime);
    this.#pool = new RequestSlotPool(node.connectionsMax ?? defaultSlots(), () =>
      node.clock.steady(),
    );
    this.#client = new WebhookClient(node.guard, node.runtime.after, this.#pool.max);
    this.#startTicking();
    node.runtime.addHooks({ webhookSymptoms: (group) => this.#pushers.get(group)?.symptoms });
  }

  /** The number of this node's pushers in each state. */
  get states() {
    const states = { working: 0, down: 0, stopped: 0 };
    for (const { symptoms } of this.#pushers.values()) {
      states[symptoms.webhookStopped ? 'stopped' : symptoms.webhookDown ? 'down' : 'working']++;
    }
    return states;
  }

  /** The open connections, their limit, and the number of webhooks that wait because of it. */
  get load() {
    return {
      connections: this.#client.connections,
      max: this.#pool.max,
      waiting: this.#pool.waiting,
    };
  }

  /** Stops all pushers. Open requests get a few seconds to end. */
  async close(): Promise<void> {
    this.#stopTicking();
    for (const id of this.#pushers.keys()) {
      this.#stop(id);
    }
    const stopTimer = this.#node.runtime.after(finishMs, () => this.#closed.abort());
    await Promise.all(this.#stopping.values()).finally(stopTimer);
    this.#client.close();
  }

  #startTicking(): void {
    this.#stopTicking = this.#node.clock.every(tickMs, () => this.#tick());
  }

  #tick(): void {
    this.#readCatalog();
    if (this.#records.size + this.#pushers.size === 0) {
      // Without webhooks, a node needs no timer until the catalog changes.
      this.#stopTicking();
      this.#stopTicking = this.#node.runtime.onChange(() => this.#startTicking(), catalogPartition);
      return;
    }
    this.#pool.tick();
    if (this.#pool.waiting > 0) {
      this.#report('webhooks_limited');
    }
    const leaders = this.#ports.all.map(
      (port) => this.#leaderOf(port.partition) ?? port.lacksLeader,
    );
    if (this.#leaders?.every((leader, index) => leader === leaders[index])) {
      return;
    }
    this.#leaders = leaders;
    for (const id of this.#pushers.keys()) {
      if (!this.#records.has(id)) {
        this.#stop(id);
      }
    }
    const pushersMax = this.#pushers.size + startsMax;
    for (const record of this.#records.values()) {
      if (this.#pushers.size < pushersMax || this.#pushers.has(record.id)) {
        this.#assign(record);
      } else {
        this.#leaders = undefined;
      }
    }
  }

  #report(code: 'webhooks_limited' | 'webhooks_out_of_files'): void {
    const { runtime } = this.#node;
    if (runtime.steadyNow < this.#quietUntil[code]) {
      return;
    }
    this.#quietUntil[code] = runtime.steadyNow + reportEveryMs;
    runtime.events.record(code, { max: this.#pool.max });
  }

  #readCatalog(): void {
    const { state, highWatermark } = this.#node.runtime.catalog.log;
    if (this.#readUpTo === highWatermark - 1) {
      return;
    }
    const changes = this.#readUpTo === undefined ? undefined : state.changesSince(this.#readUpTo);
    this.#readUpTo = highWatermark - 1;
    if (changes === undefined) {
      this.#records.clear();
    }
    for (const { id } of changes ?? state.definitions()) {
      const record = state.groupById(id);
      if (record?.options.webhook) {
        this.#records.set(id, record);
      } else {
        this.#records.delete(id);
      }
    }
    if (changes?.length !== 0) {
      this.#leaders = undefined;
    }
  }

  /** The state of a partition's leader, if this node is that leader and is not cut off. */
  #leaderOf(partition: number): object | undefined {
    const { runtime } = this.#node;
    const runner = runtime.runner(partition);
    return runner?.isServing && !runtime.connectivity.isCutOff ? runner.machine : undefined;
  }

  /**
   * The partition whose leader runs the pusher: the one that the id picks, or the next with a
   * leader.
   */
  #homeOf(record: GroupRecord): PartitionPort | undefined {
    const ports = this.#ports.ofRecord(record);
    const first = record.id % ports.length;
    return [...ports.slice(first), ...ports.slice(0, first)].find((port) => !port.lacksLeader);
  }

  /**
   * Starts, updates or stops the pusher of a queue or subscription, depending on its partition's
   * leader.
   */
  #assign(record: GroupRecord): void {
    const { runtime, router, log } = this.#node;
    const { id, kind } = record;
    const home = this.#homeOf(record);
    const leader = home && this.#leaderOf(home.partition);
    if (leader === undefined || this.#stopping.has(id)) {
      this.#stop(id);
      return;
    }
    const calls = kind === 'queue' ? router.queues : router.subscriptions;
    const onOutOfFiles = () => this.#report('webhooks_out_of_files');
    const tools = {
      stopping: this.#closed.signal,
      runtime,
      calls,
      log,
      onOutOfFiles,
      client: this.#client,
      pool: this.#pool,
      requests: this.requests,
    };
    const pusher = this.#pushers.getOrInsertComputed(id, () => new WebhookPusher(record, tools));
    pusher.update(record);
  }

  #stop(id: number): void {
    const stopped = this.#pushers.get(id)?.stop();
    if (stopped === undefined) {
      return;
    }
    this.#pushers.delete(id);
    const forget = () => {
      this.#stopping.delete(id);
      this.#leaders = undefined;
    };
    this.#stopping.set(id, stopped.then(forget));
  }
}
