import { hashText } from '../../../../proto/log/partition-hash.ts';
import { Entry, type IRetry } from '../../../../proto/log/protobuf-types.ts';
import { jobOwnerOf } from '../../dedup/unique-job-ids.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import { defaultGroupOptions, type GroupOptions } from '../../groups/group-options.ts';
import type { PublishMessage, ReplyValue, SettleAction } from '../input-and-effect-types.ts';
import type { PartitionLimits } from '../leader-context.ts';
import { applyOne, TestLeader } from './test-leader.ts';

const group = 1;

/** A test leader with one queue, and shortcuts for requests to it. */
export class OneQueueLeader extends TestLeader {
  #definitions = 0;

  constructor(options: Partial<GroupOptions & PartitionLimits> = {}) {
    const {
      deadMax = 10,
      sliceMax,
      dedupRule,
      senderRule,
      drawTermNonce,
      postponedMax,
      catalog,
      ratedKeysMax,
      leaseGraceMs,
      ...rest
    } = options;
    super({
      deadMax,
      ...(sliceMax && { sliceMax }),
      ...(dedupRule && { dedupRule }),
      ...(senderRule && { senderRule }),
      ...(drawTermNonce && { drawTermNonce }),
      ...(postponedMax && { postponedMax }),
      ...(catalog && { catalog }),
      ...(ratedKeysMax && { ratedKeysMax }),
      ...(leaseGraceMs && { leaseGraceMs }),
    });
    this.define(rest);
  }

  get group() {
    return this.state.groups.get(group)!;
  }

  get deadOffsets(): number[] {
    return Array.from(this.group.dead, ({ offset }) => offset);
  }

  /** All grants of all leaders so far, oldest first. */
  get leased(): readonly LeaseGrant[] {
    return this.responses.flatMap((value) => (value?.type === 'received' ? value.grants : []));
  }

  define(options: Partial<GroupOptions>): void {
    this.#definitions += 1;
    const shape = {
      name: 'q',
      owner: 'o',
      ...defaultGroupOptions,
      leaseMs: 1_000,
      maxAttempts: 3,
      ...options,
    };
    const definition = {
      ...shape,
      createdAt: 1,
      filter: '',
      fill: undefined,
      id: group,
      catalogOffset: this.#definitions,
    };
    this.ask(applyOne({ type: 'define', definition }));
  }

  send(
    ...messages: readonly (Omit<PublishMessage, 'message' | 'sequence'> & {
      readonly dueAt?: number;
      readonly dedupId?: string;
      readonly user?: string;
      readonly size?: number;
      readonly key?: string;
      readonly priority?: number;
      readonly retry?: IRetry | null;
    })[]
  ): ReplyValue {
    const items = messages.map(
      ({
        dueAt = 0,
        dedupId = '',
        user = '',
        size = 10,
        key = '',
        priority = 0,
        retry = null,
        ...rest
      }) => {
        const order = { key, keyHash: key === '' ? 0 : hashText(key), lane: priority, retry };
        return {
          message: {
            stream: group,
            payload: new Uint8Array(size),
            dueAt,
            dedupId,
            publishedBy: user,
            ...order,
          },
          sequence: 0,
          ...rest,
        };
      },
    );
    return this.ask({ type: 'publish', messages: items, producer: undefined });
  }

  receive(max: number): readonly LeaseGrant[] {
    const wanted = { max, waitMs: 0, leaseMs: undefined, consumer: 'c', user: 'u' };
    // If every message that was read had expired, the next tick responds.
    const value = this.ask({ type: 'receive', group, ...wanted }) ?? this.#responseAfter(64);
    return value.type === 'received' ? value.grants : [];
  }

  /** Sends `count` messages and receives them. */
  lease(count: number): readonly LeaseGrant[] {
    this.send(...Array.from({ length: count }, () => ({})));
    return this.receive(count);
  }

  settle(grants: readonly LeaseGrant[], action: SettleAction): ReplyValue {
    const items = grants.map(({ lease }) => ({ claim: lease, action }));
    return this.ask({ type: 'settle', group, items, by: 'u' });
  }

  reject(grants: readonly LeaseGrant[]): ReplyValue {
    return this.settle(grants, { kind: 'reject', reason: 'r' });
  }

  redrive(): ReplyValue {
    return this.ask({ type: 'redrive', group, offsets: undefined, by: 'u' });
  }

  /** The offset after the message before the one at `offset`. */
  intervalStart(offset: number): number {
    return this.rows.findLastIndex((bytes, at) => at < offset && Entry.decode(bytes).message) + 1;
  }

  /** Corrects a message as the router would. */
  correct(offset: number, { size = 10, dueAt = 0, ttlMs = 0 } = {}): ReplyValue {
    const { message: original, timestamp } = Entry.decode(this.rows[offset]!);
    const replaces = {
      offset,
      from: this.intervalStart(offset),
      size: messageSize(original!),
      isCorrected: true,
    };
    const job = this.group.definition.dedupUntil && {
      dedupId: original!.dedupId!,
      jobOwner: jobOwnerOf(original!),
    };
    const content = {
      stream: group,
      payload: new Uint8Array(size),
      dueAt,
      publishedBy: 'operator',
    };
    const message = { ...content, ...job, replaces, ttlFrom: timestamp };
    return this.ask({
      type: 'publish',
      messages: [{ message, sequence: 0, ttlMs }],
      producer: undefined,
    });
  }

  /** Delays writes until the next `store`, `refuse` or `failOver`. */
  slowDown(): void {
    this.delaysWrites = true;
  }

  /** Delays reads until the next `read`. */
  slowReads(): void {
    this.delaysReads = true;
  }

  override store(batches?: number): void {
    this.delaysWrites = false;
    super.store(batches);
  }

  override refuse(): void {
    this.delaysWrites = false;
    super.refuse();
  }

  override failOver(kept?: number): void {
    this.delaysWrites = false;
    super.failOver(kept);
  }

  override read(rowsMax?: number): void {
    this.delaysReads = false;
    super.read(rowsMax);
  }

  #responseAfter(ms: number): ReplyValue {
    this.pass(ms);
    return this.response!;
  }
}

export const offsetsOf = (grants: readonly LeaseGrant[]): number[] =>
  grants.map(({ lease }) => lease.offset);
