import type { IGroupState } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { type ExpiringMessage, ExpirySet } from './expiry-set.ts';

/**
 * The times that a group can store for a message, each named after its field in a checkpoint:
 * - `ownExpiries`: the end of the message's own time to live.
 * - `ttlStarts`: when the group's time to live began for the message, if that was not its send.
 * - `expiries`: a final deadline from below feature level 8. No change of the group's time to live
 *   moves it.
 */
const kinds = ['expiries', 'ownExpiries', 'ttlStarts'] as const;
export type LifetimeKind = (typeof kinds)[number];

const never = Number.POSITIVE_INFINITY;

/**
 * The expiry times of a group's messages. A message lives for the shorter of its own time and the
 * group's present one, which the methods take as `ttlMs`. Most messages need no row here, because
 * they only follow the group from their send.
 */
export class MessageLifetimes {
  readonly #sets: Partial<Record<LifetimeKind, ExpirySet>> = {};

  /** The number of messages with a deadline of their own. */
  get count(): number {
    return (this.#sets.expiries?.count ?? 0) + (this.#sets.ownExpiries?.count ?? 0);
  }

  get isEmpty(): boolean {
    return this.count === 0 && !this.#sets.ttlStarts?.count;
  }

  get memoryBytes(): number {
    return sumOf(kinds, (kind) => this.#sets[kind]?.memoryBytes ?? 0);
  }

  add(kind: LifetimeKind, row: ExpiringMessage): void {
    this.#sets[kind] ??= new ExpirySet();
    this.#sets[kind].add(row);
  }

  /** Forgets the times of the messages at offsets [from, to). */
  remove(from: number, to: number): void {
    for (const kind of kinds) {
      this.#sets[kind]?.remove(from, to);
    }
  }

  /** When a message expires, in ms since 1970. */
  deadlineOf(offset: number, publishedAt: number, ttlMs: number): number {
    const final = this.#sets.expiries?.deadlineOf(offset);
    if (final !== undefined) {
      return final;
    }
    const own = this.#sets.ownExpiries?.deadlineOf(offset) ?? never;
    const start = this.#sets.ttlStarts?.deadlineOf(offset) ?? publishedAt;
    return Math.min(own, start + (ttlMs || never));
  }

  /** When the time to live of a message began, if that was not its send. */
  restartOf(offset: number): number | undefined {
    return this.#sets.ttlStarts?.deadlineOf(offset);
  }

  /** No restart of a time to live is earlier than this. */
  get earliestRestart(): number {
    return this.#sets.ttlStarts?.nextAt ?? never;
  }

  /** The offsets of the oldest `max` messages with each kind of time. */
  oldest(max: number): number[] {
    return kinds.flatMap((kind) => this.#sets[kind]?.oldest(max) ?? []);
  }

  /** The fields that give a new message the remaining lifetime of this one. */
  inheritedFrom(
    offset: number,
    publishedAt: number,
  ): { readonly expiresAt?: number; readonly ttlFrom?: number } {
    const final = this.#sets.expiries?.deadlineOf(offset);
    if (final !== undefined) {
      return { expiresAt: final };
    }
    const expiresAt = this.#sets.ownExpiries?.deadlineOf(offset);
    const ttlFrom = this.#sets.ttlStarts?.deadlineOf(offset) ?? publishedAt;
    return expiresAt === undefined ? { ttlFrom } : { expiresAt, ttlFrom };
  }

  /** The time before which `due` finds nothing. */
  nextAt(ttlMs: number): number {
    const { expiries, ownExpiries, ttlStarts } = this.#sets;
    const ofGroup = (ttlStarts?.nextAt ?? never) + (ttlMs || never);
    return Math.min(expiries?.nextAt ?? never, ownExpiries?.nextAt ?? never, ofGroup);
  }

  /**
   * Lists up to `max` messages that a row shows to be expired. `isFree` filters out ones that must
   * stay.
   */
  due(
    now: number,
    ttlMs: number,
    max: number,
    isFree: (offset: number) => boolean,
  ): ExpiringMessage[] {
    const due = new Map<number, ExpiringMessage>();
    const isWanted = (offset: number) => !due.has(offset) && isFree(offset);
    for (const kind of kinds) {
      const set = this.#sets[kind];
      const latest = kind === 'ttlStarts' ? now - (ttlMs || never) : now;
      if (set === undefined || set.nextAt > latest) {
        continue;
      }
      for (const row of set.due(latest, max - due.size, isWanted)) {
        due.set(row.offset, row);
      }
    }
    return [...due.values()];
  }

  /** The fields of a checkpoint. Those of feature level 8 are left out while they are empty. */
  encode(): Pick<IGroupState, LifetimeKind> {
    const { expiries, ownExpiries, ttlStarts } = this.#sets;
    return {
      expiries: expiries?.encode() ?? new Uint8Array(),
      ownExpiries: ownExpiries?.count ? ownExpiries.encode() : null,
      ttlStarts: ttlStarts?.count ? ttlStarts.encode() : null,
    };
  }

  /** Reads the fields of a checkpoint. Undefined if they have no rows. */
  static decode(state: Readonly<Record<LifetimeKind, Uint8Array>>): MessageLifetimes | undefined {
    const lifetimes = new MessageLifetimes();
    for (const kind of kinds) {
      if (state[kind].length > 0) {
        lifetimes.#sets[kind] = ExpirySet.decode(state[kind]);
      }
    }
    return lifetimes.isEmpty ? undefined : lifetimes;
  }
}
