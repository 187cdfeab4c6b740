// The calls that read and change each kind of definition.

import { permissions } from '../../../proto/access-table.ts';
import type { Grant } from '../../../proto/http/grants-and-tokens.ts';
import type { Queue } from '../../../proto/http/queues.ts';
import type { Schedule } from '../../../proto/http/schedules.ts';
import type { PutSubscription, Subscription } from '../../../proto/http/subscriptions.ts';
import type { Topic } from '../../../proto/http/topics.ts';
import { limits } from '../../../proto/limits.ts';
import { parseStartPosition } from '../../../proto/shared/text/parse-start-position.ts';
import {
  filtersOf,
  toFilterFields,
} from '../../../proto/shared/text/topics/subscription-filters.ts';
import { ignoreErrorCode } from '../resources/create-if-not-exists.ts';
import type { Grants } from '../resources/grants-and-tokens.ts';
import type { Queues } from '../resources/queues.ts';
import type { NewSchedule, Schedules } from '../resources/schedules.ts';
import type { Subscriptions } from '../resources/subscriptions.ts';
import type { Topics } from '../resources/topics.ts';
import type { Users } from '../resources/users.ts';
import { retryIfResponseLost } from '../transport/retry-lost-response.ts';
import type { CallOptions } from '../transport/transport.ts';
import type { DefinitionItem, DefinitionKind } from './definition-schema.ts';
import { canonicalMessage, outgoingMessage } from './normalize-schedule-message.ts';
import type { ExistingDefinition } from './plan-changes.ts';

/** The parts of a client that definitions use. */
export interface DefinitionClients {
  readonly users: Users;
  readonly grants: Grants;
  readonly queues: Queues;
  readonly topics: Topics;
  readonly subscriptions: Subscriptions;
  readonly schedules: Schedules;
}

type Found = Omit<ExistingDefinition, 'kind'>;

interface KindCalls {
  list(): Promise<Found[]>;
  create(name: string, fields: DefinitionItem): Promise<unknown>;
  update(name: string, fields: DefinitionItem): Promise<unknown>;
  /**
   * Deletes a resource if it is empty. Otherwise resolves with a sentence that says why it is not.
   */
  remove?(name: string): Promise<unknown>;
}

const counted = (count: number, noun: string) =>
  `It has ${count} ${noun}${count === 1 ? '' : 's'}.`;
const notCounted = 'Its messages cannot be counted now.';

function groupContent(group: Queue | Subscription): string | undefined {
  const { ready, leased, scheduled, dead } = group.counts;
  if (group.pending || ('filling' in group && (group.filling || group.seeking))) {
    return notCounted;
  }
  if (ready + leased + scheduled > 0) {
    return counted(ready + leased + scheduled, 'message');
  }
  if (dead > 0) {
    return counted(dead, 'dead letter');
  }
  return group.consumers > 0 ? counted(group.consumers, 'consumer') : undefined;
}

function topicContent({ pending, kept, retained }: Topic): string | undefined {
  if (pending) {
    return notCounted;
  }
  return kept > 0
    ? counted(kept, 'message')
    : retained
      ? counted(retained, 'retained message')
      : undefined;
}

function foundGroup(group: Queue | Subscription): Found {
  const {
    name,
    owner,
    options,
    foreign,
    webhookStopped,
    webhookHeaderNames,
    tokenOutdated,
    deadToOutdated,
  } = group;
  const item = {
    name,
    owner,
    webhookStopped,
    ...('filter' in group && toFilterFields(filtersOf(group))),
    ...options,
  };
  return {
    item: { ...item, webhookHeaderNames, tokenOutdated, deadToOutdated },
    whyNotEmpty: groupContent(group),
    isForeign: foreign,
  };
}

function foundTopic(topic: Topic): Found {
  const { name, owner, options, partitions, automatic } = topic;
  const item = { name, ...(!automatic && { owner }), partitions: partitions.length, ...options };
  return { item, whyNotEmpty: topicContent(topic), isAutomatic: automatic };
}

/** Parses a new subscription's `start`. A time such as `2h` counts back from the creation. */
function withParsedStart({ start, ...fields }: DefinitionItem): PutSubscription {
  const parsed = typeof start === 'string' && parseStartPosition(start, Date.now());
  return { ...fields, ...(parsed && { start: parsed }) } as PutSubscription;
}

/** Reads all pages of a list, and converts each page with `convert`. */
async function listAll<Page extends { readonly cursor?: string }>(
  source: { list(query: { limit: number; cursor?: string }, call: CallOptions): Promise<Page> },
  call: CallOptions,
  convert: (page: Page) => Found[],
  cursor?: string,
): Promise<Found[]> {
  const page = await source.list({ limit: limits.pageLimitMax, ...(cursor && { cursor }) }, call);
  return convert(page).concat(page.cursor ? await listAll(source, call, convert, page.cursor) : []);
}

