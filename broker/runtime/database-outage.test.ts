import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../storage-adapters/memory-storage-adapter.ts';
import { type SeenLoss, StorageError } from '../../storage-adapters/storage-adapter.ts';
import { replicaSettings } from '../core/cluster/replica/replica-settings.ts';
import { startNode } from '../main.ts';
import type { NodeRouter } from '../router/node-router.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { testNodeSettings } from '../test/rig/with-node.ts';
import { isLossOfStore } from './store/classify-store-errors.ts';
import { FaultyStorage } from './test/faulty-storage.ts';
import { type RuntimeRig, withRuntime } from './test/with-runtime.ts';
import { restMs } from './time/ticker.ts';

const ann = { user: 'ann', admin: false };
const { signal } = new AbortController();
const content = { payload: Uint8Array.of(1), contentType: 'text/plain', headers: [], key: '' };
const job = { ...content, queue: 'jobs', dueAt: 0, sequence: undefined };
const noSettlements = { ack: [], nack: [], reject: [], extend: [], release: [] };

const outcomeOf = (result: object | undefined) =>
  JSON.stringify(result).match(/"(?:code|outcome)":"(\w+)"/)?.[1] ?? 'stored';

/** Sends a job, and resolves with the outcome as JSON, whether it was refused or not. */
const send = (router: NodeRouter) =>
  router.send(ann, [job], {}).then(
    (response) => JSON.stringify(response),
    ({ code, detail }) => JSON.stringify({ code, detail }),
  );

interface Outage extends RuntimeRig {
  /** The leases of two running jobs. */
  readonly leases: readonly string[];
  /** A send that began just before the outage was known. */
  readonly early: Promise<string>;
  end(): void;
}

function withOutage(body: (outage: Outage) => Promise<void>): Promise<void> {
  const storage = new FaultyStorage();
  const use = async (rig: RuntimeRig) => {
    const { router } = rig;
    await router.createQueue(ann, 'jobs', {});
    await router.send(ann, [job, job], {});
    const request = { max: 2, waitMs: 0, leaseMs: undefined, consumer: 'c' };
    const leases = (await router.queues.receive(ann, 'jobs', request, signal)).map(
      ({ lease }) => lease,
    );

    const letGo = storage.holdAppends();
    const early = send(router);
    await waitUntil('the send waits for the store', () => rig.runtime.inFlightBytes > 0);
    storage.outage = 'db cannot be reached';
    const end = () => {
      storage.outage = undefined;
      letGo();
    };
    await body({ ...rig, leases, early, end }).finally(end);
  };
  return withRuntime(use, { storage });
}

test('a node whose database is unavailable says why, and takes nothing that would pile up', () =>
  withOutage(async ({ router, runtime }) => {
    const sentence = 'The node waits for its database: db cannot be reached';
    assert.is(router.notReadyReason(), sentence);

    const waitingBytes = runtime.inFlightBytes;
    const refusal = await send(router);
    assert.match(refusal, 'partition_unavailable');
    assert.match(refusal, sentence);
    assert.is(runtime.inFlightBytes, waitingBytes);
  }));

test("why names the database's error while a write waits, and not after the outage", () =>
  withOutage(async ({ router, runtime, clock, early, end }) => {
    const causesAfterCheck = async () => {
      clock.tick(restMs);
      const { causes } = await router.causes(ann, {});
      const ofStore = causes.filter(({ kind }) => kind === 'store_hung');
      return ofStore.map(({ title, details }) => [title, details]);
    };
    const stopChecks = runtime.health.watch();

    assert.equal(await causesAfterCheck(), [
      [`The database of ${runtime.name} is unavailable`, ['Error: db cannot be reached.']],
    ]);

    end();
    await early;
    assert.equal(await causesAfterCheck(), []);
    stopChecks();
  }));

test('a send that waits when the outage begins gets a response', () =>
  withOutage(async ({ early, clock }) => {
    clock.tick(replicaSettings.stuckMs);
    assert.match(await early, 'outcome_unknown');
  }));

test('during an outage a lease is extended, and an ack gets a response at once and counts later', () =>
  withOutage(async ({ router, leases: [done, running], early, end }) => {
    const extend = [{ lease: running!, leaseMs: 60_000 }];
    const settle = () =>
      router.queues.settle(ann, 'jobs', { ...noSettlements, ack: [done!], extend });
    assert.equal((await settle()).map(outcomeOf), ['outcome_unknown', 'extended']);
    assert.equal((await settle()).map(outcomeOf), ['outcome_unknown', 'extended']);

    end();
    await early;
    await send(router);
    const { items } = await router.queues.browse(ann, 'jobs', { state: 'leased', limit: 9 });
    assert.is(items.length, 1);
  }));

test('an unavailable store has lost nothing', () => {
  assert.not.ok(isLossOfStore(new StorageError('unavailable', 'the login was refused')));
});

/** A store in which an earlier process has recorded a loss. */
class StoreWithLoss extends MemoryStorageAdapter {
  override readonly supports = { durable: true, freeBytes: false, exactBytes: true } as never;
  loss: SeenLoss | undefined = { code: 'c0de', seenAt: 0, reason: 'db has lost 3 writes' };

  override async open() {
    return { ...(await super.open()), ...(this.loss && { loss: this.loss }) };
  }

  async forgetLoss(): Promise<void> {
    this.loss = undefined;
  }
}

test('a single node with a new data directory refuses a store with a recorded loss, until it is accepted', () =>
  withTemporaryDirectory(async (data) => {
    const storage = new StoreWithLoss();
    const start = (acceptStorage?: string) =>
      startNode(testNodeSettings(data, { store: 'postgres://db/store', acceptStorage }), storage);

    const refusal = /\(db has lost 3 writes\).* start once with --accept-storage c0de\./;
    assert.match(await start().then(() => 'it serves', String), refusal);
    assert.match(await start('other').then(() => 'it serves', String), refusal);

    await (await start('c0de')).close();
    assert.is(storage.loss, undefined);
  }));

test.run();
