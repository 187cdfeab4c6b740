// Converts a definitions file of RabbitMQ, as `rabbitmqctl export_definitions` writes it.

import type { Permission } from '../../../proto/access-table.ts';
import { limits } from '../../../proto/limits.ts';
import { deadChainOf } from '../../../proto/options.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { toFilterFields } from '../../../proto/shared/text/topics/subscription-filters.ts';
import { type DefinitionItem, type DefinitionKind, isMapping } from '../../client/internal.ts';
import { DefinitionsConverter, manualGrantText } from './converter-base.ts';
import { type DeadLetterRoute, deadLetterQueueOf } from './rabbitmq-dead-letters.ts';
import {
  grantPatterns,
  patternOf,
  policiesFor,
  queueOptions,
} from './rabbitmq-policies-and-permissions.ts';

interface ConvertedItem {
  readonly item: DefinitionItem;
  readonly path: string;
  readonly vhost: string;
}

/** A queue of the file, and the queue or the subscriptions that it has become. */
interface ConvertedQueue {
  readonly entry: ConvertedItem;
  readonly kind: 'queue' | 'subscription';
  readonly names: readonly string[];
  readonly deadRoute: DeadLetterRoute | undefined;
}

/** The sections that are converted, each with the fields that its entries must have. */
const requiredFields = new Map<string, readonly string[]>([
  ['vhosts', []],
  ['policies', []],
  ['users', ['name']],
  ['queues', ['name']],
  ['exchanges', ['name']],
  ['bindings', ['source', 'destination']],
  ['permissions', ['user']],
]);
/** The exchanges that every virtual host has. A file binds to them without defining them. */
const builtInExchanges = new Map(
  ['direct', 'fanout', 'topic'].map((type) => [`amq.${type}`, type]),
);
/** Global parameters that only describe the RabbitMQ cluster. */
const clusterFacts = ['cluster_name', 'internal_cluster_id', 'cluster_tags'];
const permissionsOf = { write: 'publish', read: 'consume', configure: 'admin' } as const;
const reasons = {
  admin:
    'An administrator becomes an admin, who may use everything on this broker, also what is not in this file.',
  open: 'The file has none. Unless the broker is closed, every user may send to the imported queues and use the topics. To consume a queue, a user needs a grant.',
  wider:
    "write for a queue's name also allows sending to it, and read for an exchange's name also allows reading its messages.",
};

/**
 * Whether a parsed file is RabbitMQ's: it names a version or a virtual host, and has no list that
 * only Chasqui knows.
 */
export function isRabbitMq(value: unknown): value is DefinitionItem {
  if (
    !isMapping(value) ||
    ['topics', 'subscriptions', 'schedules', 'grants'].some((list) => list in value)
  ) {
    return false;
  }
  const entries = Object.values(value).flat();
  const namesHost =
    'vhosts' in value || entries.some((entry) => isMapping(entry) && 'vhost' in entry);
  return namesHost || 'rabbit_version' in value || 'rabbitmq_version' in value;
}

export const fromRabbitMq = (file: DefinitionItem): DefinitionsConverter =>
  new RabbitMqConversion(file);

class RabbitMqConversion extends DefinitionsConverter {
  readonly #sections = new Map<string, ConvertedItem[]>();
  /** The definitions whose name differs from the one that RabbitMQ's permissions match. */
  readonly #renamed: { readonly original: string; readonly name: string }[] = [];
  /** The topic of each exchange, by `vhost/exchange`. */
  readonly #topics = new Map<
    string,
    { readonly name: string | undefined; readonly type: unknown }
  >();
  /** The bindings of the queues that are not converted yet, by `vhost/queue`. */
  readonly #bindings = new Map<string, (ConvertedItem & { readonly filter: string })[]>();
  /** The converted queues, by `vhost/queue`. */
  readonly #queues = new Map<string, ConvertedQueue>();
  /** The name and the virtual host of each topic, queue and subscription. */
  readonly #named: { readonly name: string; readonly vhost: string }[] = [];
  /** The queues of the file that have become both a subscription and a queue. */
  readonly #twins = new Set<ConvertedItem>();
  readonly #hosts: ReadonlySet<string>;
  /**
   * RabbitMQ denies access by default. So if the file has permissions, everything in it is private.
   */
  readonly #privacy: DefinitionItem;

