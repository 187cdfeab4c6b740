import type { Mutant } from './mutant.ts';

const ofRecords = { test: 'recovery/replica-deletion.test' };
const ofNodes = { test: 'scenarios/retired-replicas.gate' };
const ofImages = { test: 'scenarios/running-images.gate' };

/** Bugs that delete a replica too early. Each removes one condition of rules 57 to 59. */
export const deletionMutants: readonly Mutant[] = [
  {
    name: 'deletion: a replica goes although it is the catalog',
    find: 'partition !== catalogPartition && !namesNode(record, node)',
    replace: '!namesNode(record, node)',
    killer: ofRecords,
  },
  {
    name: 'deletion: a replica goes although the record names its node',
    find: '!namesNode(record, node) && record.target',
    replace: 'record.target',
    killer: ofRecords,
  },
  {
    name: 'deletion: a replica goes during an open move',
    find: 'record.target === undefined && liveMembers',
    replace: 'liveMembers',
    killer: ofRecords,
  },
  {
    name: 'deletion: a replica goes while the partition misses a replica',
    find: 'liveMembers.length >= Math.max(replicationFactor, record.replicas.length)',
    replace: 'true',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes without the wait for backups',
    find: 'clock.steady() - since >= keepMs',
    replace: 'true',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes after the wait of an earlier move',
    find: 'this.#since.delete(runner.partition);',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes by the records of another timeline',
    find: '!fitsStore ||',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes during a recovery',
    find: 'view.request !== undefined || !areValid()',
    replace: '!areValid()',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes although a recovery has just begun',
    find: '|| !trusted.areValid()',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes although the record has just changed',
    find: '|| !isStillDue',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes before the store has noted the move',
    find: 'const isRecorded = await this.#stamping.run();',
    replace: 'const isRecorded = true;',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes without a response of the leader',
    find: 'confirmed !== version ||',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes whatever version the leader has',
    find: 'confirmed !== version ||',
    replace: 'confirmed === undefined ||',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes without a confirm round',
    find: 'const isConfirmed = await new Promise<boolean>((resolve) => runner.confirm(resolve));',
    replace: 'const isConfirmed = true;',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes while it is reopened',
    find: 'this.#lastTasks.get(partition)?.then(work) ?? work()',
    replace: 'work()',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes although a revival has missed it',
    find: 'await store.refresh(runner.partition);',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes, and its leader remembers its acknowledgements',
    find: 'leading.followers.forget(node);',
    replace: '',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes, and a recovery chooses it as an empty log',
    find: 'replica.partition === partition && replica.end > 0',
    replace: 'replica.partition === partition',
    killer: ofNodes,
  },
  {
    name: 'deletion: a replica goes although its leader lacks its committed entries',
    find: '!leading.divergences.compare(node, retired)',
    replace: '!leading.divergences.compare(node, retired) && false',
    killer: ofImages,
  },
  {
    name: 'deletion: a replica goes without showing its commit position',
    find: 'committed: store.committed(state) };',
    file: 'retired-replicas',
    replace: 'committed: 0 };',
    killer: ofImages,
  },
];
