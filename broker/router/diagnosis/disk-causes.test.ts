import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { StopReason } from '../../../proto/shared/replica-catch-up.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { nodeCauses } from './node-causes.ts';

type ClusterNode = ClusterView['nodes'][number];

const mebibyte = 1024 * 1024;
const three = ['n1', 'n2', 'n3'];

/** A partition that n1 leads, with a replica on each of three nodes. That of n3 has stopped. */
const stoppedOnN3 = (stopped: StopReason, partition = 1) => ({
  partition,
  leader: 'n1',
  replicas: three,
  inSync: ['n1', 'n2'],
  minInSync: 2,
  catchUps: [{ node: 'n3', stopped, stalledMs: 600_000, remainingBytes: 400 * mebibyte }],
});

/** Returns the causes among three nodes and the further ones that `changes` names, as texts. */
function causesOf(
  changes: Record<string, Partial<ClusterNode>>,
  partitions: readonly object[] = [],
): string[] {
  const names = new Set([...three, ...Object.keys(changes)]);
  const nodes = [...names].map((name) => ({ name, live: true, ...changes[name] }));
  const view = { node: 'n1', coordinatorReachable: true, nodes, partitions };

  return nodeCauses(view as unknown as ClusterView, [], false).map(({ subject }) =>
    [`${subject.title}.`, ...(subject.details ?? []), subject.advice].join(' '),
  );
}

/** Returns the one cause for a full disk of 1,000 MiB, of which 50 MiB are free. */
function causeOfDisk(usedMiB: number, facts: Partial<ClusterNode['disk']> = {}): string {
  const sizes = { totalBytes: 1_000 * mebibyte, freeBytes: 50 * mebibyte, reusableBytes: 0 };
  const disk = { ...sizes, usedBytes: usedMiB * mebibyte, ...facts };
  const causes = causesOf({ n3: { freeBytes: 50 * mebibyte, disk } });
  assert.is(causes.length, 1);
  return causes[0]!;
}

test('paused replicas are part of the full disk, and are neither stalled nor missing for no reason', () => {
  const partitions = [stoppedOnN3('paused', 1), stoppedOnN3('paused', 2)];
  const [cause, ...others] = causesOf({ n3: { freeBytes: 60 * mebibyte } }, partitions);

  assert.equal(others, []);
  assert.match(cause!, /^The disk of n3 is full. 2 replicas are paused, and will catch up when/);
  assert.match(cause!, 'After 15 minutes');
});

test('a paused replica on a node above the minimum is one cause, which names the backlog', () => {
  const causes = causesOf({ n3: { freeBytes: 300 * mebibyte } }, [stoppedOnN3('paused')]);

  assert.is(causes.length, 1);
  assert.match(causes[0]!, /^The disk of n3 is too full for the backlog.*purge a backlog/);
  assert.not.match(causes[0]!, 'The events');
});

test('a drain is suggested only if another node can take the replicas', () => {
  const suggestsDrain = (changes: Parameters<typeof causesOf>[0]) =>
    causesOf({ n3: { freeBytes: 0 }, ...changes }, [stoppedOnN3('paused')]).some((cause) =>
      cause.includes('chasqui cluster drain n3'),
    );

  assert.ok(suggestsDrain({ n4: { freeBytes: 2_000 * mebibyte } }));
  assert.ok(suggestsDrain({ n4: {} }), 'unknown space counts as free space');
  assert.not(suggestsDrain({}));
  assert.not(suggestsDrain({ n4: { freeBytes: 700 * mebibyte } }));
  assert.not(suggestsDrain({ n4: { draining: true } }));
  assert.not(suggestsDrain({ n4: { live: false } }));
  assert.not(suggestsDrain({ n3: { freeBytes: 0, draining: true }, n4: {} }));
});

test('a purge is advised only if the store fills the disk', () => {
  assert.match(causeOfDisk(300), 'purge a backlog');

  for (const cause of [causeOfDisk(10), causeOfDisk(300, { isBelowFloor: true })]) {
    assert.match(cause, /Files other than the store take (940|650) MiB.*delete other files/);
    assert.not.match(cause, 'purge a backlog');
  }
});

test('a binary log is named with the statements that purge it, and is not taken for other files', () => {
  const known = causeOfDisk(10, { hasBinaryLog: true, binaryLogBytes: 800 * mebibyte });
  const unknown = causeOfDisk(300, { hasBinaryLog: true, isBelowFloor: true });

  assert.match(known, 'binary log takes 800 MiB');
  assert.match(unknown, 'the node has stopped them');
  for (const cause of [known, unknown]) {
    assert.match(cause, 'PURGE BINARY LOGS');
    assert.not.match(cause, 'other files');
  }
});

