import * as assert from 'uvu/assert';
import { limits } from '../../../../../proto/limits.ts';
import { catalogPartition } from '../../../../../proto/log/partition-hash.ts';
import type { PartitionRecord } from '../../replica/partition-record.ts';
import { ClusterModel, cluster, minute } from './cluster-model.ts';

export const mebibyte = 1024 * 1024;
const minimum = limits.freeBytesReserve;

/**
 * A `ClusterModel` whose nodes have disks. Its leaders pause the followers that lack space, and its
 * nodes delete retired replicas (docs/internals/replication.md, rules 57, 58, 64 and 65).
 */
export class DiskClusterModel extends ClusterModel {
  /** Node → the size of its disk, less what other programs take. Absent if unlimited. */
  readonly capacity = new Map<string, number>();
  /** The size of each data partition's replica. */
  replicaBytes = 100 * mebibyte;
  /** The nodes that receive entries, but never catch up. */
  readonly slow = new Set<string>();
  /** `partition node` → when the record last named the node for this stored replica. */
  readonly #stored = new Map<string, number>();

  constructor(nodes: readonly string[], of = cluster) {
    super(of);
    for (const node of nodes) {
      this.live(node);
    }
    this.pass(minute);
  }

  get all(): PartitionRecord[] {
    return [...this.records.values()].map(({ record }) => record);
  }

  freeBytes(node: string): number {
    const held = [...this.records.keys()].filter((id) => this.#stored.has(`${id} ${node}`));
    const used = held.reduce((sum, id) => sum + this.#sizeOf(id), 0);
    return Math.max(0, (this.capacity.get(node) ?? Number.POSITIVE_INFINITY) - used);
  }

  /** Lets another program take all but `freeBytes` of a node's disk. */
  fill(node: string, freeBytes = minimum / 2): void {
    this.capacity.set(node, 2 ** 50);
    this.capacity.set(node, 2 ** 50 - this.freeBytes(node) + freeBytes);
  }

  /** Lets the nodes copy and report, and the controller decide, once in each step. */
  pass(ms: number, stepMs = 10_000): void {
    for (let passed = 0; passed < ms; passed += stepMs) {
      this.now += stepMs;
      this.#follow();
      this.#report();
      this.round();
    }
  }

  /** Passes time until the controller has decided nothing for 20 minutes. */
  rest(): void {
    for (let spans = 0, before = -1; this.decided.length > before; spans++) {
      assert.ok(spans < 12, `no end: ${JSON.stringify(this.decided.slice(-3))}`);
      before = this.decided.length;
      this.pass(20 * minute, minute / 2);
    }
  }

  #sizeOf(partition: number): number {
    return partition === catalogPartition ? 0 : this.replicaBytes;
  }

  #isPaused(partition: number, { inSync, leader, minInSync }: PartitionRecord, node: string) {
    const free = this.freeBytes(node);
    if (partition === catalogPartition || node === leader) {
      return free === 0 && node !== leader;
    }
    const others = inSync.filter((member) => member.node !== node && this.nodes.has(member.node));
    const missing = this.#stored.has(`${partition} ${node}`) ? 1 : this.replicaBytes;
    return others.length < minInSync ? missing > free / 2 : free - missing < minimum;
  }

  #follow(): void {
    for (const [partition, { version, record }] of this.records) {
      const next = this.nodes.has(record.leader!) ? this.#withMembers(partition, record) : record;
      this.records.set(partition, { version: version + 1, record: next });

      const isComplete = next.target === undefined && next.inSync.length >= cluster.copies;
      for (const node of this.nodes.keys()) {
        const key = `${partition} ${node}`;
        const namedAt = this.#stored.get(key);
        if (next.replicas.includes(node) && namedAt !== undefined) {
          this.#stored.set(key, this.now);
        } else if (isComplete && this.now - (namedAt ?? this.now) >= 15 * minute) {
          this.#stored.delete(key);
        }
      }
    }
  }

  /** Updates a record's in-sync set as its leader would. */
  #withMembers(partition: number, before: PartitionRecord): PartitionRecord {
    let record = before;
    for (const node of before.replicas) {
      const others = record.inSync.filter((member) => member.node !== node);
      const isMember = others.length < record.inSync.length;
      if (!this.nodes.has(node) || this.#isPaused(partition, record, node)) {
        record = others.length < record.minInSync ? record : { ...record, inSync: others };
      } else if (isMember || !this.slow.has(node)) {
        this.#stored.set(`${partition} ${node}`, this.now);
        record = { ...record, inSync: [...others, { node, storageId: `${node}-store` }] };
      }
    }
    return record;
  }

  #report(): void {
    for (const node of this.nodes.keys()) {
      const led = [...this.records].filter(([, { record }]) => record.leader === node);
      const paused = led
        .filter(([id]) => id !== catalogPartition)
        .map(([id, { record }]) => {
          const live = record.replicas.filter((replica) => this.nodes.has(replica));
          return [id, live.filter((replica) => this.#isPaused(id, record, replica))] as const;
        });
      const freeBytes = this.freeBytes(node);

      this.report(node, {
        freeBytes: Number.isFinite(freeBytes) ? freeBytes : undefined,
        isFull: freeBytes < minimum,
        replicaBytes: new Map(led.map(([id]) => [id, this.replicaBytes])),
        paused: new Map(paused),
      });
    }
  }
}
