import type { Receipt } from '../../../proto/http/messages.ts';
import { isMissingName } from '../../../proto/http/paths.ts';
import type { PurgeResult } from '../../../proto/http/queues.ts';
import type {
  Topic,
  TopicMessage as TopicMessageJson,
  TopicMessages,
  TopicOptionsPatch,
} from '../../../proto/http/topics.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import {
  filterHint,
  startsWithOneLevel,
} from '../../../proto/shared/text/topics/topic-relative-filter.ts';
import { missingNameError } from '../chasqui-error.ts';
import type { FeedMessage, FeedOptions, OpenFeed } from '../receive/follow-feed.ts';
import { withoutBigints } from '../receive/payload-bytes.ts';
import type { PayloadValidator } from '../receive/payload-schema.ts';
import { PublishedMessage } from '../receive/published-message.ts';
import { type SendOne, sendAll } from '../send/add-to-send-buffer.ts';
import { isMessageField, type OutgoingMessage } from '../send/outgoing-message.ts';
import type { Sender } from '../send/sender.ts';
import type { CallOptions } from '../transport/transport.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseAnyOptions,
  refuseMisplacedOptions,
  refuseUnknownOptions,
  unknownOptionError,
} from '../unknown-option-checks.ts';
import { warnOnce } from '../warn-once.ts';
import { removeTopicOptions, type Topics } from './topics.ts';

/** Dependencies shared by all topic handles of one client. */
export interface TopicDependencies {
  readonly topics: Topics;
  readonly sender: Sender;
  readonly feed: OpenFeed;
}

export interface ReadOptions extends CallOptions {
  /** The offset or time to start at. Default: the oldest message. */
  readonly from?: number | Date | string | undefined;
  /** An address filter, such as `orders/eu/#`, or `eu/#` for short. */
  readonly filter?: string | undefined;
  /** Search terms that each message must match, such as `declined key:order-42`. */
  readonly search?: string | undefined;
}

const publishUsage: MethodUsage<CallOptions> = {
  call: 'publish(path, message, …)',
  takes: callOptions,
  instead: (name) => (isMessageField(name) ? `publish(path, { payload, ${name} })` : undefined),
};
const readUsage: MethodUsage<ReadOptions> = {
  call: 'read(…)',
  takes: { from: true, filter: true, search: true, ...callOptions },
};

/** A handle for one topic. It owns no resources. */
export class TopicClient<Payload = unknown> {
  /** The name of the topic. */
  readonly name: string;
  readonly #topics: Topics;
  readonly #sender: Sender;
  readonly #feed: OpenFeed;
  readonly #check: PayloadValidator | undefined;

  constructor(name: string, { topics, sender, feed }: TopicDependencies, check?: PayloadValidator) {
    this.name = name;
    this.#topics = topics;
    this.#sender = sender;
    this.#feed = feed;
    this.#check = check;
  }

