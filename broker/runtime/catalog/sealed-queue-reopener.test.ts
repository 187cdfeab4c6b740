import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { defaultGroupOptions } from '../../core/groups/group-options.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import { SealedQueueReopener } from './sealed-queue-reopener.ts';

const queue = 1;
const sealedAt = 1_000_000;
const options = { ...defaultGroupOptions, leaseMs: 7_000 };

/**
 * A led partition with a sealed queue, and a local catalog. Appends wait until the test responds to
 * them.
 */
class Rig {
  readonly appended: IEntry[] = [];
  readonly catalog = new CatalogState();
  readonly runner = { isServing: true, log: { state: new DataPartitionState() } };
  readonly #pendingAppends: PromiseWithResolvers<number>[] = [];
  readonly #seals: SealedQueueReopener;
  #offset = 0;

  constructor() {
    const hosted = { catalog: { log: { state: this.catalog } }, data: [this.runner] };
    this.#seals = new SealedQueueReopener(hosted as unknown as HostedPartitions, (entry) => {
      this.appended.push(entry);
      const response = Promise.withResolvers<number>();
      this.#pendingAppends.push(response);
      return response.promise;
    });
    this.inCatalog({ epochStart: {} });
    this.inCatalog({ groupDefined: { name: 'orders', owner: 'ann', options, createdAt: 5 } });
    const { state } = this.runner.log;
    state.apply(0, { groupDefined: { id: queue, name: 'orders', options, catalogOffset: 1 } });
    state.apply(1, { timestamp: sealedAt, groupSealed: { group: queue, definedAt: 1 } });
  }

  /** Applies an entry to the local catalog. */
  inCatalog(entry: IEntry): void {
    this.catalog.apply(this.#offset++, entry);
  }

  after(ms: number): number {
    this.#seals.tick(ms, sealedAt + ms);
    return this.appended.length;
  }

  async respond(refused?: Error): Promise<void> {
    const { resolve, reject } = this.#pendingAppends.shift()!;
    if (refused) {
      reject(refused);
    } else {
      resolve(2);
    }
    await new Promise((done) => setImmediate(done));
  }
}

test('a queue whose removal has not come for ten seconds is defined once more, as it is, unless it is altered meanwhile', () => {
  const rig = new Rig();
  assert.is(rig.after(9_000), 0);
  assert.is(rig.after(10_000), 1);
  assert.equal(rig.appended[0]!.groupDefined, {
    id: queue,
    name: 'orders',
    owner: 'ann',
    createdAt: 5,
    filter: '',
    options,
    ifDefinedAt: 1,
  });
  rig.inCatalog(rig.appended[0]!);
  assert.equal(rig.catalog.queues.get('orders')?.options, options);
  rig.inCatalog({ groupRemoved: { id: queue, ifDefinedAt: 1 } });
  assert.ok(rig.catalog.queues.get('orders'), 'a removal that comes later is void');
});

test('a running append is not repeated, but a refused one is', async () => {
  const rig = new Rig();
  assert.is(rig.after(10_000), 1);
  assert.is(rig.after(20_000), 1);
  await rig.respond(new Error('refused'));
  assert.is(rig.after(20_500), 1, 'not at once');
  assert.is(rig.after(21_000), 2);
  await rig.respond();
  assert.is(rig.after(22_000), 3, 'the partition has not applied it yet, and a second one is void');
});

test('a sealed queue that the catalog has removed or changed is left alone', () => {
  const removed = new Rig();
  removed.inCatalog({ groupRemoved: { id: queue, ifDefinedAt: 1 } });
  assert.is(removed.after(10_000), 0);
  const altered = new Rig();
  altered.inCatalog({ groupDefined: { id: queue, name: 'orders', options } });
  assert.is(altered.after(10_000), 0);
});

test('only the leader of the partition ends a seal', () => {
  const rig = new Rig();
  rig.runner.isServing = false;
  assert.is(rig.after(10_000), 0);
});

test.run();
