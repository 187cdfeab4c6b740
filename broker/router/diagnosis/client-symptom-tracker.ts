import type {
  ClientCause,
  ClientSymptom,
  RefusalFacts,
} from '../../../proto/shared/diagnosis/client-causes.ts';

/** The most clients with one symptom. Beyond it, each user still has capacity for a few. */
export const trackedMax = { clients: 10_000, ofEachUser: 3 };
const problemLengthMax = 300;
/** A symptom lasts for so many of its intervals. That covers a retry delay that doubles. */
const intervalsLasted = 2.5;

interface Lifetime {
  /** The least time for which a symptom lasts after its latest event. */
  readonly minMs: number;
  readonly maxMs: number;
  /** A symptom that ends with this count or more starts again at 1. One event cannot revive it. */
  readonly restartsFrom?: number;
  /**
   * Whether a client's first interval counts from the latest event of its user. A script may take a
   * new client id for each run.
   */
  readonly startsFromUser?: boolean;
  /**
   * Whether a symptom lasts for `maxMs` while all events of its user lie within `minMs`. Such a
   * burst shows no interval, and a check that runs once per minute must still see it.
   */
  readonly keepsBursts?: boolean;
}

type Clock = { readonly steadyNow: number; readonly now: number };

interface Entry {
  readonly count: number;
  /** The date of the first counted event. The other times are monotonic. */
  readonly since: number;
  readonly at: number;
  readonly endsAt: number;
  readonly problem: string;
  readonly isCured: (() => boolean) | undefined;
  readonly facts: RefusalFacts;
}

/**
 * Counts one kind of event for each client of this node. A symptom ends when its next event is
 * overdue, so it ends soon for a busy client, and does not come and go for a slow one.
 */
export class SymptomTracker {
  readonly #cause: ClientCause;
  readonly #clock: Clock;
  readonly #lifetime: Lifetime;
  readonly #byUser = new Map<string, Map<string, Entry>>();
  /** The times of each user's first and latest event. */
  readonly #spans = new Map<string, { readonly firstAt: number; readonly latestAt: number }>();
  #size = 0;

  constructor(cause: ClientCause, clock: Clock, lifetime: Lifetime) {
    this.#cause = cause;
    this.#clock = clock;
    this.#lifetime = lifetime;
  }

  /** Counts an event. `isCured` can end the symptom early. */
  record(
    user: string,
    client: string,
    text: string,
    isCured?: () => boolean,
    facts: RefusalFacts = {},
  ): void {
    const entries = this.#byUser.get(user) ?? new Map<string, Entry>();
    if (!entries.has(client)) {
      if (this.#size >= trackedMax.clients && entries.size >= trackedMax.ofEachUser) {
        return;
      }
      this.#size += 1;
    }

    const at = this.#clock.steadyNow;
    const {
      minMs,
      maxMs,
      startsFromUser,
      restartsFrom = Number.POSITIVE_INFINITY,
    } = this.#lifetime;
    const kept = entries.get(client);
    const earlier = kept && kept.count >= restartsFrom && kept.endsAt <= at ? undefined : kept;

    const span = this.#spans.get(user);
    const previousAt = earlier?.at ?? (startsFromUser ? span?.latestAt : undefined);
    const intervalMs = at - (previousAt ?? at);
    const lastsMs = Math.min(Math.max(intervalMs * intervalsLasted, minMs), maxMs);
    // A device that wakes up rarely may try several times in a row.
    const endsAt = Math.max(at + lastsMs, earlier && earlier.count > 1 ? earlier.endsAt : 0);

    const problem = shortCopy(text);
    const count = (earlier?.count ?? 0) + 1;
    const since = earlier?.since ?? this.#clock.now;
    entries.set(client, { count, since, at, endsAt, problem, isCured, facts: keptFacts(facts) });
    this.#spans.set(user, { firstAt: span?.firstAt ?? at, latestAt: at });
    this.#byUser.set(user, entries);
  }

  hasUser(user: string): boolean {
    return this.#byUser.has(user);
  }

  /** The symptom of a client, unless it has ended. */
  get(user: string, client: string, now = this.#clock.steadyNow): ClientSymptom | undefined {
    const entry = this.#byUser.get(user)?.get(client);
    if (entry === undefined || this.#endOf(user, entry) <= now || entry.isCured?.()) {
      return undefined;
    }

    const { count, since, at, problem, facts } = entry;
    return {
      cause: this.#cause,
      user,
      client,
      count,
      ageMs: now - at,
      since,
      problem,
      ...facts,
    };
  }

  /** Lists the symptoms of one user's clients, or with `undefined` of all clients. */
  list(only: string | undefined): ClientSymptom[] {
    const now = this.#clock.steadyNow;
    const users = only === undefined ? [...this.#byUser.keys()] : [only];

    return users.flatMap((user) => {
      const clients = [...(this.#byUser.get(user)?.keys() ?? [])];
      return clients.flatMap((client) => this.get(user, client, now) ?? []);
    });
  }

  forget(user: string, client: string): void {
    const entries = this.#byUser.get(user);
    if (entries?.delete(client)) {
      this.#size -= 1;
    }
    if (entries?.size === 0) {
      this.#byUser.delete(user);
      this.#spans.delete(user);
    }
  }

  /** Forgets old counts. While there is capacity, an ended symptom keeps its count for `maxMs`. */
  sweep(): void {
    const now = this.#clock.steadyNow;
    const isFull = this.#size >= trackedMax.clients;

    for (const [user, entries] of this.#byUser) {
      for (const [client, { at, endsAt }] of entries) {
        const keptUntil = isFull ? endsAt : at + this.#lifetime.maxMs;
        if (keptUntil <= now) {
          this.forget(user, client);
        }
      }
    }
  }

  #endOf(user: string, { at, endsAt }: Entry): number {
    const { minMs, maxMs, keepsBursts } = this.#lifetime;
    const { firstAt, latestAt } = this.#spans.get(user)!;
    const isBurst = latestAt - firstAt < minMs;
    return keepsBursts && isBurst ? at + maxMs : endsAt;
  }
}

/** Copies the start of a text. A slice alone would keep the whole text in memory. */
const shortCopy = (text: string): string => Buffer.from(text.slice(0, problemLengthMax)).toString();

/**
 * Limits the memory of a refusal's facts. A long address is left out: a cut one is another name.
 */
function keptFacts({ address, ...facts }: RefusalFacts): RefusalFacts {
  const isKept = address !== undefined && address.length <= problemLengthMax;
  return isKept ? { ...facts, address: shortCopy(address) } : facts;
}
