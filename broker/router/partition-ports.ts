import { partitionOfQueue } from '../../proto/log/partition-hash.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import type { GroupRecord, TopicRecord } from '../core/catalog/catalog-record.ts';
import type { PartitionInput, ReplyValue } from '../core/partition/input-and-effect-types.ts';
import { hostingPartitionsOf } from '../core/routing/hosting-partitions.ts';
import { parseMessageId } from '../core/routing/message-id.ts';
import type { PeerCall, PeerResponse } from '../runtime/membership/peer-network-types.ts';
import { type PeerReply, unpackReply } from '../runtime/membership/peer-reply.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import type { QueueRunner, RequestInputs } from '../runtime/partition/partition-runner.ts';
import { publishInParts } from '../runtime/partition/publish-in-parts.ts';
import type { PartitionQuery, QueryResultOf } from '../runtime/queries/partition-query-types.ts';

/**
 * Sends requests and queries to a partition's leader. They are plain data, so the leader may be on
 * another node. Nothing is copied if this node leads.
 */
export class PartitionPort {
  readonly partition: number;
  readonly #runtime: NodeRuntime;

  constructor(partition: number, runtime: NodeRuntime) {
    this.partition = partition;
    this.#runtime = runtime;
  }

  /** Rises when the partition is revived. Offsets from before may then name other entries. */
  get revivals(): number {
    return this.#runtime.membership.leaders.revivals(this.partition);
  }

  get isLedHere(): boolean {
    return this.#ledHere() !== undefined;
  }

  /** Whether this node knows of no leader for the partition. */
  get lacksLeader(): boolean {
    return (
      this.#ledHere() === undefined &&
      this.#runtime.membership.leaders.of(this.partition) === undefined
    );
  }

  /**
   * Sends a request to the partition's leader. Never rejects: a refusal is a reply. `onStart` gets
   * a function that cancels a `receive`, possibly before this returns.
   */
  request(
    input: RequestInputs<PartitionInput>,
    onStart?: (cancel: () => void) => void,
  ): Promise<ReplyValue> {
    const runner = this.#ledHere();
    if (runner === undefined) {
      return this.#requestElsewhere(input, onStart);
    }

    if (input.type === 'publish') {
      return publishInParts(runner, input);
    }
    if (onStart === undefined || input.type !== 'receive') {
      return runner.request(input);
    }

    const { group } = input;
    return runner.request(input, (id) =>
      onStart(() => runner.notify({ type: 'cancelReceive', id, group })),
    );
  }

  async query<Q extends PartitionQuery>(query: Q, signal?: AbortSignal): Promise<QueryResultOf<Q>> {
    const runner = this.#ledHere();
    if (runner !== undefined) {
      return this.#runtime.query(runner, query, signal);
    }

    const response = await this.#ask({ type: 'query', partition: this.partition, query }, signal);
    return response as QueryResultOf<Q>;
  }

  /**
   * Whether the queue or subscription with id `group` is known to have no ready message in this
   * partition. Always false if another node leads the partition.
   */
  isEmpty(group: number): boolean {
    const found = this.#ledHere()?.log.state.groups.get(group);
    return found !== undefined && found.live === found.scheduled.count;
  }

  /** The due messages of a group without a lease. Undefined if another node leads. */
  backlogOf(group: number): number | undefined {
    return this.isLedHere ? this.#runtime.notices.count(group, this.partition) : undefined;
  }

  /**
   * Waits until the partition has applied the catalog up to this offset. If this fails, it catches
   * up later.
   */
  async applyCatalog(catalogOffset: number): Promise<void> {
    const runner = this.#ledHere();
    if (runner !== undefined) {
      await this.#runtime.definitions.applyCatalog(runner, catalogOffset);
    } else {
      await this.#ask({ type: 'obey', partition: this.partition, catalogOffset });
    }
  }