  /**
   * Publishes one message or a list at `path` (such as `eu/created`, or empty). Resolves when they
   * are durable. Retries never create duplicates. The topic stores messages of one `key` (default:
   * the path) in order. Concurrent calls share a request. A refused message does not stop the rest
   * of a list: the error's `results` has the outcome of each.
   * @throws (rejects with) ChasquiError: `topic_not_found`, `invalid_address`, `payload_too_large`,
   * …; `outcome_unknown` when it may have been accepted, `limit_reached` when the send buffer is
   * full (backpressure).
   */
  publish(path: string, message: OutgoingMessage<Payload>, options?: CallOptions): Promise<Receipt>;
  publish(
    path: string,
    messages: readonly OutgoingMessage<Payload>[],
    options?: CallOptions,
  ): Promise<Receipt[]>;
  publish(
    path: string,
    one: OutgoingMessage | readonly OutgoingMessage[],
    options?: CallOptions,
  ): Promise<Receipt | Receipt[]> {
    const refusal = unknownOptionError(options, publishUsage);
    if (refusal !== undefined) {
      return Promise.reject(refusal);
    }

    const target = { topic: this.name, path };
    const sender = this.#sender;
    const send: SendOne = (message, _, open) => sender.publish(target, message, options, open);
    return sendAll({ sender, options, check: this.#check, send }, one);
  }

  /**
   * Yields the messages up to the end of the topic, without consuming them. They are ordered within
   * each partition. The signal and the timeout apply to each page.
   * @throws ChasquiError `topic_not_found`, `invalid_filter`, `invalid_search`, …
   */
  async *read(options: ReadOptions = {}): AsyncGenerator<TopicMessage<Payload>, void, undefined> {
    const { from, filter, search, ...call } = knownOptions(options, readUsage);
    const query = {
      ...(from === undefined
        ? {}
        : { from: from instanceof Date ? from.toISOString() : String(from) }),
      ...(filter === undefined ? {} : { filter }),
      ...(search === undefined ? {} : { search }),
    };
    const count = yield* messagesOf<Payload>((page) =>
      this.#topics.read(this.name, { ...query, ...page }, call),
    );

    const hint = count === 0 && filterHint(this.name, filter);
    if (hint) {
      warnOnce(`read() found nothing. ${hint}`);
    }
  }

  /**
   * Yields the retained message of each address whose path matches, such as `kitchen/#`. Default:
   * all addresses.
   * @throws ChasquiError `topic_not_found`, `invalid_filter`, …
   */
  async *latest(
    path = '#',
    options?: CallOptions,
  ): AsyncGenerator<TopicMessage<Payload>, void, undefined> {
    refuseAnyOptions([path], 'latest()', "latest('#', { signal, timeoutMs, requestId })");
    refuseUnknownOptions(options, 'latest(path, …)');

    const count = yield* this.#retained(path, options);
    if (count === 0) {
      await this.#reportWholeAddress(path, options);
    }
  }

  #retained(path: string, options: CallOptions | undefined) {
    if (isMissingName(this.name)) {
      throw missingNameError();
    }

    const filter = path === '' ? this.name : `${this.name}/${path}`;
    return messagesOf<Payload>((page) => this.#topics.latest({ filter, ...page }, options));
  }

  /**
   * Reports a path that has matches only as a whole address. They are not returned, because a path
   * from a user's input could then reach the whole topic.
   */
  async #reportWholeAddress(path: string, options: CallOptions | undefined): Promise<void> {
    const first = firstLevel(String(path));
    if (first !== this.name && !startsWithOneLevel(path)) {
      return;
    }

    const rest = path.slice(first.length + 1);
    const found = await this.#retained(rest, options)
      .next()
      .catch(() => undefined);
    if (found === undefined || found.done) {
      return;
    }

    warnOnce(
      `latest() takes a path without the topic's name. Write latest(${JSON.stringify(rest)}).`,
    );
  }

  /**
   * Watches new messages without consuming them. Leave the loop to stop.
   * @throws ChasquiError on a permanent error: `topic_not_found`, `invalid_token`, …
   */
  feed(options: FeedOptions = {}): AsyncGenerator<FeedMessage<Payload>, void, undefined> {
    return this.#feed({ topic: this.name }, options);
  }

  /**
   * Fetches the options, message counts and rates.
   * @throws ChasquiError `topic_not_found`.
   */
  async info(options?: CallOptions): Promise<Topic> {
    refuseUnknownOptions(options, 'info(…)');

    return this.#topics.info(this.name, options);
  }

  /** Changes only the given options. */
  async update(patch: TopicOptionsPatch, options?: CallOptions): Promise<Topic> {
    refuseMisplacedOptions(patch, options, 'update(patch, …)');

    return this.#topics.update(this.name, patch, options);
  }

  /**
   * Deletes all messages of the topic. Subscriptions keep their backlog. @throws ChasquiError
   * `forbidden`.
   */
  async purge(options?: CallOptions): Promise<PurgeResult> {
    refuseUnknownOptions(options, 'topic.purge(…)');

    return this.#topics.purge(this.name, options);
  }

  /**
   * Deletes the topic with its messages. `withSubscriptions` also deletes the subscriptions whose
   * filter names it. For those of other users, you must be logged in as its owner or an admin.
   * @throws ChasquiError `topic_in_use` while a subscription reads only this topic, `forbidden`.
   */
  async remove(options?: CallOptions & { readonly withSubscriptions?: boolean }): Promise<void> {
    refuseUnknownOptions(options, 'topic.remove(…)', removeTopicOptions);

    return this.#topics.remove(this.name, options);
  }
}

/** Yields the messages of all pages, and returns their number. */
async function* messagesOf<Payload>(
  read: (page: { cursor?: string }) => Promise<TopicMessages>,
): AsyncGenerator<TopicMessage<Payload>, number, undefined> {
  let count = 0;
  let cursor: string | undefined;
  do {
    const page = await read(cursor === undefined ? {} : { cursor });
    for (const message of page.messages) {
      yield new TopicMessage(message);
    }
    count += page.messages.length;
    cursor = page.cursor;
  } while (cursor !== undefined);
  return count;
}

/** A message that a topic keeps, consumed or not. */
export class TopicMessage<Payload = unknown> extends PublishedMessage<Payload> {
  readonly #json: TopicMessageJson;

  constructor(json: TopicMessageJson) {
    super(json);
    this.#json = json;
  }

  /**
   * The message's position in its partition. Pass it as the `from` option of a topic read to start
   * here.
   */
  get offset(): number {
    return this.#json.offset;
  }

  /** The message in the REST API's format. */
  toJSON(): TopicMessageJson {
    return withoutBigints(this.#json);
  }
}
