// The types whose property names are frozen, at any depth. The names of these interfaces and of
// their members are labels in `properties.json`, so they stay. Imported types may be renamed.
import type { BackupManifest } from '../../../deploy/provision/backups/backup-set.ts';
import type { BackupRecord } from '../../../deploy/provision/backups/last-backup-record.ts';
import type { ClientSymptom } from '../../../proto/shared/diagnosis/client-causes.ts';
import type { LoadChanges } from '../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import type { SavedContexts } from '../../../tui/client/contexts/context-store.ts';
import type { ClusterFile } from '../../../tui/commands/up/cluster/cluster-file.ts';
import type { LocalNode } from '../../../tui/commands/up/find-local-node.ts';
import type { AccessClaims } from '../../auth/access-tokens.ts';
import type { ClusterRecord, ControllerSeat } from '../../coordinator/coordinator.ts';
import type { LiveContents, NodeContents } from '../../coordinator/zookeeper/znode-contents.ts';
import type { Timeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { MemberMetadata } from '../../core/cluster/recovery/member-metadata.ts';
import type {
  NodeAnnouncement,
  RecoveryRequest,
} from '../../core/cluster/recovery/store-admission.ts';
import type { StoreReport } from '../../core/cluster/recovery/store-report-types.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { Findings } from '../../core/diagnosis/incidents/merge-stored-findings.ts';
import type * as plugin from '../../plugin.ts';
import type { FeedView } from '../../router/feed/feed-types.ts';
import type { DeliveryStats } from '../../router/mqtt/client-service.ts';
import type { ConnectionFacts } from '../../router/mqtt/client-types.ts';
import type { PartitionCharts } from '../../runtime/charts/partition-charts.ts';
import type { NodeEvent } from '../../runtime/events/event-log.ts';
import type { NodeDescription } from '../../runtime/membership/node-description.ts';
import type { PeerCall } from '../../runtime/membership/peer-network-types.ts';
import type { PeerReply } from '../../runtime/membership/peer-reply.ts';
import type { PartitionQuery, QueryResults } from '../../runtime/queries/partition-query-types.ts';
import type { WrittenStoreRecord } from '../../runtime/store/store-record-file.ts';
import type { WatchResponse } from '../../runtime/waiting/backlog-watch-protocol.ts';

/** Data that nodes send to each other with its keys. A cluster may run two releases at once. */
export interface PeerTypes {
  query: PartitionQuery;
  queryResult: QueryResults;
  call: PeerCall;
  requestResponse: PeerReply;
  describeResponse: NodeDescription;
  watchResponse: WatchResponse;
  feedResponse: FeedView;
  clientFactsResponse: ConnectionFacts;
  clientDeliveriesResponse: DeliveryStats;
  clientSymptomsResponse: ClientSymptom;
}

/** Data that is stored with its keys. Another release may read it. */
export interface StoredTypes {
  clusterZnode: ClusterRecord;
  partitionZnode: PartitionRecord;
  controllerZnode: ControllerSeat;
  nodeZnode: NodeContents;
  liveZnode: LiveContents;
  timelineZnode: Timeline;
  recoveryRequestZnode: RecoveryRequest;
  announcementZnode: NodeAnnouncement;
  storeReportZnode: StoreReport;
  memberMetadata: MemberMetadata;
  incidentFindings: Findings;
  incidentMetrics: LoadChanges;
  feedTicketClaims: AccessClaims;
  'store.json': WrittenStoreRecord;
  'events.json': NodeEvent;
  'history.bin': PartitionCharts;
  'node.json': LocalNode;
  'cluster.json': ClusterFile;
  'contexts.json': SavedContexts;
  'set.json': BackupManifest;
  'last-backup.json': BackupRecord;
}

/** Everything that a plugin reaches. */
export interface PluginTypes {
  context: plugin.PluginContext;
  plugin: plugin.Plugin;
  pluginExports: typeof plugin;
}
