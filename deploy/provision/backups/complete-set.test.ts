import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { MemberNote } from '../../../broker/core/recovery/member-note.ts';
import { blankNote } from '../../../broker/core/recovery/member-note.ts';
import {
  cluster,
  everywhere,
  noteOf,
  recordOn,
  timelineOf,
} from '../../../broker/core/recovery/test/reports.ts';
import { member } from '../../../broker/core/replica/test/replica-rig.ts';
import { type JudgedFile, reasonAgainstSet } from './complete-set.ts';

/** The file of a member of the cluster a, b and c, in which every replica is in sync. */
function fileOf(node: string, note: Partial<MemberNote> = {}, replicas = [0, 1, 2]): JudgedFile {
  return { node, cluster, note: noteOf(node, note), replicas };
}

/** A note in which partition 2 has these in-sync replicas. */
function withInSync(nodes: string[], version: number): Partial<MemberNote> {
  const all = ['a', 'b', 'c'];
  const record = recordOn(all, { inSync: nodes.map(member) }, version);
  return { records: { ...everywhere(recordOn(all)), 2: record } };
}

const reasonAgainst = (...files: JudgedFile[]) => reasonAgainstSet(files) ?? 'none';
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

test('a set is refused if it mixes clusters, timelines, single nodes or names', () => {
  for (const [third, reason] of [
    [{ ...fileOf('c'), cluster: { ...cluster, id: 'c2' } }, 'a and c belong to different clusters'],
    [fileOf('c', { history: timelineOf('later') }), 'a and c are on different timelines'],
    [{ ...fileOf('c'), note: blankNote }, 'c is that of a single node'],
    [{ ...fileOf('b'), node: 'c' }, 'c is that of the node b'],
    [{ ...fileOf('c'), cluster: undefined }, 'c is empty'],
  ] as const) {
    assert.match(reasonAgainst(fileOf('a'), fileOf('b'), third), reason);
  }
});

test('a single node must have every partition', () => {
  const single = { ...fileOf('a'), note: blankNote };

  assert.is(reasonAgainst(single), 'none');
  assert.match(reasonAgainst({ ...single, replicas: withoutLast }), 'partition 2');
});

test.run();
