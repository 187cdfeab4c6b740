import type { BrokerCauses, BrokerCausesQuery } from '../../proto/http/broker-causes.ts';
import type { ClusterSettings, ClusterSettingsPatch } from '../../proto/http/cluster.ts';
import type { ExplainQuery, RouteExplanation } from '../../proto/http/explain-route.ts';
import type { CopyRequest } from '../../proto/http/messages.ts';
import type { CancelResult } from '../../proto/http/unique-jobs.ts';
import type { UpdatePreview } from '../../proto/http/update-preview.ts';
import type { GroupOptions } from '../../proto/options.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import type { AdmissionQueues } from '../runtime/admission-queue.ts';
import type { ClusterContact } from '../runtime/membership/connectivity.ts';
import type { NodeMemory } from '../runtime/node-memory.ts';
import type { ResourceKind } from './catalog-service.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import type { RefusalRecorder } from './diagnosis/refused-program-tracker.ts';
import type { EventsView } from './events/gather-events.ts';
import type { FeedMessage, FeedQuery, FeedView, LatestQuery } from './feed/feed-types.ts';
import type { GroupDefinitionLookup } from './groups/group-definition-lookup.ts';
import type { GroupCalls, SubscriptionCalls } from './groups/group-types.ts';
import type { SqsDeliveryRules } from './groups/sqs-delivery-rules.ts';
import type {
  ListPage,
  ListRequest,
  OverviewCalls,
  StatsQuery,
  StatsView,
} from './lists/list-types.ts';
import type { DefinitionView, QueueView } from './lists/view-types.ts';
import type { JobsByPrefix } from './messages/cancel-jobs-by-prefix.ts';
import type { CopyResult } from './messages/copy-messages.ts';
import type { Correction, CorrectionResult } from './messages/correct-message.ts';
import type { Ends, EndsQuery } from './messages/job-result-types.ts';
import type { FoundJob } from './messages/jobs-by-id.ts';
import type {
  MessageStatus,
  MessageToSend,
  SendIdentity,
  SendResult,
} from './messages/message-types.ts';
import type { ClientCalls } from './mqtt/client-types.ts';
import type { OptionChange } from './option-changes.ts';
import type { QuotaCalls } from './quotas/user-quotas.ts';
import type { ScheduleCalls } from './schedules/schedule-types.ts';
import type { TopicCalls } from './topics/topic-types.ts';

/**
 * The broker's interface for listeners. Methods check their input and reject with `BrokerError`.
 * For valid input, `send` and `settle` return one result per item.
 */
export interface Router {
  readonly queues: GroupCalls;
  readonly queueDefinitions: Pick<GroupDefinitionLookup, 'get' | 'findKind' | 'list'>;
  readonly sqsDeliveries: Pick<SqsDeliveryRules, 'ackEnded' | 'returnLetters'>;
  readonly jobsByPrefix: Pick<JobsByPrefix, 'count' | 'cancel'>;
  readonly subscriptions: SubscriptionCalls;
  readonly topics: TopicCalls;
  readonly schedules: ScheduleCalls;
  readonly clients: ClientCalls;
  readonly programs: RefusalRecorder;
  readonly overview: OverviewCalls;
  readonly memory: NodeMemory;
  /** The lines in which sends and receives wait while the node is overloaded. */
  readonly lines: AdmissionQueues;
  readonly contact: ClusterContact;
  readonly quotas: QuotaCalls;

  /** Creates a queue. With `isSqs`, here and in `updateQueue`, a `deadTo` is a RedrivePolicy. */
  createQueue(
    actor: Actor,
    name: string,
    options: Partial<GroupOptions>,
    isSqs?: boolean,
  ): Promise<QueueView>;
  getQueue(actor: Actor, name: string): Promise<QueueView>;
  listQueues(actor: Actor, query: ListRequest): Promise<ListPage<QueueView>>;
  updateQueue(
    actor: Actor,
    name: string,
    options: Partial<GroupOptions>,
    isSqs?: boolean,
  ): Promise<QueueView>;
  deleteQueue(actor: Actor, name: string, options: { readonly ifEmpty: boolean }): Promise<void>;

