import { Entry } from '../../../../proto/log/protobuf-types.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { GroupDefinition } from '../../groups/group-definition.ts';
import { defaultGroupOptions } from '../../groups/group-options.ts';
import type { ReplyValue, SettleAction } from '../input-and-effect-types.ts';
import { applyOne, TestLeader } from './test-leader.ts';

const topic = {
  id: 1,
  name: 't',
  owner: 'o',
  partitions: 1,
  createdAt: 1,
  catalogOffset: 1,
  retentionMs: 1_000_000,
  ttlMs: 0,
  retentionBytes: 1_000_000,
};
const group = 2;

/**
 * A test leader with the topic `t`, and a subscription whose filters change. Filters and addresses
 * are given without the topic's name. The log is read two rows at a time.
 */
export class FilteredLeader extends TestLeader {
  #version = topic.catalogOffset;
  readonly #settings: Partial<GroupDefinition>;

  constructor(settings: Partial<GroupDefinition> = {}) {
    super({ logRowsMax: 2 });
    this.#settings = settings;
    this.request(applyOne({ type: 'defineTopic', definition: topic }));
  }

  get group(): DeliveryGroup {
    return this.state.groups.get(group)!;
  }

  /** Creates the subscription, or changes its filters. */
  subscribe(...paths: string[]): void {
    const filters = paths.map((path) => `t/${path}`);
    this.#version += 1;
    const definition: GroupDefinition = {
      id: group,
      name: 's',
      owner: 'o',
      createdAt: 1,
      catalogOffset: this.#version,
      ...defaultGroupOptions,
      fill: undefined,
      ...this.#settings,
      filter: filters[0]!,
      ...(filters.length > 1 && { filters }),
    };
    this.request(applyOne({ type: 'define', definition }));
  }

  /** Publishes one message to each path, and returns their offsets. */
  publish(...paths: string[]): number[] {
    return paths.map((path) => {
      const offset = this.partition.log.logEnd;
      const message = { stream: topic.id, address: `t/${path}`, payload: new Uint8Array(3) };
      this.request({ type: 'publish', messages: [{ message, sequence: 0 }], producer: undefined });
      return offset;
    });
  }

  receive(max: number): readonly LeaseGrant[] {
    const consumer = { consumer: 'c', user: 'u', leaseMs: undefined };
    const value = this.ask({ type: 'receive', group, max, waitMs: 0, ...consumer });
    return value?.type === 'received' ? value.grants : [];
  }

  settle(grants: readonly LeaseGrant[], action: SettleAction): void {
    const items = grants.map(({ lease }) => ({ claim: lease, action }));
    this.request({ type: 'settle', group, items, by: 'u' });
  }

  /** Receives and acks up to `max` messages, one by one. Returns their offsets. */
  consume(max = Number.POSITIVE_INFINITY): number[] {
    const offsets: number[] = [];
    while (offsets.length < max) {
      const grants = this.receive(1);
      if (grants.length === 0) {
        break;
      }
      offsets.push(grants[0]!.lease.offset);
      this.settle(grants, { kind: 'ack' });
    }
    return offsets;
  }

  /** The paths of the messages at these offsets, separated by spaces. */
  pathsOf(offsets: readonly number[]): string {
    return offsets.map((at) => Entry.decode(this.rows[at]!).message!.address!.slice(2)).join(' ');
  }

  seek(from: number): ReplyValue {
    return this.ask({ type: 'seek', group, from, time: 0, by: 'u' });
  }

  /** Ends the history, and with `withTopic` also the topic's own hold on its messages. */
  trim({ withTopic = true } = {}): void {
    if (withTopic) {
      this.request({ type: 'purgeTopic', topic: topic.id, by: 'o' });
    }
    this.restartAfter({ trimmed: { below: this.rows.length } });
  }

  /** Runs a function while writes and reads wait, and then performs them. */
  whileSlow(act: () => void): void {
    this.delaysWrites = true;
    this.delaysReads = true;
    act();
    this.delaysWrites = false;
    this.delaysReads = false;
    this.work();
  }
}
