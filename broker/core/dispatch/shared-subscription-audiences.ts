// A `$share` group collects the messages that any of its members may read. Members with the same
// permissions form an audience. Each audience walks through the backlog by itself, so a message
// that it may not read neither uses up an attempt nor holds up the later ones.
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { isStaged } from '../postpone/postponed-state-lookups.ts';
import { routesMatching } from '../routing/filter-trie.ts';
import type { BacklogReader } from './backlog-reader.ts';
import type { WaitingConsumer } from './leases/lease.ts';
import type { DeliveryCandidate } from './next-offsets-buffer.ts';

/** An audience that has not asked for messages for this long is forgotten. */
const unusedMs = 60_000;
const lookAheadMax = 256;

export class Audience {
  /** The `hiddenRoutes` of the audience's consumers. */
  readonly hiddenRoutes: string | undefined;
  /** Undefined if the audience may read everything. It then uses the dispatcher's own reader. */
  readonly backlog: BacklogReader | undefined;
  /**
   * The least number of messages to read at once. It grows while all of them are for other
   * audiences.
   */
  lookAhead = 1;
  askedAt = 0;
  /** The offsets of the postponed messages that the audience has met, and may not read. */
  readonly hiddenMatches = new Set<number>();
  readonly #routes: readonly string[];
  readonly #hidden: ReadonlySet<string>;

  constructor(
    routes: readonly string[],
    hiddenRoutes: string | undefined,
    backlog: BacklogReader | undefined,
  ) {
    this.#routes = routes;
    this.#hidden = new Set(hiddenRoutes?.split('\n'));
    this.hiddenRoutes = hiddenRoutes;
    this.backlog = backlog;
  }

  /**
   * Leaves out the messages that only hidden routes match. One without a route stays, so that a
   * member can end it.
   */
  select<T extends { readonly message: { readonly address?: string | null } }>(
    read: readonly T[],
  ): readonly T[] {
    if (this.hiddenRoutes === undefined) {
      return read;
    }
    const selected = read.filter(({ message }) => {
      const routes = routesMatching(this.#routes, message.address ?? '');
      return routes.length === 0 || routes.some((route) => !this.#hidden.has(route));
    });
    this.lookAhead = selected.length > 0 ? 1 : Math.min(2 * this.lookAhead, lookAheadMax);
    return selected;
  }
}

/** The audiences of one group. */
export class Audiences {
  readonly #group: DeliveryGroup;
  readonly #newReader: () => BacklogReader;
  /** The audiences by their hidden routes. They are in round-robin order. */
  readonly #all = new Map<string | undefined, Audience>();
  #routes: readonly string[] = [];

  constructor(group: DeliveryGroup, newReader: () => BacklogReader) {
    this.#group = group;
    this.#newReader = newReader;
  }

  get readers(): BacklogReader[] {
    return [...this.#all.values()].flatMap(({ backlog }) => backlog ?? []);
  }

  /**
   * Yields the audiences of these consumers round robin. Each goes to the end of the line when it
   * is yielded.
   */
  *roundRobin(waiters: Iterable<WaitingConsumer>, now: number): Generator<Audience> {
    // A change of the routes may give an audience a message that it has skipped.
    if (this.#routes !== this.#group.definition.routes) {
      this.clear();
    }
    this.#routes = this.#group.definition.routes!;
    const asking = new Set(Array.from(waiters, ({ hiddenRoutes }) => hiddenRoutes));
    for (const hidden of asking) {
      if (!this.#all.has(hidden)) {
        this.#all.set(
          hidden,
          new Audience(this.#routes, hidden, hidden ? this.#newReader() : undefined),
        );
      }
      this.#all.get(hidden)!.askedAt = now;
    }
    for (const [hidden, audience] of [...this.#all]) {
      if (now - audience.askedAt > unusedMs) {
        this.#all.delete(hidden);
      }
      if (!asking.has(hidden)) {
        continue;
      }
      this.#all.delete(hidden);
      this.#all.set(hidden, audience);
      yield audience;
    }
  }

  /** Records the postponed messages among some that an audience may not read. */
  hideMatches({ hiddenMatches }: Audience, offsets: readonly number[]): void {
    if (hiddenMatches.size > 2 * this.#group.returned.postponed) {
      hiddenMatches.clear();
    }
    for (const offset of offsets.filter((one) => isStaged(this.#group, one))) {
      hiddenMatches.add(offset);
    }
  }

  putBack(candidate: DeliveryCandidate): void {
    for (const reader of this.readers) {
      reader.putBack(candidate);
    }
  }

  returned(offset: number): void {
    for (const reader of this.readers) {
      reader.returned(offset);
    }
  }

  clear(): void {
    this.#all.clear();
  }
}
