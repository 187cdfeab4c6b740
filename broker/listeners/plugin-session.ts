import type { SettleRequest as Settlement } from '../../proto/http/messages.ts';
import type { GroupOptions } from '../../proto/options.ts';
import { type DeliveryOptions, deliveryOptionsOf } from '../../proto/options.ts';
import type { Credentials, LoggedInConnection, NodeAuth } from '../auth/create-auth.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { GroupCalls, SubscriptionCalls } from '../router/groups/group-types.ts';
import type { QueueView, SubscriptionView, TopicView } from '../router/lists/view-types.ts';
import type * as api from '../router/messages/message-types.ts';
import type { Router } from '../router/router-interface.ts';
import type { CreateTopic } from '../router/topics/topic-types.ts';
import { auditedFields } from './audited-fields.ts';
import type { ListenerContext } from './listener.ts';
import {
  messageFields,
  receiveFields,
  refuseUnknownFields,
  settleFields,
} from './plugin-session-fields.ts';

export type { Settlement };

type Queue = { readonly queue: string };
type Topic = { readonly topic: string };
type Subscription = { readonly subscription: string };
type Target = Queue | Topic | Subscription;
type View = QueueView | TopicView | SubscriptionView;
type SubscriptionOptions = Partial<GroupOptions> & Parameters<SubscriptionCalls['put']>[2];
export type Destination = Queue | (Topic & { readonly path?: string | undefined });
export type Source = Queue | Subscription;

export interface Message extends DeliveryOptions {
  readonly payload: string | Uint8Array;
  /** The media type. Default: `text/plain` for a string, `application/octet-stream` for bytes. */
  readonly contentType?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | api.MessageToSend['headers'] | undefined;
  readonly key?: string | undefined;
  /** The earliest delivery time, in ms since 1970. Default: now. */
  readonly dueAt?: number | undefined;
  readonly ttlMs?: number | undefined;
  /** A second message with this id is not stored within the dedup window. It makes a retry safe. */
  readonly dedupId?: string | undefined;
  /** For a queue with `dedupUntil: 'end'`: replaces the waiting message with this `dedupId`. */
  readonly replace?: boolean | undefined;
  /** The longest time for which sends with `replace` may put the job off. */
  readonly maxDelayMs?: number | undefined;
  /**
   * For a topic: keeps the message as the latest of its address. An empty payload clears the
   * address.
   */
  readonly retain?: boolean | undefined;
}

/**
 * By default, `receive` returns at most one message and does not wait. `signal` cancels the wait.
 */
export type ReceiveOptions = Partial<api.ReceiveRequest> & {
  readonly signal?: AbortSignal | undefined;
};

export type NodeContext = ListenerContext & { readonly auth: NodeAuth };

/**
 * The heap that a session and a waiting receive take, roughly. Both count in the budget
 * `connections`.
 */
const heapBytes = { session: 4_000, receive: 8_000 };

/** Logs a client of a plugin in. `closing` aborts when the plugin's listener closes. */
export async function openSession(
  context: NodeContext,
  credentials: Credentials,
  closing: AbortSignal,
): Promise<Session> {
  const { token, username, password, from } = Object(credentials);
  const given = typeof token === 'string' ? { token } : { username, password };
  if (Object.values(given).some((value) => typeof value !== 'string')) {
    throw new BrokerError('unauthenticated', {
      detail: 'Log in with { username, password } or { token }.',
    });
  }
  const connection = await context.auth.connect({ ...given, from });
  const { connections } = context.router.memory;
  if (!connections.hasRoom(connection.user, heapBytes.session)) {
    connection.close();
    throw connections.refuse(connection.user, heapBytes.session, 'too_many_requests');
  }
  context.log.info({ audit: 'logIn', on: connection.user, from, status: 201 }, 'audit');
  return new Session(context, connection, closing);
}

/**
 * A logged-in client of a listener plugin. Each call has the input checks, permissions and rate
 * limit of the REST API, and rejects with `BrokerError`. A session needs no refresh.
 */
export class Session {
  readonly user: string;
  /**
   * Aborts when the session ends, for example after a password change. The reason is a
   * `BrokerError`.
   */
  readonly signal: AbortSignal;
  readonly #router: Router;
  readonly #log: NodeContext['log'];
  readonly #connection: LoggedInConnection;
  readonly #closing: AbortSignal;
  readonly #memory: Disposable;

