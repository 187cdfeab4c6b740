import { BrokerError } from '../../core/broker-error.ts';
import type { CommittedLog } from '../../core/cluster/replica/diverged-replicas.ts';
import { namesNode } from '../../core/cluster/replica/partition-record.ts';
import { areAscending } from '../../core/log/epoch-starts.ts';
import type { CatalogClient } from '../catalog/catalog-client.ts';
import type { DefinitionCopier } from '../catalog/definition-copier.ts';
import type { EventLog } from '../events/event-log.ts';
import type { NodeHooks } from '../node-hooks.ts';
import { cancelHandOver, handOverLeases, type LeadingNode } from '../partition/leader-handover.ts';
import type { CatalogRunner, QueueRunner } from '../partition/partition-runner.ts';
import { publishInParts } from '../partition/publish-in-parts.ts';
import type { PartitionQuery } from '../queries/partition-query-types.ts';
import { requireJournalCapacity } from '../store/group-commit-journal.ts';
import { unwrapCountReply } from '../unwrap-count-reply.ts';
import type { BacklogNotifier } from '../waiting/backlog-notifier.ts';
import type { Membership } from './membership.ts';
import type { NodeDescription } from './node-description.ts';
import type { PeerCall, PeerResponse } from './peer-network-types.ts';
import { type PeerReply, packReply } from './peer-reply.ts';

interface CalledNode extends LeadingNode {
  readonly hooks: NodeHooks;
  readonly catalog: CatalogRunner;
  readonly catalogClient: CatalogClient;
  readonly definitions: DefinitionCopier;
  readonly membership: Membership;
  readonly notices: BacklogNotifier;
  readonly events: EventLog;
  readonly description: NodeDescription;
  readonly inFlightBytes: number;
  runner(partition: number): QueueRunner | undefined;
  query(runner: QueueRunner, query: PartitionQuery, signal: AbortSignal): Promise<PeerResponse>;
}

/**
 * Handles the call of another node, or rejects with `BrokerError`. `signal` aborts when the caller
 * stops waiting.
 */
export async function handlePeerCall(
  runtime: CalledNode,
  from: string,
  call: PeerCall,
  signal: AbortSignal,
): Promise<PeerResponse> {
  switch (call.type) {
    case 'request':
      // The forwarding node has only checked its own journal.
      if (call.input.type === 'publish') {
        requireJournalCapacity(runtime);
      }
      return request(runtime, ledHere(runtime, call.partition), call.input, signal);
    case 'query':
      return runtime.query(ledHere(runtime, call.partition), call.query, signal);
    case 'appendToCatalog':
      return unwrapCountReply(await runtime.catalog.request({ type: 'append', entry: call.entry }));
    case 'appendClientEntries':
      return runtime.catalogClient.appendAsLeader(call.entries);
    case 'clients':
      return runtime.hooks.handleClients?.(call.question);
    case 'takeOver':
      return runtime.hooks.takeOver?.(call.connections);
    case 'catalogEnd':
      return runtime.catalogClient.confirmedEnd();
    case 'releaseReplica':
      return releaseReplica(ledHere(runtime, call.partition), from, call);
    case 'watch':
      return runtime.notices.handle(from, call.request, signal);
    case 'emptyPartitions':
      return runtime.notices.emptyPartitions(call.group);
    case 'ping':
      return undefined;
    case 'obey':
      await runtime.definitions.applyCatalog(ledHere(runtime, call.partition), call.catalogOffset);
      return undefined;
    case 'report':
      runtime.membership.reported(from, call.report);
      return undefined;
    case 'describe':
      return {
        ...runtime.description,
        ...(call.events && { events: runtime.events.since(call.events) }),
      };
    case 'stopping':
      runtime.membership.peerInfo.stopped.add(from);
      return undefined;
    case 'feed':
      return (
        runtime.hooks.handleFeed?.(call, signal) ?? Promise.reject(new BrokerError('shutting_down'))
      );
    case 'handOver':
    case 'cancelHandOver':
      return handleHandOver(runtime, from, call);
  }
}

/** Begins or cancels a hand-over. Resolves with the number of leases that it has logged. */
async function handleHandOver(
  runtime: CalledNode,
  from: string,
  call: Extract<PeerCall, { type: 'handOver' | 'cancelHandOver' }>,
): Promise<number> {
  const runner = runtime.runner(call.partition);
  if (runner === undefined) {
    return 0;
  }

  const change = { node: from, id: call.change };
  if (call.type === 'handOver') {
    return handOverLeases(runtime, runner, { change });
  }
  await cancelHandOver(runtime, runner, [change]);
  return 0;
}

/**
 * Lets a node delete its retired replica (docs/internals/replication.md, rule 58). Resolves with
 * the version of the record that this leader has after a confirm round.
 */
async function releaseReplica(
  runner: QueueRunner,
  node: string,
  retired: CommittedLog,
): Promise<number> {
  if (!areAscending(retired.starts)) {
    throw new BrokerError('invalid_request');
  }

  const isConfirmed = await new Promise<boolean>((resolve) => runner.confirm(resolve));
  const { leading } = runner;
  if (!isConfirmed || leading === undefined) {
    throw new BrokerError('partition_unavailable');
  }

  // A pending change may be the removal of a member that has failed.
  const { record, version, isProposing } = leading.view;
  if (isProposing || namesNode(record, node)) {
    throw new BrokerError('partition_unavailable');
  }

  if (!leading.divergences.compare(node, retired)) {
    throw new BrokerError('partition_unavailable');
  }

  leading.followers.forget(node);
  return version;
}

function ledHere(runtime: CalledNode, partition: number): QueueRunner {
  const runner = runtime.runner(partition);
  if (runner?.isServing !== true) {
    throw new BrokerError('partition_unavailable');
  }
  return runner;
}

async function request(
  { notices }: CalledNode,
  runner: QueueRunner,
  input: Extract<PeerCall, { type: 'request' }>['input'],
  signal: AbortSignal,
): Promise<PeerReply> {
  if (input.type === 'publish') {
    return packReply(await publishInParts(runner, input));
  }
  if (input.type !== 'receive') {
    return packReply(await runner.request(input));
  }
  const { group } = input;
  let cancel = () => {};
  const value = await runner.request(input, (id) => {
    cancel = () => runner.notify({ type: 'cancelReceive', id, group });
    signal.addEventListener('abort', cancel, { once: true });
  });
  signal.removeEventListener('abort', cancel);

  if (value.type === 'received' && notices.has(group)) {
    return packReply({ ...value, backlog: notices.count(group, runner.partition) });
  }
  return packReply(value);
}
