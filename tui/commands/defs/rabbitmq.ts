// Converts a definitions file of RabbitMQ, as `rabbitmqctl export_definitions` writes it.
import { limits } from '../../../proto/limits.ts';
import { type Item, isMapping, type Kind } from '../../client/internal.ts';
import { Conversion } from './conversion.ts';
import { grantPatterns, patternOf, policiesFor, queueOptions } from './rabbitmq-rules.ts';

interface ConvertedItem {
  readonly item: Item;
  readonly path: string;
  readonly vhost: string;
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
const builtInExchanges = new Map(['direct', 'fanout', 'topic'].map((type) => [`amq.${type}`, type]));
/** Global parameters that only describe the RabbitMQ cluster. */
const clusterFacts = ['cluster_name', 'internal_cluster_id', 'cluster_tags'];
const rightsOf = { write: 'publish', read: 'consume', configure: 'admin' } as const;

/** Whether a parsed file is RabbitMQ's: it names a version or a virtual host, and has no list that only Chasqui knows. */
export function isRabbitMq(value: unknown): value is Item {
  if (!isMapping(value) || ['topics', 'subscriptions', 'schedules', 'grants'].some((list) => list in value))
    return false;
  const entries = Object.values(value).flat();
  const namesHost = 'vhosts' in value || entries.some((entry) => isMapping(entry) && 'vhost' in entry);
  return namesHost || 'rabbit_version' in value || 'rabbitmq_version' in value;
}

export const fromRabbitMq = (file: Item): Conversion => new RabbitMqConversion(file);

class RabbitMqConversion extends Conversion {
  readonly #sections = new Map<string, ConvertedItem[]>();
  /** The definitions whose name differs from the one that RabbitMQ's permissions match. */
  readonly #renamed: { readonly original: string; readonly name: string }[] = [];
  /** The topic of each exchange, by `vhost/exchange`. */
  readonly #topics = new Map<string, { readonly name: string | undefined; readonly type: unknown }>();
  /** The bindings of the queues that are not converted yet, by `vhost/queue`. */
  readonly #bindings = new Map<string, (ConvertedItem & { readonly filter: string })[]>();
  readonly #hasSeveralHosts: boolean;
  /** RabbitMQ denies access by default. So if the file has permissions, everything in it is private. */
  readonly #privacy: Item;

