import type { Mutant } from './mutant.ts';

const ofPauses = { test: 'replica/paused-followers.test' };
const ofSnapshots = { test: 'store/snapshot.test' };

/** Bugs in the snapshots for full disks. Each changes a condition of rules 66 and 67. */
export const replacementMutants: readonly Mutant[] = [
  {
    name: 'replacement: a snapshot replaces a member',
    find: 'freeBytes === undefined || this.#view.holds({ node, storageId })',
    replace: 'freeBytes === undefined',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica whose return to the set is pending',
    find: 'freeBytes === undefined || this.#view.holds({ node, storageId })',
    replace: 'freeBytes === undefined || isMember(this.#view.record.inSync, { node, storageId })',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica before its leader serves',
    find: '&& isServing && this.#areMembersConfirmed(node)',
    replace: '&& this.#areMembersConfirmed(node)',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica while the set lacks members',
    find: 'if (this.#lacksMembers) { return false; }',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica without responses of the members',
    find: '!this.#confirms.haveAllResponded(asked.round)',
    replace: 'false',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica after a round that began before its hello',
    find: 'return this.#promisedRound;',
    replace: 'return this.#round;',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica after an old round',
    find: '|| now - asked.at > settings.lagMaxMs',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica twice after one round',
    find: 'this.#asked.delete(node); return true;',
    replace: 'return true;',
    killer: ofPauses,
  },
  {
    name: "replacement: a snapshot replaces a replica after ZooKeeper's response",
    find: 'if (isCurrent) { this.#end();',
    replace: 'if (isCurrent) { this.#confirmedRound = this.#round; this.#end();',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica only because it fits',
    find: 'if (storedBytes < shrinkableBytesMin) { return fits; }',
    replace: 'if (fits || storedBytes < shrinkableBytesMin) { return fits; }',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot that does not fit replaces a tiny replica',
    find: 'if (storedBytes < shrinkableBytesMin) { return fits; }',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica that it hardly shrinks',
    find: '2 * this.#context.log.retainedBytes <= storedBytes',
    replace: 'this.#context.log.retainedBytes <= storedBytes',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica below the floor although it does not fit',
    find: 'fits && (isBelowFloor || this.#lacksMembers)',
    replace: 'isBelowFloor || (fits && this.#lacksMembers)',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot that does not fit replaces a replica while the set lacks members',
    find: 'fits && (isBelowFloor || this.#lacksMembers)',
    replace: '(fits && isBelowFloor) || this.#lacksMembers',
    killer: ofPauses,
  },
  {
    name: 'replacement: a partition that cannot commit waits for a second member',
    find: 'fits && (isBelowFloor || this.#lacksMembers)',
    replace: 'fits && isBelowFloor',
    killer: ofPauses,
  },
  {
    name: 'replacement: a leader counts on a deletion that frees nothing',
    find: 'log.retainedBytes - freedBytes',
    replace: 'log.retainedBytes - (hello.storedBytes ?? 0)',
    killer: ofPauses,
  },
  {
    name: 'replacement: a follower with a binary log promises the space of its replica',
    find: 'deletionFreesSpace ? storedBytes : 0',
    replace: 'storedBytes',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is repeated at once',
    find: '&& this.#mayTrySnapshot(node, hello)',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is repeated with hardly more space',
    find: 'cancelled.freeBytes + retryBytes',
    replace: 'cancelled.freeBytes',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is not repeated on a larger disk',
    find: 'return hasMoreSpace ||',
    replace: 'return',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is not repeated when the backlog has halved',
    find: '|| hasHalved',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is not repeated when the partition cannot commit',
    find: '|| isNewlyUrgent',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is repeated while the partition cannot commit',
    find: '&& !this.#triedUrgently.has(node)',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a cancelled snapshot is not repeated in a second outage',
    find: 'this.#triedUrgently.clear();',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a follower keeps its cancelled snapshot after it has resumed',
    find: 'this.#cancelled = undefined;',
    file: 'follower-role',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot takes the last bytes of a disk',
    find: 'freeBytes <= Math.max(keptBytes, 0)',
    replace: 'freeBytes <= 0',
    killer: ofSnapshots,
  },
  {
    name: 'replacement: a snapshot may not take what its deletion has freed',
    find: 'Math.min(emergencyFloorBytes, this.#freeBeforeDeletion - emergencyBytes)',
    replace: 'emergencyFloorBytes',
    killer: ofSnapshots,
  },
  {
    name: 'replacement: a stopped deletion counts as a cancelled snapshot',
    find: "code === 'full' && isDeleted",
    replace: "code === 'full'",
    killer: ofSnapshots,
  },
  {
    name: 'replacement: the space that was freed for a snapshot attracts leaders',
    find: 'Math.min(freeBytes, ...this.#freeBeforeSnapshots)',
    replace: 'freeBytes',
    killer: { test: 'store/disk-space-monitor.test' },
  },
  {
    name: 'replacement: a full leader is not relieved by a node that is low on space',
    find: 'isFull && !relievesLeader',
    replace: 'isFull',
    killer: { test: 'controller/suspected-nodes.test' },
  },
  {
    name: 'replacement: a replica that waits for its deletion is never replaced',
    find: '[...full, ...(report.paused?.get(partition) ?? [])]',
    replace: 'report.paused?.get(partition) ?? []',
    killer: { test: 'controller/paused-replica-timers.test' },
  },
  {
    name: 'replacement: a snapshot replaces committed entries that the leader lacks',
    find: 'response.differsFrom > 0 && this.#refusesCut(response.differsFrom - 1)',
    replace: 'false',
    killer: { test: 'replica/follower-role.test' },
  },
];