test('a binary log is also named while only the backlog does not fit', () => {
  const sizes = { totalBytes: 900 * mebibyte, freeBytes: 300 * mebibyte, reusableBytes: 0 };
  const disk = { ...sizes, usedBytes: 0, hasBinaryLog: true, binaryLogBytes: 200 * mebibyte };
  const [cause] = causesOf({ n3: { freeBytes: 170 * mebibyte, disk } }, [stoppedOnN3('paused')]);

  assert.match(cause!, /too full for the backlog.*purge a backlog.*PURGE BINARY LOGS/);
});

test('no purge is advised while the partition cannot commit without its paused replica', () => {
  const blocked = { ...stoppedOnN3('paused'), tooFewCopies: true };
  const [, cause] = causesOf({ n2: { live: false }, n3: { freeBytes: 0 } }, [blocked]);

  assert.match(cause!, 'acks and purges fail in partition 1. ');
  assert.not.match(cause!, 'purge a backlog');
});

test('a node whose catalog has diverged is named as the one to keep, and its network is not blamed', () => {
  const partitions = [stoppedOnN3('diverged', 0), stoppedOnN3('diverged', 1)];
  const [cause, ...others] = causesOf({ n3: { cutOff: true } }, partitions);

  assert.equal(others, []);
  assert.match(cause!, /^n3 has confirmed messages that are missing on n1.*Delete nothing on n3/);
  assert.match(cause!, 'Both logs of partitions 0 and 1 are kept');
  assert.not.match(cause!, /network|Drain/);
});

test('the advice to give up a store names both choices, and what each loses', () => {
  const adviceFor = (...numbers: number[]) =>
    causesOf(
      {},
      numbers.map((partition) => stoppedOnN3('diverged', partition)),
    )[0]!;

  assert.match(adviceFor(1, 4), 'To keep the log of n1, run chasqui storage renew on n3');
  assert.match(adviceFor(1, 4), 'loses the confirmed messages of partitions 1 and 4 that only n3');
  assert.match(adviceFor(1, 4), 'To keep the log of n3, stop n1 and n2, start n3, run chasqui');
  assert.match(
    adviceFor(1, 4),
    /Then start n1 and n2.*storage set-aside on it, and start it again/,
  );
  assert.match(adviceFor(0, 4), 'messages of partition 4, and the users, permissions and queues');
  assert.match(adviceFor(0), 'loses the users, permissions and queues that only n3');
});

test('no store is given up while its leader may have committed nothing, and a member is down', () => {
  const adviceFor = (proof: object) => {
    const { catchUps, ...partition } = stoppedOnN3('diverged');
    const stuck = { ...partition, tooFewCopies: true, catchUps: [{ ...catchUps[0], ...proof }] };
    return causesOf({ n2: { live: false } }, [stuck]).find((cause) => cause.startsWith('n3'))!;
  };

  assert.match(
    adviceFor({}),
    /Delete nothing on n3. Start n2, .* stop n1, run chasqui.* Then start n1.*set-aside/,
  );
  assert.not.match(adviceFor({}), 'renew');
  assert.match(adviceFor({ divergedFrom: 7 }), 'storage renew');
});

test('a partition without a leader names the member to start, or else the recovery', () => {
  const leaderless = (...inSync: string[]) => [
    { partition: 1, leader: '', replicas: three, inSync },
  ];
  const down = { n1: { live: false }, n2: { live: false } };

  const [member, other] = causesOf(down, leaderless('n1'));
  assert.match(member!, /Start n1 first: .* 1 partition without a leader.* cluster recover/);
  assert.not.match(other!, /first|recover/);
  assert.not.match(causesOf(down, leaderless('n1', 'n3')).join(), /first|recover/);
  assert.match(causesOf({}, leaderless())[0]!, /No in-sync replica of partition 1 .* recover/);
});

test('a node that keeps a diverged replica after a move must first give away its only replicas', () => {
  const only = (node: string) => ({ leader: node, replicas: [node], inSync: [node], minInSync: 1 });
  const moved = { ...stoppedOnN3('diverged'), ...only('n1') };
  const [cause, ...others] = causesOf({}, [moved, { partition: 2, ...only('n3') }]);

  assert.equal(others, []);
  assert.match(cause!, /Delete nothing on n3. Drain it.* drain n3 --undo/);
});

test.run();
