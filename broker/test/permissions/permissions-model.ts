// The rules of docs/access.md, as simply as possible. It imports nothing from the broker. Where a
// rule has exceptions that only take permissions away, the model leaves them out, so it may allow
// more than the broker but never less.

export type Kind = 'queue' | 'topic' | 'subscription';

export interface Thing {
  readonly kind: Kind;
  readonly name: string;
  /** Empty for an automatic topic. */
  owner: string;
  isPrivate: boolean;
  /** Whether every user may consume a queue or subscription that is not private. */
  isShared?: boolean;
  firstUser?: string;
  filters?: readonly string[];
  isDeleted?: boolean;
}

export interface Rule {
  readonly pattern: string;
  readonly rights: readonly string[];
}

interface Grant extends Rule {
  readonly user: string;
  /** Undefined if an admin gave the grant. */
  owner: string | undefined;
}

export interface Caller {
  readonly user: string;
  readonly scope?: Rule | undefined;
  readonly client?: string | undefined;
}

export interface Message {
  readonly source: Thing;
  /** Empty for a message of a queue. */
  readonly address: string;
  readonly wasPrivate: boolean;
}

const isAddressPattern = (pattern: string) => /[/+#%]/.test(pattern);

export class PermissionsModel {
  readonly things = new Set<Thing>();
  readonly disabled = new Set<string>();
  /** The names of private topics that were deleted, and not created again on purpose. */
  readonly guardedNames = new Set<string>();
  grants: Grant[] = [];
  readonly #admin: string;

  constructor(admin: string) {
    this.#admin = admin;
  }

  find(kind: Kind, name: string): Thing | undefined {
    return [...this.things].find((thing) => thing.kind === kind && thing.name === name);
  }

  /** Whether the caller has a permission to a thing, or to one address of a topic. */
  has(caller: Caller, permission: string, thing: Thing, address = ''): boolean {
    if (this.disabled.has(caller.user)) {
      return false;
    }
    if (caller.scope && !allows(caller.scope, caller, permission, thing, address)) {
      return false;
    }
    if (caller.user === this.#admin || caller.user === thing.owner) {
      return true;
    }
    const isOpen = permission === 'publish' || thing.kind === 'topic' || thing.isShared;
    if (permission !== 'admin' && isOpen && !this.#isPrivate(thing)) {
      return true;
    }
    return this.#grantsOf(caller, thing).some((grant) =>
      allows(grant, caller, permission, thing, address),
    );
  }

  /** Whether a reader may get a message. */
  mayGet(reader: Caller, permission: string, { source, address, wasPrivate }: Message): boolean {
    if (source.kind === 'queue') {
      return this.has(reader, permission, source);
    }
    if (!wasPrivate) {
      return this.has(reader, permission, { ...source, isPrivate: false }, address);
    }
    return !source.isDeleted && this.has(reader, permission, source, address);
  }

  /**
   * Whether a consumer of a subscription may get a message. The subscription reads with its owner's
   * permissions too.
   */
  mayGetThrough(reader: Caller, subscription: Thing, message: Message): boolean {
    if (!this.has(reader, 'consume', subscription)) {
      return false;
    }
    const owner = { user: subscription.owner };
    const isReadable = (caller: Caller) =>
      this.has(caller, 'consume', message.source, message.address);
    if (message.wasPrivate && /^[+#]/.test(subscription.filters![0]!)) {
      return false;
    }
    return (
      !message.wasPrivate ||
      isReadable(reader) ||
      isReadable(owner) ||
      this.disabled.has(owner.user)
    );
  }

  /** Whether a caller may give a subscription these filters. */
  mayChangeFilters(caller: Caller, subscription: Thing, filters: readonly string[]): boolean {
    const before = subscription.filters!;
    const topic = this.find('topic', before[0]!.split('/')[0]!)!;
    const mayRead = (reader: Caller, all: readonly string[]) =>
      all.every((filter) => this.has(reader, 'consume', topic, filter.replace(/[+#]/g, 'any')));
    const owner = { user: subscription.owner };
    const isSame = new Set(before).symmetricDifference(new Set(filters)).size === 0;
    const isReadable =
      mayRead(caller, [...before, ...filters]) &&
      (mayRead(owner, filters) || this.disabled.has(owner.user));
    return this.has(caller, 'admin', subscription) && (isSame || isReadable);
  }

  /** Whether a caller who may delete a topic may delete one of its subscriptions with it. */
  mayDeleteWithTopic(
    caller: Caller,
    topic: Thing,
    subscription: Thing,
    withSubscriptions: boolean,
  ): boolean {
    // A subscription whose owner may have lost the permission to read does not protect its topic.
    if (topic.isPrivate && ![this.#admin, topic.owner].includes(subscription.owner)) {
      return true;
    }
    const isInCharge = !caller.scope && [this.#admin, topic.owner].includes(caller.user);
    const isOwn = subscription.owner === caller.user && this.has(caller, 'admin', subscription);
    return withSubscriptions && (isInCharge || isOwn);
  }

  /** Sets `private` or `shared`. Turning one on turns the other off, and nothing else does. */
  setAccess(thing: Thing, option: 'private' | 'shared', isOn: boolean): void {
    if (isOn) {
      Object.assign(thing, { isPrivate: false, isShared: false });
    }
    thing[option === 'private' ? 'isPrivate' : 'isShared'] = isOn;
  }

  mayGrant(by: string, pattern: string): boolean {
    return by === this.#admin || this.#namedBy(pattern).some(({ owner }) => owner === by);
  }

  mayAdopt(by: string, topic: Thing): boolean {
    return by === this.#admin || by === topic.firstUser;
  }

  grant(by: string, user: string, rule: Rule): void {
    this.revoke(by, user, rule.pattern);
    this.grants.push({ ...rule, user, owner: by === this.#admin ? undefined : by });
  }

  revoke(by: string, user: string, pattern: string): void {
    const isMeant = (grant: Grant) => grant.user === user && grant.pattern === pattern;
    this.grants = this.grants.filter(
      (grant) => !(isMeant(grant) && (by === this.#admin || grant.owner === by)),
    );
  }

  /** Deletes a thing. A grant ends with the last thing that it covers. */
  delete(thing: Thing): void {
    const ending = this.grants.filter((grant) => this.#coveredBy(grant).includes(thing));
    this.things.delete(thing);
    thing.isDeleted = true;
    if (thing.kind === 'topic' && thing.isPrivate) {
      this.guardedNames.add(thing.name);
    }
    this.grants = this.grants.filter(
      (grant) => !ending.includes(grant) || this.#coveredBy(grant).length > 0,
    );
  }

  handOver(from: string, to: string): void {
    for (const holder of [...this.things, ...this.grants]) {
      if (holder.owner === from) {
        holder.owner = to;
      }
    }
    for (const thing of this.things) {
      if (thing.firstUser === from) {
        thing.firstUser = to;
      }
    }
  }

  #isPrivate({ isPrivate, filters: [filter] = [] }: Thing): boolean {
    return (
      isPrivate ||
      (filter !== undefined && this.find('topic', filter.split('/')[0]!)?.isPrivate === true)
    );
  }

  #grantsOf({ user }: Caller, thing: Thing): Grant[] {
    const isFor = (grant: Grant) => [user, '*'].includes(grant.user);
    return this.grants.filter(
      (grant) => isFor(grant) && [undefined, thing.owner].includes(grant.owner),
    );
  }

  #namedBy(pattern: string): Thing[] {
    const [name] = pattern.split('/');
    return [...this.things].filter(
      (one) => one.name === name && (one.kind === 'topic' || name === pattern),
    );
  }

  #coveredBy({ pattern, owner }: Grant): Thing[] {
    return this.#namedBy(pattern).filter((thing) => [undefined, thing.owner].includes(owner));
  }
}

function allows(
  { pattern, rights }: Rule,
  caller: Caller,
  permission: string,
  thing: Thing,
  address: string,
): boolean {
  if (!rights.includes(permission) && !(permission === 'watch' && rights.includes('consume'))) {
    return false;
  }
  if (pattern.endsWith('*')) {
    return thing.name.startsWith(pattern.slice(0, -1));
  }
  if (!isAddressPattern(pattern)) {
    return pattern === thing.name;
  }
  if (thing.kind !== 'topic' || (pattern.includes('%c') && !/^\w+$/.test(caller.client ?? ''))) {
    return false;
  }
  const filled = pattern.replace('%u', caller.user).replace('%c', caller.client ?? '');
  return new RegExp(
    `^${filled.replaceAll('+', '[^/]*').replace(/\/#$/, '(/.*)?').replace('#', '.*')}$`,
  ).test(address);
}