  constructor(file: Item) {
    super();
    for (const [section, list] of Object.entries(file)) this.#readSection(section, list);
    const hosts = ['queues', 'exchanges', 'bindings'].flatMap((section) =>
      this.#all(section).map(({ vhost }) => vhost),
    );
    this.#hasSeveralHosts = new Set([...hosts, ...this.#all('vhosts').map(({ item }) => item.name)]).size > 1;
    this.#privacy = this.#all('permissions').length > 0 ? { private: true } : {};
    for (const user of this.#all('users')) this.#convertUser(user);
    // The default exchange has the empty name, and only sends to queues by their names.
    for (const exchange of this.#all('exchanges').filter(({ item }) => item.name !== ''))
      this.#convertExchange(exchange, String(exchange.item.name), exchange.item.type ?? 'direct');
    for (const binding of this.#all('bindings').filter(({ item }) => item.source !== '')) this.#convertBinding(binding);
    for (const queue of this.#all('queues')) this.#convertQueue(queue);
    for (const binding of [...this.#bindings.values()].flat())
      this.#skip('binding', binding, 'Its queue is not in the file.');
    this.#convertPermissions();
    this.#skipTheRest();
  }

  #readSection(section: string, list: unknown): void {
    if (!Array.isArray(list)) {
      if (requiredFields.has(section)) this.issues.push({ path: `/${section}`, message: `${section} must be a list.` });
      return;
    }
    const entries = list.flatMap((item: unknown, index) => {
      const path = `/${section}/${index}`;
      const missing = requiredFields.get(section)?.find((field) => !isMapping(item) || typeof item[field] !== 'string');
      if (missing !== undefined) this.issues.push({ path, message: `This entry of ${section} has no ${missing}.` });
      return missing === undefined && isMapping(item) ? [{ item, path, vhost: String(item.vhost ?? '/') }] : [];
    });
    this.#sections.set(section, entries);
  }

  #all(section: string): readonly ConvertedItem[] {
    return this.#sections.get(section) ?? [];
  }

  #skip(kind: string, { item, path }: ConvertedItem, reason: string): void {
    const name = item.source === undefined ? (item.name ?? item.user ?? '') : `${item.source} → ${item.destination}`;
    this.skip(kind, String(name), path, reason);
  }

  /** The start of all names of a virtual host. It is empty unless the file has several. */
  #prefixOf(vhost: string): string {
    return this.#hasSeveralHosts ? `${validName(vhost.replace(/^\//, '') || 'default')}.` : '';
  }

  /** Defines a topic, queue or subscription under a valid name. Returns that name, or undefined if it is taken. */
  #defineNamed(kind: Kind, entry: ConvertedItem, given: string, fields: Item): string | undefined {
    const word = kind === 'topic' ? 'exchange' : 'queue';
    const name = (this.#prefixOf(entry.vhost) + validName(given)).slice(0, limits.nameLengthMax);
    if (!this.define(kind, { name, ...fields, ...this.#privacy }, entry.path)) {
      this.#skip(word, entry, `Another definition has taken the name ${name}.`);
      return undefined;
    }
    if (!name.endsWith(given)) this.#skip(word, entry, `The name is not valid in Chasqui, and becomes ${name}.`);
    const original = this.#prefixOf(entry.vhost) + (entry.item.name ?? given);
    if (name !== original) this.#renamed.push({ original, name });
    return name;
  }

  #convertUser(entry: ConvertedItem): void {
    const { name, tags, limits: userLimits } = entry.item;
    const admin = /(?:^|,)\s*administrator\s*(?:,|$)/.test(String(tags));
    if (this.defineUser({ name, admin }, entry.path) && isMapping(userLimits) && Object.keys(userLimits).length > 0)
      this.#skip('user', entry, 'Chasqui has no limits for a single user.');
  }

  /** Defines a topic for an exchange. */
  #convertExchange(entry: ConvertedItem, given: string, type: unknown): void {
    const isKnown = [...builtInExchanges.values()].includes(String(type));
    if (!isKnown) this.#skip('exchange', entry, `The type ${type} has no equivalent. Filters match only addresses.`);
    const name = isKnown ? this.#defineNamed('topic', entry, given, {}) : undefined;
    this.#topics.set(`${entry.vhost}/${given}`, { name, type });
    const { definition } = policiesFor(this.#policies(entry), given, 'exchanges')[0] ?? {};
    for (const key of Object.keys({ ...(entry.item.arguments as object), ...(definition as object) }))
      if (/alternate|federation/.test(key)) this.#skip('exchange', entry, `${key} has no equivalent.`);
  }

  /** Converts a binding to a filter, and stores it for `#convertQueue`. */
  #convertBinding(entry: ConvertedItem): void {
    const { source, destination, destination_type: target, routing_key: key = '' } = entry.item;
    const exchange = `${entry.vhost}/${source}`;
    const queue = `${entry.vhost}/${destination}`;
    const builtIn = builtInExchanges.get(String(source));
    if (builtIn !== undefined && !this.#topics.has(exchange)) this.#convertExchange(entry, String(source), builtIn);
    const { name, type } = this.#topics.get(exchange) ?? {};
    const filter = name && filterOf(name, type, String(key));
    const known = this.#bindings.get(queue) ?? [];
    if (target === 'exchange') this.#skip('binding', entry, 'A topic cannot forward to another topic.');
    else if (name === undefined) this.#skip('binding', entry, 'Its exchange has no equivalent, or is not in the file.');
    else if (filter === undefined)
      this.#skip('binding', entry, `The routing key ${key} cannot be written as a filter.`);
    else if (!known.some((other) => other.filter === filter))
      this.#bindings.set(queue, [...known, { ...entry, filter }]);
  }

  #policies({ vhost }: ConvertedItem): Item[] {
    return this.#all('policies').flatMap((policy) => (policy.vhost === vhost ? [policy.item] : []));
  }

  /** Defines a queue or, if it has bindings, a subscription for each. */
  #convertQueue(entry: ConvertedItem): void {
    const name = String(entry.item.name);
    const bindings = this.#bindings.get(`${entry.vhost}/${name}`) ?? [];
    this.#bindings.delete(`${entry.vhost}/${name}`);
    const kind = bindings.length > 0 ? 'subscription' : 'queue';
    const { options, notes } = queueOptions(entry.item, this.#policies(entry), kind);
    for (const note of notes) this.#skip('queue', entry, note);
    if (kind === 'queue') this.#defineNamed(kind, entry, name, options);
    const names = bindings.flatMap(({ filter }, index) => {
      const numbered = index === 0 ? name : `${name}.${index + 1}`;
      return this.#defineNamed('subscription', entry, numbered, { filter, ...options }) ?? [];
    });
    if (bindings.length > 1)
      this.#skip('queue', entry, `A subscription has one filter, so its bindings become ${names.join(', ')}.`);
  }

  #convertPermissions(): void {
    for (const entry of this.#all('permissions')) {
      const { user } = entry.item;
      if (!this.find('user', { name: user })) {
        this.#skip('permission', entry, 'Its user has no equivalent, or is not in the file.');
        continue;
      }
      for (const [field, right] of Object.entries(rightsOf)) {
        for (const pattern of this.#withRenamed(entry, field)) this.grant(user, pattern, right, entry.path);
      }
    }
  }

  /** The grant patterns for one field of a permission, and the new names of the things that it matched. */
  #withRenamed(entry: ConvertedItem, field: string): string[] {
    const patterns = this.#patternsOf(entry, field);
    const covers = (name: string) =>
      patterns.some((pattern) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern));
    const changed = this.#renamed.filter(({ original, name }) => covers(original) !== covers(name));
    for (const { original, name } of changed) {
      const outcome = covers(name) ? 'did not match. Narrow the grant' : 'matched. It gets a grant too';
      this.#skip('permission', entry, `${name} comes from ${original}, which ${field} ${outcome}.`);
    }
    return [...patterns, ...changed.map(({ name }) => name).filter((name) => !covers(name))];
  }