  constructor(file: DefinitionItem) {
    super();
    for (const [section, list] of Object.entries(file)) {
      this.#readSection(section, list);
    }
    const hosts = ['queues', 'exchanges', 'bindings'].flatMap((section) =>
      this.#all(section).map(({ vhost }) => vhost),
    );
    this.#hosts = new Set([...hosts, ...this.#all('vhosts').map(({ item }) => String(item.name))]);
    this.#privacy = this.#all('permissions').length > 0 ? { private: true } : {};
    for (const user of this.#all('users')) {
      this.#convertUser(user);
    }
    // The default exchange has the empty name, and only sends to queues by their names.
    for (const exchange of this.#all('exchanges').filter(({ item }) => item.name !== '')) {
      this.#convertExchange(exchange, String(exchange.item.name), exchange.item.type ?? 'direct');
    }
    for (const binding of this.#all('bindings').filter(({ item }) => item.source !== '')) {
      this.#convertBinding(binding);
    }
    for (const queue of this.#all('queues')) {
      this.#convertQueue(queue);
    }
    for (const binding of [...this.#bindings.values()].flat()) {
      this.#skip('binding', binding, 'Its queue is not in the file.');
    }
    this.#convertDeadLetters();
    this.#convertPermissions();
    this.#skipTheRest();
  }

  #readSection(section: string, list: unknown): void {
    if (!Array.isArray(list)) {
      if (requiredFields.has(section)) {
        this.issues.push({ path: `/${section}`, message: `${section} must be a list.` });
      }
      return;
    }
    const entries = list.flatMap((item: unknown, index) => {
      const path = `/${section}/${index}`;
      const missing = requiredFields
        .get(section)
        ?.find((field) => !isMapping(item) || typeof item[field] !== 'string');
      if (missing !== undefined) {
        this.issues.push({ path, message: `This entry of ${section} has no ${missing}.` });
      }
      return missing === undefined && isMapping(item)
        ? [{ item, path, vhost: String(item.vhost ?? '/') }]
        : [];
    });
    this.#sections.set(section, entries);
  }

