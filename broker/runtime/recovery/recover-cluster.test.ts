import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RecoveryCalls } from '../../coordinator/coordinator.ts';
import type { CoordinatorView } from '../../core/cluster/recovery/store-admission.ts';
import {
  cluster,
  metadataOf,
  noFacts,
  recordMap,
  recordOn,
  reportOf,
  viewOf,
} from '../../core/cluster/recovery/test/reports.ts';
import { prepareRecovery } from './recover-cluster.ts';

const running = (...nodes: string[]) =>
  new Map(nodes.map((node) => [node, { storageId: `${node}-store`, address: node }]));

/** The only in-sync replica of partition 1 is on node b. */
const records = (leaderEpoch: number) => ({
  0: recordOn(['a']),
  2: recordOn(['a']),
  1: recordOn(['b'], { leaderEpoch }),
});

/**
 * Prepares a recovery while only node a runs. The coordinator changes by `meanwhile` after the
 * request.
 */
function prepare(meanwhile: Partial<CoordinatorView>, partitions: number[] = []) {
  let view = viewOf({ cluster, records: recordMap(records(1)), nodes: running('a') });
  const calls: Pick<RecoveryCalls, 'inspect' | 'request' | 'readReports'> = {
    inspect: (callback) => callback(view),
    request(request, callback) {
      view = {
        ...view,
        request,
        announcements: [{ node: 'a', answered: request.id }],
        ...meanwhile,
      };
      callback('done');
    },
    readReports: (_request, callback) => callback([reportOf('a', [], { records: records(1) })]),
  };
  return prepareRecovery({
    ...noFacts,
    id: 'r',
    coordinatorUrl: metadataOf('a').place!,
    calls: calls as RecoveryCalls,
    partitions,
    waitMs: 1_000,
    after(_delayMs, callback) {
      queueMicrotask(callback);
      return () => {};
    },
    inspectAt: async () => undefined,
    say() {},
  });
}

const refusalOf = (...given: Parameters<typeof prepare>) =>
  prepare(...given).then(
    () => 'accepted',
    ({ message }: Error) => message,
  );

test('a recovery revives only the lost partitions, and refuses a sound one', async () => {
  assert.equal((await prepare({}))?.change.request, { id: 'r', partitions: [1] });
  assert.match(await refusalOf({}, [2]), 'Partition 2 is not lost');
});

test('a revival is refused when an in-sync replica comes back while the nodes report', async () => {
  assert.match(await refusalOf({ nodes: running('a', 'b') }), 'partition 1 has come back');
});

test('a revival is refused when an in-sync replica has led meanwhile, even if it is gone again', async () => {
  assert.match(await refusalOf({ records: recordMap(records(2)) }), 'partition 1 has come back');
});

test('a recovery gives way to another that has replaced its request', async () => {
  assert.match(await refusalOf({ request: { id: 'other' } }), 'Another recovery has begun');
});

test.run();