  /** The grant patterns for one regular expression of a permission. */
  #patternsOf(entry: ConvertedItem, field: string): string[] {
    const expression = String(entry.item[field] ?? '');
    const patterns = grantPatterns(expression);
    if (patterns === undefined)
      this.#skip(
        'permission',
        entry,
        `${field} "${expression}" cannot become a grant: it is not a list of names and prefixes.`,
      );
    if (field === 'write' && patterns?.includes('amq.default'))
      this.#skip('permission', entry, 'Chasqui has no default exchange. Grant publish for the queues themselves.');
    return (patterns ?? []).filter((each) => each !== 'amq.default').map((each) => this.#prefixOf(entry.vhost) + each);
  }

  #skipTheRest(): void {
    for (const entry of this.#all('vhosts')) {
      const prefix = this.#prefixOf(String(entry.item.name));
      if (prefix) this.#skip('vhost', entry, `Chasqui has no virtual hosts. Its names get the prefix "${prefix}".`);
    }
    for (const entry of this.#all('policies')) {
      const outcome = patternOf(entry.item)
        ? 'Its options go to the queues of this file that use it.'
        : 'Its pattern cannot be read.';
      this.#skip('policy', entry, `Chasqui has no policies. ${outcome}`);
    }
    for (const [section, entries] of this.#sections) {
      if (requiredFields.has(section)) continue;
      for (const entry of entries.filter(({ item }) => !clusterFacts.includes(String(item.name))))
        this.#skip(String(entry.item.component ?? section.replace(/s$/, '')), entry, 'It has no equivalent.');
    }
  }
}

const validName = (name: string): string => name.replace(/[^\w.-]/g, '-').replace(/^\.{0,2}$/, '-');

/** Converts a binding to a filter: the words of its routing key become levels. Undefined if a word cannot be a level. */
function filterOf(topic: string, type: unknown, key: string): string | undefined {
  if (type === 'fanout') return `${topic}/#`;
  const words = key === '' ? [] : key.split('.');
  const isLevel = (word: string) => !/[*+#\p{Cc}]/u.test(word) || (type === 'topic' && /^[*#]$/.test(word));
  return words.every(isLevel) ? [topic, ...words].join('/') : undefined;
}
