import { catchUpMutants } from './catch-up-mutants.ts';
import { clockMutants } from './clock-mutants.ts';
import { deferredAckMutants } from './deferred-ack-mutants.ts';
import { deletionMutants } from './deletion-mutants.ts';
import { diagnosisMutants } from './diagnosis-mutants.ts';
import { featureMutants } from './feature-mutants.ts';
import { filterMutants } from './filter-mutants.ts';
import { gracePeriodMutants } from './grace-period-mutants.ts';
import { keyRateMutants } from './key-rate-mutants.ts';
import { logRollbackMutants } from './log-rollback-mutants.ts';
import type { Mutant } from './mutant.ts';
import { noticeMutants } from './notice-mutants.ts';
import { placementMutants } from './placement-mutants.ts';
import { postponingMutants } from './postponing-mutants.ts';
import { replacementMutants } from './replacement-mutants.ts';
import { resultMutants } from './result-mutants.ts';
import { topicDedupMutants } from './topic-dedup-mutants.ts';

/**
 * The bugs that `npm run mutants` injects. They show that the checks behind the broker's guarantees
 * can fail.
 */
export const mutants: readonly Mutant[] = [
  {
    name: 'state: a purge does not update the counts',
    find: 'this.#count(outcome, this.live);',
    replace: 'this.#count(outcome, 0);',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'state: adjacent settled intervals are not merged',
    find: 'const joinsLeft = index > 0 &&',
    replace: 'const joinsLeft = index < 0 &&',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'dispatch: leases never expire',
    find: 'if (leaseDeadlines.next > now || leader.sliceBudget <= 0)',
    replace: 'if (leaseDeadlines.next > now || now > 0)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'dispatch: an extended lease keeps its old deadline',
    find: 'leader.leaseDeadlines.remove(lease, lease.deadline); if (leaseMs > 0)',
    replace: 'if (leaseMs > 0)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'dispatch: a new message wakes no consumer',
    find: 'if (!dueAt) { this.#wakeGroup(id); }',
    replace: 'void [id, dueAt];',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'expiry: a message that expires during its read is delivered',
    find: 'if (expired.length === 0) { return taken; }',
    replace: 'if (expired.length !== -1) { return taken; }',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'due messages: a restart forgets scheduled messages',
    find: 'of group.scheduled) { this.#add(at, group.id, offset);',
    replace: 'of group.scheduled) { if (at < 0) this.#add(at, group.id, offset);',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'publish: results come in the wrong order',
    find: 'resultOf(port.partition, reply.outcomes[at]!,',
    replace: 'resultOf(port.partition, reply.outcomes.at(-1 - at)!,',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'dedup: uncommitted sequence numbers are ignored',
    find: 'this.#senders.record(offset, message);',
    replace: '',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'request order: a request that overtakes another does not wait',
    find: 'else if (this.order.isEarly(input))',
    replace: 'else if (this.order.isEarly(input) && input.id < 0)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'request order: a waiting request is forgotten when its turn comes',
    find: 'if (next !== undefined) { this.publish(next);',
    replace: 'if (next !== undefined && id < 0) { this.publish(next);',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'request order: a temporary refusal uses up its sequence number',
    find: 'open < 0 ? messages.at(-1)!.sequence + 1',
    replace: 'open < messages.length ? messages.at(-1)!.sequence + 1',
    killer: { test: 'reorder-buffer' },
  },
  {
    name: 'request order: the producer table forgets undecided numbers',
    find: 'producer.decidedBelow = message.decidedBelow - 1;',
    replace: 'producer.decidedBelow = allDecided;',
    killer: { test: 'reorder-buffer' },
  },
  {
    name: 'dedup: a checkpoint omits dedup ids',
    find: 'dedup: this.dedup.encode(),',
    replace: 'dedup: [],',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'pruning: rows of waiting messages are deleted',
    find: 'return queue.isRetained(offset);',
    replace: 'return queue.live > 1 && queue.isRetained(offset);',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'pruning: obsolete index blocks are kept',
    find: 'blocks.filter((block) => block.lastOffset < cursor)',
    replace: 'blocks.filter((block) => block.lastOffset < cursor && cursor < 0)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'checkpoint: one group is not written',
    find: '[group, lastOffset + 1])))',
    replace: '[group, lastOffset + 1]))).slice(1)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'snapshot: index blocks are omitted',
    find: 'blocks.push(...chunk.blocks);',
    replace: 'blocks.push(...chunk.blocks.slice(1));',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'journal: a write is confirmed before it is durable',
    find: 'return this.#storage.append(batches);',
    replace: 'return Promise.resolve(void this.#storage.append(batches));',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'settling: any token of a leased message is accepted',
    find: 'return known && isSameLease(known, claim!) ? known : undefined;',
    replace: 'return known;',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'settling: an ack is confirmed before it is committed',
    find: 'if (last < leader.log.highWatermark)',
    replace: 'if (last < leader.log.logEnd)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'settling: a message gets one attempt too many',
    find: "'rejected' || lease.attempt >=",
    replace: "'rejected' || lease.attempt >",
    killer: { simulator: 'standalone' },
  },
  {
    name: 'settling: a forged lease token is accepted',
    find: 'return isHex32(text, index, high) && isHex32(text, index + 8, low) ? token : undefined;',
    replace: 'return low !== high || isHex32(text, index, high) ? token : undefined;',
    killer: { test: '/lease-token.test.ts' },
  },
  {
    name: 'limits: uncommitted messages do not count',
    find: 'if (!this.limited.isEmpty) { this.limited.appended(offset, entry);',
    replace: 'if (!this.limited.isEmpty && !entry.message) { this.limited.appended(offset, entry);',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'topics: # matches only one level',
    find: 'if (node.level === anyLevels) { this.#reach(next, node);',
    replace: 'if (node.level === anyLevels && address.length < 3) { this.#reach(next, node);',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'topics: messages within the retention are trimmed',
    find: 'this.#bytes - sample.bytes > bytes || now - sample.at > ms)?.offset',
    replace: 'this.#bytes - sample.bytes > bytes / 2 || now - sample.at > ms / 2)?.offset',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'topics: shared rows are never swept',
    find: 'if (sharedEnded >= Math.max(this.#settings.sweepOffsets, sharedRows))',
    replace: 'if (sharedEnded < 0)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'subscriptions: a wildcard filter reaches only one partition',
    find: 'Array.from({ length: partitions }, (_, index) => index + 1)',
    replace: 'Array.from({ length: Math.min(partitions, 1) }, (_, index) => index + 1)',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'subscriptions: a fill misses uncommitted messages',
    find: 'of suffix) { messages.push',
    replace: 'of suffix.slice(suffix.length)) { messages.push',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'seek: leases survive a seek',
    find: "this.leader.endLeasesWith(dispatcher.leases.values(), 'seek', offset);",
    replace: "this.leader.endLeasesWith([], 'seek', offset);",
    killer: { test: '/seek-handler.gate' },
  },
  {
    name: 'deletion: a queue accepts messages until its seal is committed',
    find: 'return this.sealing.has(id) || this.state',
    replace: 'return this.state',
    killer: { test: '/sealing.test.ts' },
  },
  {
    name: 'time: a node follows a clock change at once',
    find: '(hasLasted && isMajority(machines.length + 1, peers.length + 1))',
    replace:
      '((hasLasted || peers.length >= 0) && isMajority(machines.length + 1, peers.length + 1))',
    killer: { simulator: 'standalone' },
  },
  {
    name: 'cluster: a replaced leader still delivers',
    find: 'isLeader ? value : withoutLeases(value)',
    replace: 'value',
    killer: { test: '/partition-runner.test.ts' },
  },
  {
    name: 'cluster: requests keep going to a former leader',
    find: 'if (leadsNoMore || error instanceof PeerUnreachable)',
    replace: 'if (error instanceof PeerUnreachable)',
    killer: { simulator: 'cluster' },
  },
  {
    name: 'cluster: a new leader ignores leases that were handed over',
    find: 'for (const group of this.leader.state.handover.groups)',
    replace: 'for (const group of [...this.leader.state.handover.groups].slice(0, 0))',
    killer: { test: 'scenarios/cluster-scenarios.gate' },
  },
  {
    name: 'access: every user can read a private queue',
    find: '!options.private && !options.restricted',
    replace: '!options.restricted',
    killer: { simulator: 'cluster' },
  },
  {
    name: 'access: every user can read a queue that is not shared',
    find: '!options.private && !options.restricted',
    replace: '!options.private',
    killer: { simulator: 'cluster' },
  },
  {
    name: 'access: a node refuses a user without catching up on grants',
    find: 'outdatedCodes.includes(error.code)',
    replace: "outdatedCodes.includes(error.code) && error.code !== 'forbidden'",
    killer: { simulator: 'cluster' },
  },
  {
    name: 'replica: a proposed in-sync set does not count',
    find: 'unionOfMembers(this.record.inSync, this.#possible)',
    replace: 'this.record.inSync',
    killer: { simulator: 'replicas' },
  },
  {
    name: 'replica: the in-sync set may shrink to the leader',
    find: 'const needed = Math.max(0, minInSync - joined.length);',
    replace: 'const needed = minInSync - minInSync;',
    killer: { simulator: 'replicas' },
  },
  {
    name: 'replica: a follower truncates at the commit position',
    find: 'log.epochs.matchEnd(log.writeEnd, new EpochStarts(starts), hello.end)',
    replace: 'Math.min(hello.end, log.committed)',
    killer: { simulator: 'replicas' },
  },
  {
    name: 'replica: a follower acknowledges before its write is durable',
    find: 'const { leaderEpoch, durableEnd } = log;',
    replace: 'const { leaderEpoch, writeEnd: durableEnd } = log;',
    killer: { simulator: 'replicas' },
  },
  {
    name: 'replica: a leader serves before it knows the commit position',
    find: 'log.committed > this.startOffset',
    replace: 'log.committed >= 0',
    killer: { simulator: 'replicas' },
  },
  {
    name: 'replica: a leader skips the confirm round',
    find: 'if (this.#missing().length === 0) {',
    replace: 'if (this.#missing().length >= 0) {',
    killer: { simulator: 'replicas' },
  },
  {
    name: 'controller: an out-of-sync replica may lead',
    find: 'live.storageId === storageId && !live.isDraining',
    replace: 'storageId.length > 0 && !live.isDraining',
    killer: { simulator: 'replicas' },
  },
  ...featureMutants,
  ...logRollbackMutants,
  ...diagnosisMutants,
  ...placementMutants,
  ...postponingMutants,
  ...keyRateMutants,
  ...filterMutants,
  ...clockMutants,
  ...deferredAckMutants,
  ...deletionMutants,
  ...replacementMutants,
  ...resultMutants,
  ...catchUpMutants,
  ...noticeMutants,
  ...topicDedupMutants,
  ...gracePeriodMutants,
];
