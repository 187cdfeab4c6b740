import type { Mutant } from './mutant.ts';

const ofPauses = { test: 'replica/pauses.test' };

/** Bugs that delete a paused replica for a snapshot too early. Each removes a condition of rule 66. */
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
    find: '!this.#confirms.haveAllAnswered(asked.round)',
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
    replace: 'if (isCurrent) { this.#answeredRound = this.#round; this.#end();',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica although it neither fits nor halves it',
    find: '(snapshotFits || halves) &&',
    replace: '',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica that it hardly shrinks',
    find: '2 * snapshotBytes <= storedBytes',
    replace: 'snapshotBytes <= storedBytes',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces a replica below the floor although it does not fit',
    find: 'end < log.floor ? snapshotFits :',
    replace: 'end < log.floor ? true :',
    killer: ofPauses,
  },
  {
    name: 'replacement: a snapshot replaces committed entries that the leader lacks',
    find: 'answer.differsFrom > 0 && this.#refusesCut(answer.differsFrom - 1)',
    replace: 'false',
    killer: { test: 'replica/following.test' },
  },
];