  #ledHere(): QueueRunner | undefined {
    const runner = this.#runtime.runner(this.partition);
    if (runner === undefined) {
      return undefined;
    }
    return runner.isServing || this.#runtime.membership.isAlone ? runner : undefined;
  }

  async #requestElsewhere(
    input: RequestInputs<PartitionInput>,
    onStart?: (cancel: () => void) => void,
  ): Promise<ReplyValue> {
    try {
      const call = { type: 'request', partition: this.partition, input } as const;
      const response = await this.#ask(call, cancelSignal(onStart));
      return unpackReply(response as PeerReply);
    } catch (error) {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
      return {
        type: 'refused',
        refused: error.code,
        ...(error.detail !== undefined && { detail: error.detail }),
      };
    }
  }

  #ask(call: PeerCall, signal?: AbortSignal): Promise<PeerResponse> {
    return this.#runtime.membership.calls.askLeader(this.partition, call, signal);
  }
}

/**
 * Creates the abort signal for a call to another node, and passes `onStart` the function that
 * aborts it. Undefined without `onStart`, because a call that cannot be cancelled is cheaper.
 */
function cancelSignal(
  onStart: ((cancel: () => void) => void) | undefined,
): AbortSignal | undefined {
  if (onStart === undefined) {
    return undefined;
  }
  const controller = new AbortController();
  onStart(() => controller.abort());
  return controller.signal;
}

/**
 * The handles for calling each data partition's leader, found by message id, queue, topic or
 * subscription.
 */
export class PartitionPorts {
  readonly all: readonly PartitionPort[];
  readonly #runtime: NodeRuntime;
  /**
   * Caches the handle on each queue's partition, so that its name is not hashed for every message.
   */
  readonly #ofQueue = new WeakMap<GroupRecord, PartitionPort>();

  constructor(runtime: NodeRuntime) {
    this.all = Array.from(
      { length: runtime.cluster.partitions },
      (_, index) => new PartitionPort(index + 1, runtime),
    );
    this.#runtime = runtime;
  }

  of(partition: number): PartitionPort | undefined {
    return this.all[partition - 1];
  }

  /**
   * Resolves a message id to a partition handle and an offset. Throws `invalid_message_id` or
   * `message_not_found`.
   */
  ofMessage(id: string): { readonly port: PartitionPort; readonly offset: number } {
    const { partition, offset } = parseMessageId(id);
    const port = this.of(partition);
    if (port === undefined) {
      throw new BrokerError('message_not_found');
    }
    return { port, offset };
  }

  /** The handle on the partition to which a queue name hashes, whether or not the queue exists. */
  ofName(queue: string): PartitionPort {
    return this.of(partitionOfQueue(queue, this.all.length))!;
  }

  ofQueue(record: GroupRecord): PartitionPort {
    let port = this.#ofQueue.get(record);
    if (port === undefined) {
      port = this.ofName(record.name);
      this.#ofQueue.set(record, port);
    }
    return port;
  }

  /**
   * The handles on the partitions of a queue, topic or subscription, in the topic's partition
   * order. Empty for a subscription whose topic was deleted.
   */
  ofRecord(record: GroupRecord | TopicRecord): readonly PartitionPort[] {
    if (record.kind === 'queue') {
      return [this.ofQueue(record)];
    }
    const partitions = hostingPartitionsOf(
      record,
      (name) => this.#runtime.catalog.log.state.topics.get(name),
      this.all.length,
    );
    return partitions.map((partition) => this.of(partition)!);
  }
}

/**
 * Copies a caller's user name and permissions into a plain object, because class instances cannot
 * be sent to a peer.
 */
export function plainActor({ user, admin, grants, scope }: Actor): Actor {
  return { user, admin, grants, scope };
}

/**
 * Returns a partition leader's reply if it has the expected type. Throws a refusal as a
 * `BrokerError`.
 */
export function expectReply<T extends ReplyValue['type']>(
  type: T,
  reply: ReplyValue,
): Extract<ReplyValue, { type: T }> {
  if (reply.type === type) {
    return reply as Extract<ReplyValue, { type: T }>;
  }
  if (reply.type === 'refused') {
    throw new BrokerError(reply.refused, reply.detail ? { detail: reply.detail } : {});
  }
  throw new BrokerError('internal', {
    detail: `Expected a reply of type ${type}, got ${reply.type}.`,
  });
}