  constructor({ router, log }: NodeContext, connection: LoggedInConnection, closing: AbortSignal) {
    this.user = connection.user;
    this.signal = connection.signal;
    this.#router = router;
    this.#log = log;
    this.#connection = connection;
    this.#closing = closing;
    this.#memory = router.memory.connections.hold(this.user, heapBytes.session);
    this.signal.addEventListener('abort', () => this.#memory[Symbol.dispose]());
  }

  /** Resolves when the message is stored durably. Concurrent sends share one write to the disk. */
  async send(to: Destination, message: Message): Promise<api.Receipt> {
    const [kind, name] = parseTarget(to, 'queue', 'topic');
    refuseUnknownFields(message, messageFields);
    const {
      payload,
      contentType,
      headers = [],
      key = '',
      dueAt = 0,
      ttlMs,
      dedupId,
      replace,
      retain,
    } = message ?? {};
    const isText = typeof payload === 'string';
    const isRecord = Object.prototype.toString.call(headers) === '[object Object]';
    const outgoing = {
      ...(kind === 'queue'
        ? { queue: name }
        : { queue: '', topic: { name, path: Object(to).path ?? '' } }),
      payload: isText ? Buffer.from(payload) : payload,
      contentType: contentType ?? (isText ? 'text/plain' : 'application/octet-stream'),
      headers: isRecord
        ? Object.entries(headers).map(([name, value]) => ({ name, value }))
        : headers,
      key,
      dueAt,
      ttlMs,
      dedupId,
      replace,
      maxDelayMs: message?.maxDelayMs,
      retain,
      ...deliveryOptionsOf(message ?? {}),
    } as api.MessageToSend;
    const result = (await this.#router.send(this.#connection.identify(), [outgoing], {}))[0]!;
    if (!('error' in result)) {
      return result;
    }
    const { code, detail, retryAfterMs } = result.error;
    throw new BrokerError(code, {
      ...(detail && { detail }),
      ...(retryAfterMs && { retryAfterMs }),
    });
  }

  /**
   * Leases messages. A wait ends early, without messages, when the session ends, the listener
   * closes or the node is cut off.
   */
  async receive(
    from: Source,
    { signal, ...options }: ReceiveOptions = {},
  ): Promise<readonly api.Delivery[]> {
    const [calls, name] = this.#groupOf(from);
    refuseUnknownFields(options, receiveFields);
    const identity = this.#connection.identify();
    if (this.#closing.aborted) {
      throw new BrokerError('shutting_down');
    }
    using _memory = this.#router.memory.connections.hold(
      this.user,
      heapBytes.receive,
      'too_many_requests',
    );
    const cutOff = new AbortController();
    const unsubscribe = this.#router.contact.onCutOff(() => cutOff.abort());
    const cancelled = AbortSignal.any([
      this.signal,
      this.#closing,
      cutOff.signal,
      signal ?? this.signal,
    ]);
    const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: this.user, ...options };
    const deliveries = await calls.receive(identity, name, request, cancelled).finally(unsubscribe);
    if (deliveries.length === 0 || (this.#connection.isValid() && !cancelled.aborted)) {
      return deliveries;
    }
    // The client never gets these messages, so they must not lose an attempt. If the release fails,
    // the leases expire.
    const release = deliveries.map(({ lease }) => lease);
    await calls.settle(identity, name, { ...noLeases, release }).catch(() => undefined);
    return [];
  }

  /**
   * Returns one result per lease, in the order ack, nack, reject, extend, release. A refused lease
   * has an `error`.
   */
  async settle(from: Source, leases: Settlement): Promise<readonly api.SettleResult[]> {
    const [calls, name] = this.#groupOf(from);
    refuseUnknownFields(leases, settleFields);
    return calls.settle(this.#connection.identify(), name, {
      ...noLeases,
      ...leases,
    } as api.SettleRequest);
  }

  /** Creates a queue, topic or subscription that the session's user owns. */
  create(target: Queue, options?: Partial<GroupOptions>): Promise<QueueView>;
  create(target: Topic, options?: CreateTopic): Promise<TopicView>;
  create(target: Subscription, options: SubscriptionOptions): Promise<SubscriptionView>;
  async create(target: Target, options: object = {}): Promise<View> {
    const [kind, name] = parseTarget(target, 'queue', 'topic', 'subscription');
    const identity = this.#connection.identify();
    const { filter, start = 'latest', ...rest } = options as SubscriptionOptions;
    let view: View;
    if (kind === 'queue') {
      view = await this.#router.createQueue(identity, name, options);
    } else if (kind === 'topic') {
      view = await this.#router.topics.create(identity, name, options);
    } else {
      ({ view } = await this.#router.subscriptions.put(identity, name, { filter, start }, rest));
    }
    const by = { by: identity.user, token: identity.token?.name, tokenId: identity.token?.id };
    // The router has refused unknown options.
    const change = auditedFields(options, Object.keys(options));
    this.#log.info({ audit: 'create', kind, ...by, on: name, change, status: 201 }, 'audit');
    return view;
  }

  /** Returns the options and counts of a queue, topic or subscription. */
  get(target: Queue): Promise<QueueView>;
  get(target: Topic): Promise<TopicView>;
  get(target: Subscription): Promise<SubscriptionView>;
  async get(target: Target): Promise<View> {
    const [kind, name] = parseTarget(target, 'queue', 'topic', 'subscription');
    const identity = this.#connection.identify();
    return kind === 'queue'
      ? this.#router.getQueue(identity, name)
      : this.#router[`${kind}s`].get(identity, name);
  }

  /**
   * Ends the session and its waiting receives. Call it when the client disconnects: the node keeps
   * the session until then.
   */
  close(): void {
    this.#memory[Symbol.dispose]();
    this.#connection.close();
  }

  #groupOf(source: Source): [GroupCalls, name: string] {
    const [kind, name] = parseTarget(source, 'queue', 'subscription');
    return [this.#router[`${kind}s`], name];
  }
}

const noLeases = { ack: [], nack: [], reject: [], extend: [], release: [] };

/** Reads a target such as `{ queue: 'orders' }`. It must name exactly one of `kinds`. */
function parseTarget<Kind extends string>(target: Target, ...kinds: Kind[]): [Kind, name: string] {
  const names = Object(target) as Record<Kind, string>;
  const [kind, second] = kinds.filter((kind) => typeof names[kind] === 'string');
  if (kind !== undefined && second === undefined) {
    refuseUnknownFields(target, { offered: kind === 'topic' ? [kind, 'path'] : [kind] });
    return [kind, names[kind]];
  }
  const detail = `The first argument must be ${kinds.map((kind) => `{ ${kind}: NAME }`).join(' or ')}.`;
  throw new BrokerError('invalid_request', { detail });
}
