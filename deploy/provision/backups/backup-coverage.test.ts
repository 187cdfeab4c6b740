import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { MemberMetadata } from '../../../broker/core/cluster/recovery/member-metadata.ts';
import { emptyMetadata } from '../../../broker/core/cluster/recovery/member-metadata.ts';
import {
  cluster,
  everywhere,
  metadataOf,
  recordOn,
  timelineOf,
} from '../../../broker/core/cluster/recovery/test/reports.ts';
import { member } from '../../../broker/core/cluster/replica/test/replica-rig.ts';
import { type JudgedFile, judgeFiles, missingFileText } from './backup-coverage.ts';

/** The file of a member of the cluster a, b and c, in which every replica is in sync. */
function fileOf(
  node: string,
  membership: Partial<MemberMetadata> = {},
  replicas = [0, 1, 2],
): JudgedFile {
  return { node, cluster, membership: metadataOf(node, membership), replicas };
}

/** A membership record in which partition 2 has these in-sync replicas. */
function withInSync(nodes: string[], version: number): Partial<MemberMetadata> {
  const all = ['a', 'b', 'c'];
  const record = recordOn(all, { inSync: nodes.map(member) }, version);
  return { records: { ...everywhere(recordOn(all)), 2: record } };
}

const judge = (...files: JudgedFile[]) => judgeFiles({ files, missing: [] });
const reasonAgainst = (...files: JudgedFile[]) => judge(...files).shortage ?? 'none';
const withoutLast = [0, 1];

test('one in-sync replica of each partition is enough', () => {
  assert.is(
    reasonAgainst(fileOf('a', {}, [0]), fileOf('b', {}, [1]), fileOf('c', {}, [2])),
    'none',
  );
});

test('a replica does not count if another node knows that it has left the in-sync set', () => {
  const leader = fileOf('a', withInSync(['a'], 2), withoutLast);

  assert.match(reasonAgainst(leader, fileOf('b'), fileOf('c')), 'in-sync replica of partition 2');
});

test('a replica does not count if it caught up only after its backup began', () => {
  const early = fileOf('b', withInSync(['a'], 2));
  const late = (node: string) => fileOf(node, withInSync(['a', 'b'], 3), withoutLast);

  assert.match(reasonAgainst(late('a'), early, late('c')), 'in-sync replica of partition 2');
});

test('a replica does not count if it is doubtful, or in a store that replaced the in-sync one', () => {
  const files = [
    fileOf('a', { doubtful: [0] }),
    fileOf('b', { storageId: 'new' }),
    fileOf('c', {}, [1, 2]),
  ];

  assert.match(reasonAgainst(...files), 'in-sync replica of the catalog');
});

test('files suffice if fewer nodes than minInSync are missing', () => {
  assert.is(reasonAgainst(fileOf('a'), fileOf('b')), 'none');
  assert.match(reasonAgainst(fileOf('a')), 'may be only on b, c');

  const records = everywhere(recordOn(['a', 'b', 'c'], { minInSync: 1 }));
  assert.match(reasonAgainst(fileOf('a', { records }), fileOf('b', { records })), 'only on c');
});

test('a missing node counts also if the files know no replica of it', () => {
  const missing = [{ node: 'd', reason: '' }];

  assert.match(judgeFiles({ files: [fileOf('a'), fileOf('b')], missing }).shortage!, 'on c, d');
});

test('beside a missing node, the files need an in-sync replica, and no doubtful one', () => {
  const lagging = withInSync(['c'], 2);
  assert.match(reasonAgainst(fileOf('a', lagging), fileOf('b')), 'in-sync replica of partition 2');

  assert.match(reasonAgainst(fileOf('a'), fileOf('b', { doubtful: [1] })), '1 may be only on b, c');
});

test('a file is left out if it is empty, of another node, or from before a recovery', () => {
  const history = timelineOf('later');
  for (const [third, reason] of [
    [{ ...fileOf('c'), cluster: undefined }, 'c is left out. Its store is empty.'],
    [{ ...fileOf('b'), node: 'c' }, 'c is left out. Its store is that of the node b.'],
    [fileOf('c'), 'c is left out. Its store has missed a recovery.'],
  ] as const) {
    const { missing, shortage } = judge(fileOf('a', { history }), fileOf('b', { history }), third);

    assert.equal([missing.map(missingFileText), shortage], [[reason], undefined]);
  }
});

test('a set is refused if it mixes clusters, timelines or single nodes', () => {
  const history = timelineOf('other', { recoveries: 0 });
  for (const [third, reason] of [
    [{ ...fileOf('c'), cluster: { ...cluster, id: 'c2' } }, 'a and c belong to different clusters'],
    [fileOf('c', { history }), 'a and c are on different timelines'],
    [{ ...fileOf('c'), membership: emptyMetadata }, 'c is that of a single node'],
  ] as const) {
    assert.match(reasonAgainst(fileOf('a'), fileOf('b'), third), reason);
  }
});

test('a single node must have every partition', () => {
  const single = { ...fileOf('a'), membership: emptyMetadata };

  assert.is(reasonAgainst(single), 'none');
  assert.match(reasonAgainst({ ...single, replicas: withoutLast }), 'partition 2');
});

test.run();
