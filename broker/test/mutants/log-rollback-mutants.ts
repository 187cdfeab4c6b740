// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are source code
import type { Mutant } from './mutant.ts';

/**
 * Bugs that show only after a log has gone back: in a restore, on an old disk image, or in a
 * revival.
 */
export const logRollbackMutants: readonly Mutant[] = [
  {
    name: 'going back: a restored node continues its old history',
    find: 'await markAsRolledBack(storage, identity);',
    file: 'admin/restore-store',
    replace: '',
    killer: { matrixColumn: 'restore' },
  },
  {
    name: 'going back: an old lease is adopted for a new message',
    find: 'if (!isForThisMessage) { return; }',
    replace: '',
    killer: { matrixColumn: 'old image' },
  },
  {
    name: 'going back: a repeated epoch repeats its leases',
    find: 'leaseNonce(group.definition, publishedAt, context.leaseCounter.next(now))',
    replace: 'candidate.offset',
    killer: { matrixColumn: 'repeated epoch' },
  },
  {
    name: 'going back: an old handle resumes the expired lease of a new message',
    find: 'isSameLease(expired.lease, claim)',
    replace: 'expired.lease.leaderEpoch === claim.leaderEpoch',
    killer: { test: 'resume-expired-leases' },
  },
  {
    name: 'going back: a waiting sender gets the result of a new message',
    find: 'if (caller.digest !== digest) { caller.reject(replaced(id)); }',
    replace: '',
    killer: { matrixColumn: 'restore' },
  },
  {
    name: 'going back: an MQTT session reads on from its old offset',
    find: 'this.#port.revivals !== this.#revivals',
    replace: 'false',
    killer: { matrixColumn: 'revival' },
  },
  {
    name: 'going back: a $share member takes a new message for a repeat',
    find: '`${delivery.id} ${delivery.publishedAt}`',
    file: 'shared-consumer',
    replace: 'delivery.id',
    killer: { matrixColumn: 'revival' },
  },
  {
    name: 'going back: webhook ids repeat',
    find: "${mark ? `_${mark.toString(16)}` : ''}",
    replace: '',
    killer: { matrixColumn: 'restore' },
  },
  {
    name: 'going back: the message ids of SQS repeat',
    find: 'if (termNonce === 0)',
    file: 'message-uuid',
    replace: 'if (termNonce >= 0)',
    killer: { matrixColumn: 'restore' },
  },
  {
    name: 'going back: the keys of moved letters repeat',
    find: 'mark ? toMessageUuid(id, mark) : id',
    file: 'dead-letter-mover',
    replace: 'id',
    killer: { matrixColumn: 'revival' },
  },
  {
    name: 'going back: the dedup ids of queue move repeat',
    find: '`moved-${id}-${publishedAt}`',
    file: 'moved-message-fields',
    replace: '`moved-${id}`',
    killer: { matrixColumn: 'revival' },
  },
  {
    name: 'going back: a revival of one partition leaves out a whole store',
    find: "? 'leftOut' : 'keepAside'",
    replace: "? 'leftOut' : 'leftOut'",
    killer: { matrixColumn: 'revival' },
  },
  {
    name: 'going back: a leader gives up its store only for a member',
    find: 'if (lacksCommitted && log.knownCommitted',
    replace:
      'if (lacksCommitted && this.view.holds({ node: from, storageId }) && log.knownCommitted',
    killer: { test: 'scenarios/running-images.gate' },
  },
  {
    name: 'going back: a leader that has committed nothing reports two committed logs',
    find: 'parting < this.#context.log.knownCommitted',
    replace: 'parting <= this.#context.log.knownCommitted',
    killer: { test: 'replica/diverged-replicas.test' },
  },
  {
    name: 'going back: a leader gives up its store although it has committed since',
    find: '&& log.knownCommitted <= end',
    replace: '',
    killer: { test: 'replica/diverged-replicas.test' },
  },
  {
    name: 'going back: a new member commits over entries that a member still has',
    find: '&& !this.divergences.mayBeTakenOver',
    replace: '',
    killer: { test: 'replica/diverged-replicas.test' },
  },
  {
    name: 'going back: why advises giving up a store that may still take over',
    find: 'facts.startFirst ? waitWords(facts) : choiceWords(facts)',
    replace: 'choiceWords(facts)',
    killer: { test: 'diagnosis/disk-causes.test' },
  },
  {
    name: 'going back: a follower truncates committed entries',
    find: 'if (this.#refusesCut(end)) { return; }',
    replace: '',
    killer: { test: 'replica/follower-role.test' },
  },
];
