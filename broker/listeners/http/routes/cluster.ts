import { Type } from 'typebox';
import {
  Cluster,
  ClusterEvents,
  ClusterEventsQuery,
  ClusterSettings,
  ClusterSettingsPatch,
  KeyReplacement,
  LeaderRequest,
  NodeName,
} from '../../../../proto/http/cluster.ts';
import { exactObject } from '../../../../proto/http/common-schemas.ts';
import {
  PartitionContents,
  PartitionContentsQuery,
} from '../../../../proto/http/partition-contents.ts';
import { Stats, StatsQuery } from '../../../../proto/http/queues.ts';
import { limits } from '../../../../proto/limits.ts';
import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { countOpenMoves } from '../../../../proto/shared/replica-catch-up.ts';
import type { ClusterView, PartitionView } from '../../../router/cluster/cluster-view.ts';
import { invalidField } from '../../../router/input-checks.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';

const route = routeDefiner('cluster');

const drainFacts = {
  permission: 'an admin',
  params: exactObject({ name: NodeName }),
  errors: ['node_not_found', 'node_alone', 'outcome_unknown'],
  writes: false,
} as const;

/** The routes that show and manage the cluster. */
export const clusterRoutes = [
  route('GET /v1/cluster', 'cluster', {
    summary: 'Nodes, partitions and storage',
    responses: { 200: { description: 'The cluster as this node sees it', schema: Cluster } },
    handle: async ({ router }, { identity }) => toClusterJson(await router.cluster(identity)),
  }),

  route('GET /v1/cluster/contents', 'partitionContents', {
    summary: 'The queues and topics of each partition',
    description: 'Queues and topics that you may not see are only counted.',
    querystring: PartitionContentsQuery,
    responses: {
      200: { description: 'The partitions, without the catalog', schema: PartitionContents },
    },
    handle: ({ router }, { identity, query }) => router.overview.partitionContents(identity, query),
  }),

  route('GET /v1/cluster/settings', 'clusterSettings', {
    summary: 'The cluster-wide settings',
    responses: { 200: { description: 'The settings', schema: ClusterSettings } },
    handle: ({ router }, { identity }) => router.settings(identity),
  }),

  route('PATCH /v1/cluster/settings', 'updateClusterSettings', {
    summary: 'Change cluster-wide settings, such as the replication factor',
    description:
      'Omitted settings keep their values. Closing a broker changes nothing that exists. New replicas are created in the background: watch them with `GET /v1/cluster`.',
    permission: 'an admin',
    body: ClusterSettingsPatch,
    responses: { 200: { description: 'The new settings', schema: ClusterSettings } },
    handle: ({ router }, { identity, body }) => router.updateSettings(identity, body),
  }),

  route('GET /v1/stats', 'stats', {
    summary: 'Poll queue depths and rates',
    description:
      'The deepest queues, or those that `names` lists. With the `cursor` of the last response the call waits up to `waitMs` for a change (long polling). Unknown names are left out. The totals cover what you may see.',
    querystring: StatsQuery,
    responses: { 200: { description: 'The current statistics', schema: Stats } },
    errors: ['invalid_name', 'invalid_cursor'],
    handle: async ({ router, waiting, programs, metrics }, request, reply) => {
      const {
        names = [],
        seconds,
        cursor,
        limit = limits.pageLimitDefault,
        waitMs = 0,
      } = request.query;
      const scope = request.query.scope ?? (names.length === 0 ? 'top' : 'names');
      if (scope === 'top' && names.length > 0) {
        throw invalidField('/query/names', 'does not go with scope=top');
      }
      using call = waiting.begin(reply, request.identity, waitMs);
      const view = await router.stats(
        request.identity,
        { scope, names, limit, cursor, waitMs, seconds },
        call.signal,
      );
      const node = {
        ...view.node,
        programs: programs.countOthers(request) + (metrics.mqtt?.connections ?? 0),
      };
      return { ...withInstants(view), node, queues: view.queues.map(withInstants) };
    },
  }),

  route('GET /v1/cluster/events', 'clusterEvents', {
    summary: 'List events of nodes, leaders and replicas, and who deleted or purged',
    description:
      'The newest thousand events of each reachable node, oldest first. A restart keeps the events of the last day. Pass the `cursor` of the last response to get only newer events.',
    permission: 'an admin',
    querystring: ClusterEventsQuery,
    responses: { 200: { description: 'The events of all reachable nodes', schema: ClusterEvents } },
    errors: ['invalid_cursor'],
    handle: async ({ router }, { identity, query }) => {
      const { events, cursor } = await router.events(identity, query.cursor);
      return { events: events.map(withInstants), cursor };
    },
  }),

  route('POST /v1/cluster/nodes/:name/drain', 'drainNode', {
    ...drainFacts,
    summary: 'Drain a node',
    description:
      'Other nodes take over as leaders at once, and leases stay valid. After a minute the replicas move too. Draining lasts until it is cancelled, even across restarts. Draining a node that is down tells the cluster to stop expecting it. Watch it with `GET /v1/cluster`.',
    responses: { 204: { description: 'The node is draining' } },
    handle: ({ router }, { identity, params }) => router.setDraining(identity, params.name, true),
  }),

  route('DELETE /v1/cluster/nodes/:name/drain', 'undrainNode', {
    ...drainFacts,
    summary: 'Stop draining a node',
    responses: { 204: { description: 'The node is no longer draining' } },
    handle: ({ router }, { identity, params }) => router.setDraining(identity, params.name, false),
  }),

  route('PUT /v1/cluster/partitions/:partition/leader', 'moveLeader', {
    summary: 'Move the leadership of a partition',
    description:
      'The node needs an in-sync replica, and the current leader must be up. Leases stay valid, and the node becomes the preferred leader. The cluster keeps leaders balanced, so another partition may soon move the other way. If no other can, this one moves back. Partition 0 is the catalog.',
    permission: 'an admin',
    params: exactObject({
      partition: Type.Integer({ minimum: 0, maximum: limits.partitionsMax, examples: [5] }),
    }),
    body: LeaderRequest,
    responses: { 204: { description: 'The node is the leader' } },
    errors: [
      'partition_not_found',
      'node_not_found',
      'node_alone',
      'not_in_sync',
      'outcome_unknown',
    ],
    writes: false,
    handle: ({ router }, { identity, params, body }) =>
      router.moveLeader(identity, params.partition, body.node),
  }),

  route('POST /v1/cluster/signing-key/replace', 'replaceSigningKey', {
    summary: 'Replace the key that signs tokens',
    description:
      "All login sessions, signed service tokens and feed tickets are revoked at once, including the caller's. Passwords and short tokens stay valid.",
    permission: 'an admin',
    responses: { 200: { description: 'The key is replaced', schema: KeyReplacement } },
    handle: ({ auth }, { identity }) => auth.replaceSigningKey(identity),
  }),
];

