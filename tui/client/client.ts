// The entry of the package: `chasqui/client`.
import { Chasqui } from './chasqui.ts';
import { ChasquiError } from './chasqui-error.ts';
import { connect } from './connect.ts';
import { Reject } from './worker/worker.ts';

export type { ErrorCode } from '../../proto/error-catalogue.ts';
export type {
  AffectedGroup,
  BrokerCause,
  BrokerCauses,
  BrokerCausesQuery,
  CurrentIncident,
} from '../../proto/http/broker-causes.ts';
export type { History, HistoryQuery } from '../../proto/http/chart-history.ts';
export type {
  Cluster,
  ClusterEvents,
  ClusterSettings,
  ClusterSettingsPatch,
  Health,
  KeyReplacement,
} from '../../proto/http/cluster.ts';
export type { Traffic } from '../../proto/http/common-schemas.ts';
export type { Receiver, RouteExplanation } from '../../proto/http/explain-route.ts';
export type {
  FeedMessage as FeedMessageJson,
  FeedTicket,
  LatestMessages,
  LatestQuery,
} from '../../proto/http/feeds.ts';
export type {
  FinishedMessage,
  FinishedPage,
  FinishedQuery,
} from '../../proto/http/finished-messages.ts';
export type {
  AccessDecision,
  AccessExplanation,
  AccessQuery,
  Grant,
  GrantPage,
  NewServiceToken,
  ServiceToken,
} from '../../proto/http/grants-and-tokens.ts';
export type { BrokerIncidentsQuery } from '../../proto/http/incidents.ts';
export type {
  BrowsedMessage,
  BrowsePage,
  BrowseQuery,
  BrowseState,
  Delivery,
  MessageStatus,
  OutgoingJson,
  Receipt,
  ReceiveRequest,
  RedriveResult,
  Refused,
  Settled,
  SettleRefused,
  SettleRequest,
  TakeBackResult,
} from '../../proto/http/messages.ts';
export type {
  ListClientsQuery,
  MqttClient,
  MqttClientPage,
} from '../../proto/http/mqtt-clients.ts';
export type {
  PartitionContents,
  PartitionContentsQuery,
} from '../../proto/http/partition-contents.ts';
export type {
  Consumer,
  CreateQueue,
  ListQueuesQuery,
  PurgeRequest,
  PurgeResult,
  Queue,
  QueueOptionsPatch,
  QueuePage,
  Stats,
  StatsQuery,
  WorkerInfo,
} from '../../proto/http/queues.ts';
export type { ListSchedulesQuery, Schedule, SchedulePage } from '../../proto/http/schedules.ts';
export type { MatchesPage, Postponement } from '../../proto/http/search-matches.ts';
export type {
  ListSubscriptionsQuery,
  PutSubscription,
  SeekResult,
  Subscription,
  SubscriptionPage,
  SubscriptionStart,
} from '../../proto/http/subscriptions.ts';
export type {
  AddressesQuery,
  AddressPage,
  AddressRow,
  CreateTopic,
  DeleteTopicQuery,
  ListNamesQuery,
  ReadTopicQuery,
  Topic,
  TopicDeletion,
  TopicMessage as TopicMessageJson,
  TopicMessages,
  TopicOptionsPatch,
  TopicPage,
} from '../../proto/http/topics.ts';
export type {
  CancelPrefixResult,
  CancelResult,
  PrefixCount,
} from '../../proto/http/unique-jobs.ts';
export type { UpdatePreview } from '../../proto/http/update-preview.ts';
export type {
  AlteredUser,
  Credentials,
  PasswordChange,
  RemovedUser,
  Rights,
  Tokens,
  User,
  UserPage,
  UserPatch,
} from '../../proto/http/users.ts';
export type { MessageEnd } from '../../proto/http/wait-for-result-schemas.ts';
export type { Refusals } from '../../proto/shared/diagnosis/cause-definition.ts';
export type {
  FailureCause,
  SharedValue,
  SickWorker,
} from '../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
export type { Cause, Reason } from '../../proto/shared/diagnosis/groups/verdict.ts';
export type {
  BrokerIncident,
  BrokerIncidents,
  Incident,
} from '../../proto/shared/diagnosis/incidents/incident-types.ts';
export type { Issue } from './chasqui-error.ts';
export type { ConnectOptions } from './connect.ts';
export type { DefinitionSet } from './definitions/definition-schema.ts';
export type { ExportOptions, PlanOptions } from './definitions/definitions.ts';
export type { Change } from './definitions/plan-changes.ts';
export type { Outage } from './nodes/outage-reporter.ts';
export type { ReceiveOptions } from './receive/fetcher.ts';
export type { FeedMessage, FeedOf, FeedOptions } from './receive/follow-feed.ts';
export type { HandleOptions, PayloadSchema } from './receive/payload-schema.ts';
export type { ReceiveLoop } from './receive/receive-loop.ts';
export type { ReceivedMessage } from './receive/received-message.ts';
export type { CreateOptions } from './resources/create-if-not-exists.ts';
export type { BatchOptions, LoopOptions } from './resources/group-client.ts';
export type { WhyOptions } from './resources/groups.ts';
export type {
  AckOptions,
  EndedMessage,
  FinishedJob,
  FinishedJobs,
} from './resources/job-result-encoding.ts';
export type { SendOptions } from './resources/low-level-message-calls.ts';
export type {
  CountOptions,
  DeleteMatchesOptions,
  DeleteMatchesResult,
  Matches,
  PostponeOptions,
  Unexamined,
} from './resources/message-search-actions.ts';
export type { NamedJob, NamedQueue } from './resources/named-job-types.ts';
export type { QueueClient } from './resources/queue-client.ts';
export type { CancelPrefixOptions, Job } from './resources/queues.ts';
export type { RetryOptions, RetryResult } from './resources/receive-settle-browse-calls.ts';
export type { RedriveOptions, RedriveStep } from './resources/redrive-at-rate.ts';
export type { NewSchedule } from './resources/schedules.ts';
export type { SubscriptionClient } from './resources/subscription-client.ts';
export type { ReadOptions, TopicClient, TopicMessage } from './resources/topic-client.ts';
export type { OutgoingMessage } from './send/outgoing-message.ts';
export type { WaitOptions } from './send/result-waiter.ts';
export type { EndedReceipt, SendAndWaitOptions } from './send/send-and-wait.ts';
export type { Backoff } from './transport/backoff.ts';
export type { CallOptions, Retry } from './transport/transport.ts';
export type { Interruption } from './worker/job-run.ts';
export type { NamedHandlers } from './worker/named-handlers.ts';
export type { WorkBatchOptions } from './worker/work-options.ts';
export type { BatchHandler, Handler, WorkOptions } from './worker/worker.ts';
export type { WorkerHandle, WorkerState } from './worker/worker-handle.ts';
export { Chasqui, ChasquiError, connect, Reject };