export function definitionCrudCalls(
  api: DefinitionClients,
  call: CallOptions,
): Record<DefinitionKind, KindCalls> {
  const { queues, topics, subscriptions } = api;
  return {
    ...accessCalls(api, call),
    schedule: scheduleCalls(api, call),
    topic: {
      list: () => listAll(topics, call, (page) => page.topics.map(foundTopic)),
      create: (name, fields) => topics.create({ name, ...fields }, { ...call, ifNotExists: true }),
      update: (name, fields) => topics.update(name, fields, call),
      remove: async (name) =>
        topicContent(await topics.info(name, call)) ?? topics.remove(name, call),
    },
    queue: {
      list: () => listAll(queues, call, (page) => page.queues.map(foundGroup)),
      create: (name, fields) => queues.create({ name, ...fields }, { ...call, ifNotExists: true }),
      update: (name, fields) => queues.update(name, fields, call),
      remove: async (name) =>
        groupContent(await queues.info(name, call)) ??
        queues.remove(name, { ...call, ifEmpty: true }),
    },
    subscription: {
      list: () =>
        listAll(subscriptions, call, (page) => page.subscriptions.filter(isOfUser).map(foundGroup)),
      create: (name, fields) => subscriptions.put(name, withParsedStart(fields), call),
      update: (name, fields) => subscriptions.update(name, fields, call),
      remove: async (name) =>
        groupContent(await subscriptions.info(name, call)) ?? subscriptions.remove(name, call),
    },
  };
}

/** False for the subscriptions behind MQTT's $share filters, which the broker owns. */
const isOfUser = ({ owner }: Subscription) => !owner.startsWith('$');

function foundSchedule({ timezone, message, ...rest }: Schedule): Found {
  return {
    item: { ...rest, ...(timezone !== 'UTC' && { timezone }), message: canonicalMessage(message) },
  };
}

function scheduleCalls({ schedules }: DefinitionClients, call: CallOptions): KindCalls {
  // `cron` and `everyMs` replace each other, so the one that is reset is not sent.
  const toSchedule = ({ cron, everyMs, message, ...rest }: DefinitionItem) => {
    const timing = { cron: cron || undefined, everyMs: everyMs || undefined };
    return {
      ...rest,
      ...timing,
      message: message && outgoingMessage(message as DefinitionItem),
    } as NewSchedule;
  };
  return {
    list: () => listAll(schedules, call, (page) => page.schedules.map(foundSchedule)),
    create: (name, fields) =>
      schedules.create(name, toSchedule(fields), { ...call, ifNotExists: true }),
    update: (name, fields) => schedules.update(name, toSchedule(fields), call),
    remove: (name) => schedules.remove(name, call),
  };
}

function foundGrant({ username, pattern, rights: given, owner }: Grant): Found {
  return {
    item: {
      user: username,
      pattern,
      rights: permissions.filter((permission) => given.includes(permission)),
      owner,
    },
  };
}

function accessCalls(
  { users, grants }: DefinitionClients,
  call: CallOptions,
): Record<'user' | 'grant', KindCalls> {
  const split = (name: string) => name.split(/\/(.*)/s, 2) as [user: string, pattern: string];
  const putGrant = (name: string, fields: DefinitionItem) =>
    grants.put(...split(name), fields.rights as [], {
      ...call,
      owner: fields.owner as string | undefined,
    });
  return {
    user: {
      list: () =>
        listAll(users, call, (page) =>
          page.users.map((user) => ({ item: { ...user, name: user.username } })),
        ),
      async create(username, { passwordHash, ...fields }) {
        // Nobody learns the random password. An admin sets a real one later.
        const password = crypto.randomUUID();
        const create = () =>
          typeof passwordHash === 'string'
            ? users.importUser({ username, passwordHash }, call)
            : users.register({ username, password }, call);
        await retryIfResponseLost(create).catch(ignoreErrorCode('user_exists'));
        // Even without fields, this call refuses the reserved name of a deleted user.
        await users.update(username, fields, call);
      },
      update: (name, fields) => users.update(name, fields, call),
    },
    grant: {
      list: () => listAll(grants, call, (page) => page.grants.map(foundGrant)),
      create: putGrant,
      async update(name, fields) {
        const [username, pattern] = split(name);
        const ofUser = { list: (query: object) => grants.list({ ...query, username }, call) };
        const all = await listAll(ofUser, call, (page) => page.grants.map(foundGrant));
        await putGrant(name, {
          ...fields,
          owner: all.findLast(({ item }) => item.pattern === pattern)?.item.owner,
        });
      },
      remove: (name) => grants.remove(...split(name), call),
    },
  };
}