function toClusterJson({ nodes, partitions, storage, ...view }: ClusterView) {
  return {
    ...view,
    partitionCount: partitions.filter(({ partition }) => partition !== catalogPartition).length,
    underReplicated: partitions.filter((one) => isUnderReplicated(one, view.copies)).length,
    openMoves: countOpenMoves(partitions),
    refusingSends: partitions.filter((one) => one.refusesSends).length,
    nodes: nodes.map(withInstants),
    partitions: partitions.map(toPartitionJson),
    storage,
  };
}

function toPartitionJson(partition: PartitionView) {
  const { replicas, inSync, lag, catchUps = [], refusesSends: _, ...view } = partition;
  const progress = new Map(catchUps.map(({ node, ...catchUp }) => [node, catchUp]));
  const replicaViews = replicas.map((node, index) => ({
    node,
    inSync: inSync.includes(node),
    lag: lag[index],
    catchUp: progress.get(node),
  }));
  const divergedAfterMove = catchUps
    .filter(({ node, stopped }) => stopped === 'diverged' && !replicas.includes(node))
    .map(({ node }) => node);
  return {
    ...view,
    replicas: replicaViews,
    ...(divergedAfterMove.length > 0 && { divergedAfterMove }),
  };
}

function isUnderReplicated(
  { leader, replicas, inSync }: PartitionView,
  replicationFactor: number,
): boolean {
  return (
    leader === '' ||
    replicas.length < replicationFactor ||
    replicas.some((node) => !inSync.includes(node))
  );
}