  /**
   * Publishes messages and returns one result for each, in order. One malformed message rejects the
   * whole call.
   */
  send(
    actor: Actor,
    messages: readonly MessageToSend[],
    identity: SendIdentity,
  ): Promise<readonly SendResult[]>;
  /**
   * Returns a message and its state in each queue or subscription. `history` adds its past, as far
   * as the log has it.
   */
  messageStatus(
    actor: Actor,
    id: string,
    options?: { readonly history?: boolean },
    signal?: AbortSignal,
  ): Promise<MessageStatus>;
  /**
   * Reports how messages of queues have ended. If none has, waits for one until `signal` aborts.
   */
  messageEnds(actor: Actor, query: EndsQuery, signal: AbortSignal): Promise<Ends>;
  /**
   * The newest job with a dedup id. Undefined if the history has none, or if the actor may not read
   * its result.
   */
  findJob(
    actor: Actor,
    queue: string,
    dedupId: string,
    signal?: AbortSignal,
  ): Promise<FoundJob | undefined>;
  /** Replaces a waiting message or a dead letter of the queue `correction.message.queue`. */
  correct(actor: Actor, correction: Correction): Promise<CorrectionResult>;
  /** Stores copies of unfinished messages in another queue. Returns one result for each id. */
  copy(actor: Actor, queue: string, request: CopyRequest): Promise<CopyResult[]>;
  cancelJob(actor: Actor, queue: string, dedupId: string): Promise<CancelResult>;
  explainRoute(actor: Actor, query: ExplainQuery): Promise<RouteExplanation>;
  /**
   * Returns the definition of a queue, subscription or topic, also while its partitions are down.
   */
  definition(actor: Actor, kind: ResourceKind, name: string): Promise<DefinitionView>;
  /** Counts the messages that new options of a queue, subscription or topic would delete. */
  previewChange(actor: Actor, change: OptionChange): Promise<UpdatePreview>;
  /** Lists the causes of all problems that the caller may see, the worst first. */
  causes(actor: Actor, query: BrokerCausesQuery, signal?: AbortSignal): Promise<BrokerCauses>;
  stats(actor: Actor, query: StatsQuery, signal: AbortSignal): Promise<StatsView>;
  /** Watches new messages without consuming them. Ends with no messages when `signal` aborts. */
  feed(actor: Actor, query: FeedQuery, signal: AbortSignal): Promise<FeedView>;
  /** Lists the latest messages, newest first. They may have been consumed. */
  latest(actor: Actor, query: LatestQuery, signal?: AbortSignal): Promise<FeedMessage[]>;
  cluster(actor: Actor): Promise<ClusterView>;
  settings(actor: Actor): Promise<ClusterSettings>;
  /** Changes the given settings of the whole cluster. For admins. */
  updateSettings(actor: Actor, patch: ClusterSettingsPatch): Promise<ClusterSettings>;
  /**
   * Returns the merged event logs of all nodes that respond, starting after the cursor. For admins.
   */
  events(actor: Actor, cursor: string | undefined): Promise<EventsView>;
  /**
   * Starts or cancels draining a node: its leaderships move away first, its replicas later. For
   * admins.
   */
  setDraining(actor: Actor, node: string, isDraining: boolean): Promise<void>;
  /**
   * Makes `node` the leader of a partition. To keep the balance, another partition may move the
   * other way. For admins.
   */
  moveLeader(actor: Actor, partition: number, node: string): Promise<void>;
  /** The reason why the node is not ready, or undefined if it is. */
  notReadyReason(): string | undefined;
  /** Describes problems that do not stop the node from serving. */
  warning(): string | undefined;
}
