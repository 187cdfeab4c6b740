import type { CreateServiceToken, Grant, ServiceToken } from '../../../proto/http/access.ts';
import { newTopicOptions, withDefaults } from '../../../proto/options.ts';
import { ChasquiError } from '../../client/chasqui-error.ts';
import type { MessagePlace, Payload } from '../broker-port.ts';
import type { Clock } from '../clock.ts';
import type { GroupName } from '../subject.ts';
import type { UserAccount } from '../user-account.ts';
import type { FakeFollower } from './fake-follower.ts';
import { asReady, emptyGroup, type FakeGroup, type FakeMessage, type FakeTopic, reaches } from './fake-things.ts';

/** What there is in a broker that lives in a test, and how others than the screen change it. */
export class FakeStore {
  readonly queues = new Map<string, FakeGroup>();
  readonly subscriptionsByName = new Map<string, FakeGroup>();
  readonly topicsByName = new Map<string, FakeTopic>();
  readonly accounts = new Map<string, UserAccount>();
  granted: readonly Grant[] = [];
  serviceTokens: readonly ServiceToken[] = [];
  protected readonly clock: Clock;
  protected readonly followers = new Set<FakeFollower>();
  protected version = 1;
  #serial = 0;
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** A queue that was there before. */
  addQueue(name: string, options: Partial<FakeGroup> = {}): FakeGroup {
    return this.add(this.queues, { ...emptyGroup(name), ...options });
  }

  addSubscription(name: string, filter: string, options: Partial<FakeGroup> = {}): FakeGroup {
    return this.add(this.subscriptionsByName, { ...emptyGroup(name), filter, ...options });
  }

  addTopic(name: string, options: Partial<FakeTopic> = {}): FakeTopic {
    const empty = { ...withDefaults(newTopicOptions), name, inPerSecond: 0, messages: [] };
    return this.add(this.topicsByName, { ...empty, ...options });
  }

  /** What somebody else published; gives its id. */
  addPublished(topic: string, path: string | undefined, payload: Payload, options: Partial<FakeMessage> = {}): string {
    const address = path === undefined ? topic : `${topic}/${path}`;
    const message = { ...this.#message(payload, options), state: undefined, address };
    this.findTopic(topic).messages.push(message);
    for (const follower of this.followers) follower.published(message);
    for (const { filter, messages } of this.subscriptionsByName.values())
      if (reaches(filter, address)) messages.push(asReady(message));
    this.changed();
    return message.id;
  }

  /** A message that somebody else sent; gives its id. */
  addMessage(name: string, payload: Payload, options: Partial<FakeMessage> = {}): string {
    const message = this.#message(payload, options);
    this.find({ kind: 'queue', name }).messages.push(message);
    for (const follower of this.followers) follower.sent(name, message);
    this.changed();
    return message.id;
  }

  addUser(name: string, rights: Partial<UserAccount> = {}): UserAccount {
    const createdAt = new Date(this.clock.now()).toISOString();
    return this.add(this.accounts, { name, admin: false, disabled: false, createdAt, ...rights });
  }

  grant(username: string, pattern: string, rights: Grant['rights']): Grant {
    const grant = { username, pattern, rights, createdAt: new Date(this.clock.now()).toISOString() };
    this.granted = [...this.granted, grant];
    return grant;
  }

  addToken({ lifetimeMs = 0, name, pattern = '*', rights }: CreateServiceToken): ServiceToken {
    const now = this.clock.now();
    const [createdAt, expiresAt] = [now, now + lifetimeMs].map((at) => new Date(at).toISOString()) as [string, string];
    const token = { id: `token-${this.serviceTokens.length + 1}`, name, pattern, rights, createdAt, expiresAt };
    this.serviceTokens = [...this.serviceTokens, token];
    return token;
  }

  /** Feeds that are followed now. */
  get followed(): number {
    return this.followers.size;
  }

  /** The node could not keep up with those who follow. */
  feedDropped(count: number | undefined): void {
    for (const follower of this.followers) follower.dropped(count);
  }

  /** Everything that the message reached, and what became of it there. */
  protected placesOf(id: string): MessagePlace[] {
    const groups = [
      ...[...this.queues.values()].map((group) => ({ kind: 'queue', group }) as const),
      ...[...this.subscriptionsByName.values()].map((group) => ({ kind: 'subscription', group }) as const),
    ];
    return groups.flatMap(({ kind, group: { messages, name } }) =>
      messages
        .filter((message) => message.id === id)
        .map(({ attempts, consumer, dueAt, leaseUntil, reason, state }) => {
          return { group: { kind, name }, state: state!, reason, attempts, consumer, dueAt, leaseUntil };
        }),
    );
  }

  /** Answers the long-poll that waits. */
  changed(): void {
    this.version += 1;
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }

  protected change(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.add(resolve);
      signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    });
  }

  protected groupsOf(kind: GroupName['kind']): Map<string, FakeGroup> {
    return kind === 'queue' ? this.queues : this.subscriptionsByName;
  }

  protected find({ kind, name }: GroupName): FakeGroup {
    const group = this.groupsOf(kind).get(name);
    if (group === undefined) throw new ChasquiError(`${kind}_not_found`);
    return group;
  }

  protected findTopic(name: string): FakeTopic {
    const topic = this.topicsByName.get(name);
    if (topic === undefined) throw new ChasquiError('topic_not_found');
    return topic;
  }

  protected add<Item extends { readonly name: string }>(items: Map<string, Item>, item: Item): Item {
    items.set(item.name, item);
    this.changed();
    return item;
  }

  #message(payload: Payload, options: Partial<FakeMessage>): FakeMessage {
    this.#serial += 1;
    return {
      id: `7-${this.#serial}`,
      state: 'ready',
      address: undefined,
      publishedAt: this.clock.now(),
      publishedBy: 'ada',
      contentType: payload.kind === 'json' ? 'application/json' : 'application/octet-stream',
      key: undefined,
      headers: {},
      payload,
      attempts: 0,
      dueAt: undefined,
      leaseUntil: undefined,
      consumer: undefined,
      reason: undefined,
      error: undefined,
      ...options,
    };
  }
}
