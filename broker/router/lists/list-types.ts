import type { History, HistoryQuery } from '../../../proto/http/chart-history.ts';
import type { Traffic } from '../../../proto/http/common-schemas.ts';
import type { WhyQuery } from '../../../proto/http/group-diagnosis.ts';
import type { BrokerIncidentsQuery } from '../../../proto/http/incidents.ts';
import type {
  PartitionContents,
  PartitionContentsQuery,
} from '../../../proto/http/partition-contents.ts';
import type { PermissionsQuery, Rights } from '../../../proto/http/users.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type {
  BrokerIncidents,
  Incident,
} from '../../../proto/shared/diagnosis/incidents/incident-types.ts';
import type { ListSort } from '../../../proto/shared/text/search/list-sort-and-filter.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { QueryResults } from '../../runtime/queries/partition-query-types.ts';
import type { QueueView, ViewsByKind } from './view-types.ts';

export interface Page<T> {
  readonly items: readonly T[];
  readonly cursor: string | undefined;
}

/**
 * Selects a page without a cursor: the first, the last, or the one centred on a name, which need
 * not exist.
 */
export type ListPart = 'first' | 'last' | { readonly around: string };

/** The position of a page in its list: the index of its first item, and the length of the list. */
interface ListPosition {
  readonly start: number;
  readonly total: number;
}

export interface ListPage<T> extends Page<T> {
  /**
   * The page's start index and the list's length. Set if the query asked for a first, last or
   * centred page.
   */
  readonly place?: ListPosition | undefined;
  /** The number of items that the caller may not see. It comes with `place`. */
  readonly hidden?: number | undefined;
}

/** A page of messages. A short or empty page may still have a cursor. */
export interface SearchedPage<T> extends Page<T> {
  /** The number of messages that a search scanned for this page. Undefined without a search. */
  readonly looked: number | undefined;
  /** The scanned messages that the search could not read. Undefined if a leader has not said. */
  readonly unexamined?: number | undefined;
}

export interface ListNames {
  readonly owner?: string;
  readonly prefix?: string;
  /**
   * Lists only the names that match this pattern: a regular expression limited to text, `.`, `.*`,
   * `^`, `$`, `|`.
   */
  readonly match?: string;
  readonly limit: number;
  readonly cursor?: string;
  readonly part?: ListPart;
}

/**
 * Selects a page of queues, subscriptions or topics. `search`, `why`, `seconds` and `sort` make the
 * list an overview: it has verdicts, and also responds while partitions have no leader. For queues,
 * only the sorts `trouble` and `oldest` do.
 */
export interface ListRequest extends ListNames {
  readonly search?: string;
  /** The default is `name`. */
  readonly sort?: ListSort;
  /** The default is `asc` for names, and `desc` for other values. */
  readonly order?: 'asc' | 'desc';
  /**
   * Adds `oldestAt`. This costs a read for each queue or subscription whose oldest message has
   * changed.
   */
  readonly oldest?: boolean;
  /** Adds verdicts and `oldestAt`. */
  readonly why?: boolean;
  /** Adds per-second message counts for this many past seconds. */
  readonly seconds?: number;
}

export interface StatsQuery {
  /**
   * Adds per-second message counts for this many past seconds, and further totals, to the
   * statistics.
   */
  readonly seconds?: number | undefined;
  readonly scope: 'top' | 'names';
  readonly names: readonly string[];
  readonly limit: number;
  /**
   * The cursor from the previous statistics response. With it, the request long-polls until
   * something changes.
   */
  readonly cursor: string | undefined;
  readonly waitMs: number;
}

export interface StatsView {
  readonly cursor: string;
  readonly at: number;
  readonly node: Omit<QueryResults['totals'], 'traffic' | 'history' | 'copy'> & {
    /** The number of queues that the caller may see. */
    readonly queues: number;
    readonly rssBytes: number;
    readonly topics?: number;
    readonly subscriptions?: number;
    readonly missingPartitions?: number;
    readonly fullQuotas?: readonly { readonly user: string; readonly sentence: string }[];
    readonly droppedPublishes?: readonly { readonly user: string; readonly sentence: string }[];
    readonly traffic?: Traffic | undefined;
  };
  readonly queues: readonly QueueView[];
}

/**
 * Calls for user interfaces: diagnose a stuck queue, search lists and look up permissions.
 * Diagnoses and lists also work while partitions have no leader.
 */
export interface OverviewCalls {
  /** `compare` adds the causes of failures, if the actor may read the messages. */
  why(
    actor: Actor,
    kind: 'queue' | 'subscription',
    name: string,
    query?: WhyQuery,
    signal?: AbortSignal,
  ): Promise<readonly Reason[]>;
  /** The incidents of a queue or subscription, the newest first. */
  incidents(
    actor: Actor,
    kind: 'queue' | 'subscription',
    name: string,
  ): Promise<readonly Incident[]>;
  brokerIncidents(
    actor: Actor,
    query: BrokerIncidentsQuery,
    signal?: AbortSignal,
  ): Promise<BrokerIncidents>;
  list<K extends keyof ViewsByKind>(
    actor: Actor,
    kind: K,
    query: ListRequest,
  ): Promise<ListPage<ViewsByKind[K]>>;
  /**
   * The history of a queue, subscription or topic. Without `of`, the sum of all that the caller may
   * see.
   */
  history(
    actor: Actor,
    query: HistoryQuery,
    of?: { kind: keyof ViewsByKind; name: string },
  ): Promise<History>;
  partitionContents(actor: Actor, query: PartitionContentsQuery): Promise<PartitionContents>;
  rights(actor: Actor, query: PermissionsQuery): Promise<Rights>;
}
