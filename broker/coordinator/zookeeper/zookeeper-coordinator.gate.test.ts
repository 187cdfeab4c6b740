import * as assert from 'uvu/assert';
import { sharedZooKeeper, zookeeperPackages } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { sampleCluster, sampleRecord } from '../test/contract-process.ts';
import { contractTestCount, testCoordinatorContract } from '../test/coordinator-contract.ts';
import { readType, requestsOf } from './test/frames.ts';
import { type Coordinators, withCoordinatorsOf } from './test/with-coordinators.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const testsBesideContract = 3;
const withServer = sharedZooKeeper({}, contractTestCount() + testsBesideContract);
let clusters = 0;

function withCluster(body: (cluster: Coordinators) => Promise<void>): Promise<void> {
  return withServer((ensemble) => {
    clusters += 1;
    return withCoordinatorsOf(ensemble, `/chasqui/${clusters}`, 4, body);
  });
}

/** Creates 100 partitions, and starts a process that has read them. */
async function startReader(cluster: Coordinators) {
  // A session that a busy machine suspends would read all records again.
  cluster.timeoutMs = 10_000;
  const writer = cluster.start('writer');
  await writer.join();
  const records = Array.from({ length: 100 }, () => sampleRecord());
  await writer.create(sampleCluster, new Map(records.entries()));

  const reader = cluster.start('reader');
  await reader.readPlacement();
  return {
    reader,
    link: cluster.linksOf(reader.coordinator)[0]!,
    move: (partition: number) => writer.propose(partition, 1, { replicas: ['a', 'c'] }),
    versionOf: async (partition: number) => (await reader.readPlacement()).get(partition)?.version,
  };
}

testCoordinatorContract(test, { withCluster });

test('each move costs a node one read of a record', () =>
  withCluster(async (cluster) => {
    const { link, move, versionOf } = await startReader(cluster);
    for (const partition of [7, 8, 9]) {
      await move(partition);
      assert.is(await versionOf(partition), 2);
    }

    const reads = requestsOf(link.sent).filter(({ type }) => type === readType);
    assert.is(reads.filter(({ bytes }) => bytes.includes('/p/')).length, 100 + 3);
  }));

test('a move between two connections of one session is not missed', () =>
  withCluster(async (cluster) => {
    const { link, move, versionOf } = await startReader(cluster);
    link.state = 'refuse';
    link.cutAll();
    await move(7);
    link.state = 'pass';
    assert.is(await versionOf(7), 2);
  }));

test('a move whose notification is lost is found when the moves pause', () =>
  withCluster(async (cluster) => {
    cluster.recheckMs = 50;
    const { reader, link, move, versionOf } = await startReader(cluster);
    link.rewriteOneResponse((response) => {
      const text = response.toString('latin1');
      return text.includes('/p/7')
        ? Buffer.from(text.replace('/p/7', '/p/8'), 'latin1')
        : undefined;
    });

    await move(7);
    await cluster.until('the event is repeated', () => reader.eventsOf('placement').length >= 3);
    assert.is(await versionOf(7), 2);
  }));

test.run();
