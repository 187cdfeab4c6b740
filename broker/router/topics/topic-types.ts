import type {
  AddressesQuery,
  AddressPage,
  DeleteTopicQuery,
  TopicDeletion,
} from '../../../proto/http/topics.ts';
import type { TopicOptions } from '../../../proto/options.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { ListPage, ListRequest, Page, SearchedPage } from '../lists/list-types.ts';
import type { TopicView } from '../lists/view-types.ts';
import type { StoredMessage } from '../messages/message-types.ts';

export interface CreateTopic extends Partial<TopicOptions> {
  readonly partitions?: number;
}

export interface ReadTopic {
  /** Where reading starts: a publish time in ms, or an offset if the topic has one partition. */
  readonly from: { readonly time: number } | { readonly offset: number };
  /** `newest` returns the latest messages, newest first, in a single page. */
  readonly order: 'oldest' | 'newest';
  readonly filter: string | undefined;
  readonly search?: string | undefined;
  readonly limit: number;
  readonly cursor?: string;
}

export type ReadRetained = Pick<ReadTopic, 'limit' | 'cursor'> & { readonly filter: string };

export interface TopicMessage extends StoredMessage {
  readonly offset: number;
}

export interface TopicCalls {
  create(actor: Actor, name: string, options: CreateTopic): Promise<TopicView>;
  get(actor: Actor, name: string): Promise<TopicView>;
  list(actor: Actor, query: ListRequest): Promise<ListPage<TopicView>>;
  update(
    actor: Actor,
    name: string,
    options: Partial<Omit<TopicOptions, 'private'>>,
  ): Promise<TopicView>;
  delete(actor: Actor, name: string, options?: DeleteTopicQuery): Promise<void>;
  /** Describes the subscriptions that would be deleted with a topic. */
  previewDeletion(actor: Actor, name: string): Promise<TopicDeletion>;
  /**
   * Drops all messages of a topic, once no subscription is replaying them. Subscriptions keep their
   * backlogs.
   */
  purge(actor: Actor, name: string): Promise<{ dropped: number }>;
  /** Reads a topic's messages, in order within each partition. */
  read(
    actor: Actor,
    name: string,
    query: ReadTopic,
    signal?: AbortSignal,
  ): Promise<SearchedPage<TopicMessage>>;
  /**
   * Reads the retained message of each address that matches the filter. An empty page may still
   * have a cursor.
   */
  latest(actor: Actor, query: ReadRetained): Promise<Page<TopicMessage>>;
  /**
   * Lists the addresses that the actor may read as the rows of a tree, with their latest messages.
   */
  addresses(actor: Actor, query: AddressesQuery): Promise<AddressPage>;
}