  #all(section: string): readonly ConvertedItem[] {
    return this.#sections.get(section) ?? [];
  }

  #skip(kind: string, { item, path }: ConvertedItem, reason: string): void {
    const name =
      item.source === undefined
        ? (item.name ?? item.user ?? '')
        : `${item.source} → ${item.destination}`;
    this.skip(kind, String(name), path, reason);
  }

  /** The start of all names of a virtual host. It is empty unless the file has several. */
  #prefixOf(vhost: string): string {
    return this.#hosts.size > 1 ? `${validName(vhost.replace(/^\//, '') || 'default')}.` : '';
  }

  /**
   * Defines a topic, queue or subscription under a valid name. Returns that name, or undefined if
   * it is taken.
   */
  #defineNamed(
    kind: DefinitionKind,
    entry: ConvertedItem,
    given: string,
    fields: DefinitionItem,
  ): string | undefined {
    const word = kind === 'topic' ? 'exchange' : 'queue';
    const name = (this.#prefixOf(entry.vhost) + validName(given)).slice(0, limits.nameLengthMax);
    if (!this.define(kind, { name, ...fields, ...this.#privacy }, entry.path)) {
      this.#skip(word, entry, `Another definition has taken the name ${name}.`);
      return undefined;
    }
    if (!name.endsWith(given)) {
      this.#skip(word, entry, `The name is not valid in Chasqui, and becomes ${name}.`);
    }
    const original = this.#prefixOf(entry.vhost) + (entry.item.name ?? given);
    if (name !== original) {
      this.#renamed.push({ original, name });
    }
    this.#named.push({ name, vhost: entry.vhost });
    return name;
  }

  #convertUser(entry: ConvertedItem): void {
    const { name, tags, limits: userLimits } = entry.item;
    const admin = /(?:^|,)\s*administrator\s*(?:,|$)/.test(String(tags));
    if (!this.defineUser({ name, admin }, entry.path)) {
      return;
    }
    if (admin) {
      this.#skip('user', entry, reasons.admin);
    }
    if (isMapping(userLimits) && Object.keys(userLimits).length > 0) {
      this.#skip('user', entry, 'Chasqui has no limits for a single user.');
    }
  }

  /** Defines a topic for an exchange. */
  #convertExchange(entry: ConvertedItem, given: string, type: unknown): void {
    const isKnown = [...builtInExchanges.values()].includes(String(type));
    if (!isKnown) {
      this.#skip(
        'exchange',
        entry,
        `The type ${type} has no equivalent. Filters match only addresses.`,
      );
    }
    const name = isKnown ? this.#defineNamed('topic', entry, given, {}) : undefined;
    this.#topics.set(`${entry.vhost}/${given}`, { name, type });
    const { definition } = policiesFor(this.#policies(entry), given, 'exchanges')[0] ?? {};
    for (const key of Object.keys({
      ...(entry.item.arguments as object),
      ...(definition as object),
    })) {
      if (/alternate|federation/.test(key)) {
        this.#skip('exchange', entry, `${key} has no equivalent.`);
      }
    }
  }

  /** Converts a binding to a filter, and stores it for `#convertQueue`. */
  #convertBinding(entry: ConvertedItem): void {
    const { source, destination, destination_type: target, routing_key: key = '' } = entry.item;
    const exchange = `${entry.vhost}/${source}`;
    const queue = `${entry.vhost}/${destination}`;
    const builtIn = builtInExchanges.get(String(source));
    if (builtIn !== undefined && !this.#topics.has(exchange)) {
      this.#convertExchange(entry, String(source), builtIn);
    }
    const { name, type } = this.#topics.get(exchange) ?? {};
    const filter = name && filterOf(name, type, String(key));
    const known = this.#bindings.get(queue) ?? [];
    if (target === 'exchange') {
      this.#skip('binding', entry, 'A topic cannot forward to another topic.');
    } else if (name === undefined) {
      this.#skip('binding', entry, 'Its exchange has no equivalent, or is not in the file.');
    } else if (filter === undefined) {
      this.#skip('binding', entry, `The routing key ${key} cannot be written as a filter.`);
    } else if (!known.some((other) => other.filter === filter)) {
      this.#bindings.set(queue, [...known, { ...entry, filter }]);
    }
  }

  #policies({ vhost }: ConvertedItem): DefinitionItem[] {
    return this.#all('policies').flatMap((policy) => (policy.vhost === vhost ? [policy.item] : []));
  }

  /** Defines a queue or, if it has bindings, a subscription for each of their exchanges. */
  #convertQueue(entry: ConvertedItem): void {
    const name = String(entry.item.name);
    const bindings = this.#bindings.get(`${entry.vhost}/${name}`) ?? [];
    this.#bindings.delete(`${entry.vhost}/${name}`);
    const kind = bindings.length > 0 ? 'subscription' : 'queue';
    const { options, notes, deadRoute } = queueOptions(entry.item, this.#policies(entry), kind);
    for (const note of notes) {
      this.#skip('queue', entry, note);
    }
    const filterSets = filterSetsOf(bindings.map(({ filter }) => filter));
    const names = filterSets.flatMap((filters, index) => {
      const numbered = index === 0 ? name : `${name}.${index + 1}`;
      const fields = { ...toFilterFields(filters), ...options };
      return this.#defineNamed('subscription', entry, numbered, fields) ?? [];
    });
    const own = kind === 'queue' && this.#defineNamed(kind, entry, name, options);
    this.#queues.set(`${entry.vhost}/${name}`, {
      entry,
      kind,
      names: own ? [own] : names,
      deadRoute,
    });
    if (filterSets.length > 1) {
      this.#skip(
        'queue',
        entry,
        `A subscription has up to ${limits.subscriptionFiltersMax} filters of one topic, so its bindings become ${names.join(', ')}.`,
      );
    }
  }

  /** Sets `deadTo` where all dead letters go to one queue, and never come back. */
  #convertDeadLetters(): void {
    const sources = [...this.#queues.values()].filter(({ deadRoute }) => deadRoute !== undefined);
    const targets = new Map(sources.map((source) => [source, this.#deadLetterQueueOf(source)]));
    const keyOf = ({ entry }: ConvertedQueue) => `${entry.vhost}/${entry.item.name}`;
    const links = new Map(
      [...targets].map(([from, to]) => [keyOf(from), { deadTo: to && keyOf(to) }]),
    );
    const moves = [...targets].flatMap(([source, target]) => {
      const returns = deadChainOf(links.get(keyOf(source)), (key) => links.get(key)).has(
        keyOf(source),
      );
      const deadTo = target && !returns ? this.#asQueue(target) : undefined;
      if (deadTo !== undefined) {
        return [{ source, deadTo }];
      }
      const cause = returns ? 'leads back to this queue' : 'does not lead to exactly one queue';
      const outcome =
        'Dead letters stay in their queue, and can be redriven. To move them to a queue, set deadTo.';
      this.#skip(
        'queue',
        source.entry,
        `dead-letter-exchange "${source.deadRoute!.exchange}" ${cause}. ${outcome}`,
      );
      return [];
    });
    for (const { source, deadTo } of moves) {
      for (const name of source.names) {
        Object.assign(this.find(source.kind, { name })!, { deadTo });
      }
      if (this.#twins.has(source.entry)) {
        Object.assign(this.find('queue', { name: source.names[0] })!, { deadTo });
      }
    }
  }

  #deadLetterQueueOf({ entry: { vhost }, deadRoute }: ConvertedQueue): ConvertedQueue | undefined {
    const { exchange } = deadRoute!;
    const bindings = this.#all('bindings').filter(
      (one) => one.vhost === vhost && one.item.source === exchange,
    );
    const items = bindings.map(({ item }) => item);
    const name = deadLetterQueueOf(
      deadRoute!,
      this.#topics.get(`${vhost}/${exchange}`)?.type,
      items,
    );
    return name === undefined ? undefined : this.#queues.get(`${vhost}/${name}`);
  }

  /**
   * The name of the queue that takes dead letters for `target`. A subscription cannot, so it gets a
   * queue of its name.
   */
  #asQueue({ entry, kind, names: [name] }: ConvertedQueue): string | undefined {
    if (name === undefined || kind === 'queue' || this.#twins.has(entry)) {
      return name;
    }
    const { options } = queueOptions(entry.item, this.#policies(entry), 'queue');
    if (!this.define('queue', { name, ...options, ...this.#privacy }, entry.path)) {
      return undefined;
    }
    this.#twins.add(entry);
    this.#skip(
      'queue',
      entry,
      `The queue ${name} gets the dead letters. The subscription gets published messages.`,
    );
    return name;
  }

  #convertPermissions(): void {
    for (const entry of this.#all('permissions')) {
      if (!this.find('user', { name: entry.item.user })) {
        this.#skip('permission', entry, 'Its user has no equivalent, or is not in the file.');
      } else if (this.#hosts.size === 1 && !this.#hosts.has(entry.vhost)) {
        this.#skip('permission', entry, `Its virtual host ${entry.vhost} is not in the file.`);
      } else {
        this.#convertPermission(entry);
      }
    }
  }

  #convertPermission(entry: ConvertedItem): void {
    const openEnded = new Set<string>();
    for (const [field, permission] of Object.entries(permissionsOf)) {
      for (const pattern of this.#withinBounds(entry, field, permission)) {
        this.grant(entry.item.user, pattern, permission, entry.path);
        if (pattern.endsWith('*')) {
          openEnded.add(pattern);
        }
      }
    }
    const reach =
      "also holds for names that are not in this file, such as other teams' private queues.";
    if (openEnded.size > 0) {
      this.#skip('permission', entry, `A grant for ${[...openEnded].join(' or ')} ${reach}`);
    }
  }

  /**
   * The grant patterns for one field of a permission. A pattern that allows too much is replaced by
   * the allowed names.
   */
  #withinBounds(entry: ConvertedItem, field: string, permission: Permission): string[] {
    const barred = this.#barredNames(entry, field);
    const own = this.#named.flatMap(({ name, vhost }) =>
      vhost === entry.vhost && !barred.has(name) ? [name] : [],
    );
    return this.#withRenamed(entry, field).flatMap((pattern) => {
      const [, cause] = [...barred].find(([name]) => covers(pattern, name)) ?? [];
      if (cause === undefined) {
        return [pattern];
      }
      const names = own.filter((name) => covers(pattern, name));
      const instead = names.length > 0 ? ' The allowed names of this file get a grant each.' : '';
      const byHand = manualGrantText(String(entry.item.user), pattern, [permission]);
      this.#skip(
        'permission',
        entry,
        `${field} for ${pattern} is left out: ${cause}.${instead} ${byHand}`,
      );
      return names;
    });
  }

  /** The names and prefixes that one field of a permission must not reach, each with the reason. */
  #barredNames({ item, vhost }: ConvertedItem, field: string): Map<string, string> {
    const barred = new Map<string, string>();
    const bar = (name: string, host: string) =>
      barred.set(name, `it would reach into the virtual host ${host}`);
    // The `*` makes sure that only a prefix covers it.
    for (const host of this.#hosts) {
      if (host !== vhost) {
        bar(`${this.#prefixOf(host)}*`, host);
      }
    }
    for (const other of this.#named) {
      if (other.vhost !== vhost) {
        bar(other.name, other.vhost);
      }
    }
    for (const { item: limit, vhost: host } of this.#all('topic_permissions')) {
      const isOwn = limit.user === item.user && host === vhost;
      if (!isOwn || !(field in limit) || grantPatterns(String(limit[field]))?.includes('*')) {
        continue;
      }
      const name = this.#topics.get(`${vhost}/${limit.exchange}`)?.name;
      const topic = name ?? this.#prefixOf(vhost) + validName(String(limit.exchange));
      barred.set(topic, `a topic permission allows only a part of ${topic}`);
    }
    return barred;
  }

  /**
   * The grant patterns for one field of a permission, and the new names of the things that it
   * matched.
   */
  #withRenamed(entry: ConvertedItem, field: string): string[] {
    const patterns = this.#patternsOf(entry, field);
    const isCovered = (name: string) => patterns.some((pattern) => covers(pattern, name));
    const changed = this.#renamed.filter(
      ({ original, name }) => isCovered(original) !== isCovered(name),
    );
    for (const { original, name } of changed) {
      const outcome = isCovered(name)
        ? 'did not match. Narrow the grant'
        : 'matched. It gets a grant too';
      this.#skip('permission', entry, `${name} comes from ${original}, which ${field} ${outcome}.`);
    }
    return [...patterns, ...changed.map(({ name }) => name).filter((name) => !isCovered(name))];
  }

  /** The grant patterns for one regular expression of a permission. */
  #patternsOf(entry: ConvertedItem, field: string): string[] {
    const expression = String(entry.item[field] ?? '');
    const patterns = grantPatterns(expression);
    if (patterns === undefined) {
      this.#skip(
        'permission',
        entry,
        `${field} "${expression}" cannot become a grant: it is not a list of names and prefixes.`,
      );
    }
    if (field === 'write' && patterns?.includes('amq.default')) {
      this.#skip(
        'permission',
        entry,
        'Chasqui has no default exchange. Grant publish for the queues themselves.',
      );
    }
    return (patterns ?? [])
      .filter((each) => each !== 'amq.default')
      .map((each) => this.#prefixOf(entry.vhost) + each);
  }

  #skipTheRest(): void {
    if (this.#all('permissions').length > 0) {
      this.skip('file', 'permissions', '/permissions', reasons.wider);
    } else if (this.#named.length > 0) {
      this.skip('file', 'permissions', '', reasons.open);
    }
    for (const entry of this.#all('vhosts')) {
      const prefix = this.#prefixOf(String(entry.item.name));
      if (prefix) {
        this.#skip(
          'vhost',
          entry,
          `Chasqui has no virtual hosts. Its names get the prefix "${prefix}".`,
        );
      }
    }
    for (const entry of this.#all('policies')) {
      const outcome = patternOf(entry.item)
        ? 'Its options go to the queues of this file that use it.'
        : 'Its pattern cannot be read.';
      this.#skip('policy', entry, `Chasqui has no policies. ${outcome}`);
    }
    for (const [section, entries] of this.#sections) {
      if (requiredFields.has(section)) {
        continue;
      }
      for (const entry of entries.filter(({ item }) => !clusterFacts.includes(String(item.name)))) {
        this.#skip(
          String(entry.item.component ?? section.replace(/s$/, '')),
          entry,
          'It has no equivalent.',
        );
      }
    }
  }
}

/** Splits the filters of a queue's bindings into sets that each fit one subscription. */
function filterSetsOf(filters: readonly string[]): string[][] {
  const max = limits.subscriptionFiltersMax;
  return [...Map.groupBy(filters, firstLevel).values()].flatMap((ofTopic) => [
    ...Map.groupBy(ofTopic, (_, index) => Math.floor(index / max)).values(),
  ]);
}

const covers = (pattern: string, name: string): boolean =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

const validName = (name: string): string => name.replace(/[^\w.-]/g, '-').replace(/^\.{0,2}$/, '-');

/**
 * Converts a binding to a filter: the words of its routing key become levels. Undefined if a word
 * cannot be a level.
 */
function filterOf(topic: string, type: unknown, key: string): string | undefined {
  if (type === 'fanout') {
    return `${topic}/#`;
  }
  const words = key === '' ? [] : key.split('.');
  const isLevel = (word: string) =>
    !/[*+#\p{Cc}]/u.test(word) || (type === 'topic' && /^[*#]$/.test(word));
  return words.every(isLevel) ? [topic, ...words].join('/') : undefined;
}
