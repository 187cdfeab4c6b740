import { countBefore } from '../../../proto/shared/binary-search.ts';
import {
  everyUser,
  nameOfPattern,
} from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import {
  type GrantRecord,
  grantName,
  type SessionRecord,
  type UserRecord,
} from './catalog-record.ts';

/** The catalog's records of one kind, by name. */
export class NamedRecords<Record extends { readonly name: string }> {
  readonly #records = new Map<string, Record>();
  /**
   * The records sorted by name. Built at the first listing, so a replay sorts nothing. A later
   * change shifts the array: about 20 µs for 100,000 records.
   */
  #sorted: Record[] | undefined;

  get size(): number {
    return this.#records.size;
  }

  get(name: string): Record | undefined {
    return this.#records.get(name);
  }

  /** The records in order of creation. */
  values(): IterableIterator<Record> {
    return this.#records.values();
  }

  /**
   * The records by name, in code-unit order, which is the same in every locale. The array is valid
   * until the next change.
   */
  sorted(): readonly Record[] {
    this.#sorted ??= [...this.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.#sorted;
  }

  /** The index in `sorted()` of the first name that is not less than `name`. */
  indexFrom(name: string): number {
    const records = this.sorted();
    return countBefore(records.length, (index) => records[index]!.name < name);
  }

  set(record: Record): void {
    this.#sorted?.splice(
      this.indexFrom(record.name),
      this.#records.has(record.name) ? 1 : 0,
      record,
    );
    this.#records.set(record.name, record);
  }

  delete({ name }: Record): void {
    if (this.#records.delete(name)) {
      this.#sorted?.splice(this.indexFrom(name), 1);
    }
  }

  clear(): void {
    this.#records.clear();
    this.#sorted = undefined;
  }
}

/** A secondary index: for each key, the records that have it, in order of creation. */
class RecordIndex<Record extends { readonly id: number | string }> extends Map<
  string,
  Map<Record['id'], Record>
> {
  add(key: string, record: Record): void {
    this.getOrInsertComputed(key, () => new Map()).set(record.id, record);
  }

  remove(key: string, { id }: Record): void {
    this.get(key)?.delete(id);
    if (this.get(key)?.size === 0) {
      this.delete(key);
    }
  }

  list(key: string): Record[] {
    return [...(this.get(key)?.values() ?? [])];
  }
}

/** Named records that can also be found by a second key. A record's key must never change. */
export class IndexedRecords<
  Record extends { readonly id: number; readonly name: string },
> extends NamedRecords<Record> {
  readonly #index = new RecordIndex<Record>();
  readonly #keyOf: (record: Record) => string;

  constructor(keyOf: (record: Record) => string) {
    super();
    this.#keyOf = keyOf;
  }

  withKey(key: string): readonly Record[] {
    return this.#index.list(key);
  }

  override set(record: Record): void {
    super.set(record);
    this.#index.add(this.#keyOf(record), record);
  }

  override delete(record: Record): void {
    super.delete(record);
    this.#index.remove(this.#keyOf(record), record);
  }

  override clear(): void {
    super.clear();
    this.#index.clear();
  }
}

/**
 * The catalog's users, also indexed by lower-case name. An old catalog may have names that differ
 * only by case.
 */
export class UserRecords extends IndexedRecords<UserRecord> {
  constructor() {
    super(({ name }) => name.toLowerCase());
  }

  /** The user with exactly this name, otherwise the only user whose name differs by case. */
  find(name: string): UserRecord | undefined {
    const similar = this.withKey(name.toLowerCase());
    return similar.length === 1 ? similar[0] : this.get(name);
  }

  /** The name of an existing user that conflicts with this new name, ignoring case. */
  taken(name: string): string | undefined {
    return this.withKey(name.toLowerCase())[0]?.name;
  }
}

/** The catalog's grants. They can be looked up by user, or by the name whose deletion ends them. */
export class GrantRecords extends IndexedRecords<GrantRecord> {
  /**
   * Caches the responses of `of` until a grant changes, because permissions are checked for every
   * message.
   */
  readonly #byUser = new Map<string, readonly GrantRecord[]>();

  constructor() {
    super(({ pattern }) => nameOfPattern(pattern));
  }

  /** The grants that apply to a user: their own, then those for every user. */
  of(user: string): readonly GrantRecord[] {
    let grants = this.#byUser.get(user);
    if (grants === undefined) {
      const own = this.givenTo(user);
      const common = user === everyUser ? [] : this.of(everyUser);
      grants = own.length === 0 ? common : [...own, ...common];
      this.#byUser.set(user, grants);
    }
    return grants;
  }

  /** The grants that name exactly this user. */
  givenTo(user: string): readonly GrantRecord[] {
    // In the order of names, `0` follows the `/` that ends the user's name.
    return this.sorted().slice(this.indexFrom(grantName(user, '')), this.indexFrom(`${user}0`));
  }

  override set(record: GrantRecord): void {
    super.set(record);
    this.#byUser.clear();
  }

  override delete(record: GrantRecord): void {
    super.delete(record);
    this.#byUser.clear();
  }

  override clear(): void {
    super.clear();
    this.#byUser.clear();
  }
}

type EndedToken = Pick<SessionRecord, 'id' | 'offset' | 'user' | 'token' | 'expiresAt'>;

/** The most removed tokens that a node remembers. */
export const endedTokensMax = { all: 10_000, ofEachUser: 100 };

/** The users' login sessions, by id and by user, oldest first. */
export class SessionRecords {
  readonly #byId = new Map<string, SessionRecord>();
  readonly #byUser = new RecordIndex<SessionRecord>();
  /** A cache of the service tokens that were removed last, oldest first. Not stored. */
  readonly #ended = new Map<string, EndedToken>();
  readonly #endedByUser = new RecordIndex<EndedToken>();

  get(id: string): SessionRecord | undefined {
    return this.#byId.get(id);
  }

  /** Finds a service token that was removed recently, to find out whose program still uses it. */
  endedToken(id: string): EndedToken | undefined {
    return this.#ended.get(id);
  }

  values(): IterableIterator<SessionRecord> {
    return this.#byId.values();
  }

  of(user: string): readonly SessionRecord[] {
    return this.#byUser.list(user);
  }

  countOf(user: string): number {
    return this.#byUser.get(user)?.size ?? 0;
  }

  set(session: SessionRecord): void {
    this.#byId.set(session.id, session);
    this.#byUser.add(session.user, session);
  }

  delete(session: SessionRecord): void {
    this.#byId.delete(session.id);
    this.#byUser.remove(session.user, session);
    if (session.token !== undefined) {
      this.#rememberEnded(session);
    }
  }

  clear(): void {
    this.#byId.clear();
    this.#byUser.clear();
  }

  #rememberEnded({ id, offset, user, token, expiresAt }: SessionRecord): void {
    const ended = { id, offset, user, token, expiresAt };
    this.#ended.set(id, ended);
    this.#endedByUser.add(user, ended);

    const own = this.#endedByUser.get(user)!;
    const hasTooMany = own.size > endedTokensMax.ofEachUser;
    if (hasTooMany || this.#ended.size > endedTokensMax.all) {
      const [oldest] = (hasTooMany ? own : this.#ended).values();
      this.#ended.delete(oldest!.id);
      this.#endedByUser.remove(oldest!.user, oldest!);
    }
  }
}
