import type { FastifyReply, FastifyRequest } from 'fastify';
import { Cluster, ClusterEvents, ClusterEventsQuery, LeaderWish } from '../../../../proto/http/cluster.ts';
import { catalogPartition } from '../../../../proto/partition-hash.ts';
import type { ClusterView } from '../../../router/router.ts';
import { brokerErrors, describeRoute, NodeParams, PartitionParams } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { withInstants } from '../instant.ts';
import { identityOf } from '../request-hooks.ts';

type PartitionView = ClusterView['partitions'][number];

function toClusterJson({ nodes, partitions, copies, storage, ...view }: ClusterView) {
  return {
    ...view,
    partitionCount: partitions.filter(({ partition }) => partition !== catalogPartition).length,
    underReplicated: partitions.filter((one) => isUnderReplicated(one, copies)).length,
    refusingSends: partitions.filter((one) => one.refusesSends).length,
    nodes: nodes.map(withInstants),
    partitions: partitions.map(toPartitionJson),
    storage,
  };
}

function toPartitionJson({ replicas, inSync, lag, refusesSends: _, ...view }: PartitionView) {
  const copies = replicas.map((node, index) => ({ node, inSync: inSync.includes(node), lag: lag[index] }));
  return { ...view, replicas: copies };
}

function isUnderReplicated({ leader, replicas, inSync }: PartitionView, copies: number): boolean {
  return leader === '' || replicas.length < copies || replicas.some((node) => !inSync.includes(node));
}

const clusterSchema = describeRoute('cluster', {
  operationId: 'cluster',
  summary: 'Nodes, partitions and storage',
  answers: { 200: { description: 'The cluster as this node sees it', schema: Cluster } },
  errors: brokerErrors,
});

const eventsSchema = describeRoute('cluster', {
  operationId: 'clusterEvents',
  summary: 'List events of nodes, leaders and replicas',
  description:
    'The newest thousand events of each node that answers, oldest first. Events are kept in memory, so a restart clears them. Pass the `cursor` of the last answer to get only newer events.',
  permission: 'an admin',
  querystring: ClusterEventsQuery,
  answers: { 200: { description: 'The events of all reachable nodes', schema: ClusterEvents } },
  errors: ['invalid_cursor', ...brokerErrors],
});

const drainFacts = {
  permission: 'an admin',
  params: NodeParams,
  errors: ['node_not_found', 'node_alone', 'outcome_unknown', ...brokerErrors],
} as const;

const drainSchema = describeRoute('cluster', {
  ...drainFacts,
  operationId: 'drainNode',
  summary: 'Drain a node',
  description:
    'Other nodes take over as leaders at once, and leases stay valid. After a minute the replicas move away too. Draining lasts until it is cancelled, even across restarts. Watch it with `GET /v1/cluster`.',
  answers: { 204: { description: 'The node is draining' } },
});

const undrainSchema = describeRoute('cluster', {
  ...drainFacts,
  operationId: 'undrainNode',
  summary: 'Stop draining a node',
  answers: { 204: { description: 'The node is no longer draining' } },
});

const leaderSchema = describeRoute('cluster', {
  operationId: 'moveLeader',
  summary: 'Move the leadership of a partition',
  description:
    'The node needs an in-sync replica, and the current leader must be up. Leases stay valid, and the node becomes the preferred leader. The cluster keeps leaders balanced, so another partition may soon move the other way. If no other can, this one moves back. Partition 0 is the catalog.',
  permission: 'an admin',
  params: PartitionParams,
  body: LeaderWish,
  answers: { 204: { description: 'The node is the leader' } },
  errors: ['partition_not_found', 'node_not_found', 'node_alone', 'not_in_sync', 'outcome_unknown', ...brokerErrors],
});

const drainPath = '/v1/cluster/nodes/:name/drain';

export function clusterRoutes(app: HttpApp, { router }: HttpEdge): void {
  const drain = (isDraining: boolean) => {
    return async (request: FastifyRequest<{ Params: { name: string } }>, reply: FastifyReply) => {
      await router.setDraining(identityOf(request), request.params.name, isDraining);
      return reply.code(204).send();
    };
  };
  app.post(drainPath, { schema: drainSchema }, drain(true));
  app.delete(drainPath, { schema: undrainSchema }, drain(false));
  app.put('/v1/cluster/partitions/:partition/leader', { schema: leaderSchema }, async (request, reply) => {
    await router.moveLeader(identityOf(request), request.params.partition, request.body.node);
    return reply.code(204).send();
  });
  app.get('/v1/cluster/events', { schema: eventsSchema }, async (request): Promise<ClusterEvents> => {
    const { events, cursor } = await router.events(identityOf(request), request.query.cursor);
    return { events: events.map(withInstants), cursor };
  });
  app.get('/v1/cluster', { schema: clusterSchema }, async (request) =>
    toClusterJson(await router.cluster(identityOf(request))),
  );
}
