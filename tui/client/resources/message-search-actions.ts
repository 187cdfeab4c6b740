import type { GroupPaths } from '../../../proto/http/paths.ts';
import type {
  DeleteMatchesRequest,
  MatchesPage,
  MatchesQuery,
  Postponement,
  PostponeRequest,
  RetryPostponedResult,
} from '../../../proto/http/search-matches.ts';
import { limits } from '../../../proto/limits.ts';
import { sumIfKnown } from '../../../proto/shared/sum.ts';
import { readsPayload, termsOf } from '../../../proto/shared/text/search/search-term.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { printRejection } from '../safe-callbacks.ts';
import { encodeJson } from '../send/encode-json.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/rest-call-types.ts';
import { sleep } from '../transport/timers.ts';
import {
  callOptions,
  knownOptions,
  type MethodUsage,
  refuseMisplacedOptions,
  refuseUnknownOptions,
} from '../unknown-option-checks.ts';

interface IdSelection {
  readonly state: Matches['state'];
  readonly search: string | undefined;
}

export type PageRequest = Pick<MatchesQuery, 'limit' | 'cursor'>;

/**
 * Yields the pages of a search, until it has examined `scannedMax` messages. With the number of
 * messages at the start as that limit, it ends although others arrive.
 */
export async function* matchPages(
  read: (request: PageRequest) => Promise<MatchesPage>,
  scannedMax = Number.POSITIVE_INFINITY,
): AsyncGenerator<MatchesPage, void, undefined> {
  let cursor: string | undefined;
  for (let left = scannedMax; left > 0;) {
    const page = await read({
      limit: Math.min(limits.matchesMax, left),
      ...(cursor !== undefined && { cursor }),
    });
    yield page;
    left -= page.looked;
    cursor = page.cursor;
    if (cursor === undefined) {
      return;
    }
  }
}

export interface CountOptions extends CallOptions {
  /** The state of the messages. Default: ready. */
  readonly state?: DeleteMatchesRequest['state'] | undefined;
  /** Called after each page with the number of messages examined so far. */
  readonly onLooked?: ((count: number) => void) | undefined;
}

/** The part of a result that says what a search has left out. */
export interface Unexamined {
  /**
   * The number of messages that might match, but whose payload the search cannot read. They are
   * left as they are. Absent without a search, or if a node is too old to count them.
   */
  readonly unexamined?: number;
}

/** Adds up the unexamined messages of pages or results. */
export function addUnexamined(sum: Unexamined, page: Unexamined): Unexamined {
  const unexamined = sumIfKnown(sum.unexamined, page.unexamined);
  return unexamined === undefined ? {} : { unexamined };
}

export interface DeleteMatchesResult extends Unexamined {
  readonly deleted: number;
}

/** The messages that a search has counted. */
export interface Matches extends Unexamined {
  readonly search: string;
  readonly state: DeleteMatchesRequest['state'];
  readonly count: number;
  /** The number of messages that were scanned. */
  readonly looked: number;
  /** The ids of the matches, as the node has listed them. */
  readonly pages: readonly MatchesPage[];
}

export interface DeleteMatchesOptions extends CallOptions {
  /** Called after each page with the numbers of matches that were deleted and tried so far. */
  readonly onProgress?:
    | ((progress: { readonly deleted: number; readonly tried: number }) => void)
    | undefined;
}

/**
 * A postponed message is delivered when all given conditions are met: `whenIdle`, `maxLeased` and
 * `rate`. Without any, the matches wait until the rule ends, and then return at once.
 */
export interface PostponeOptions extends CallOptions {
  /** Further searches. The rule covers a message that matches any of its searches. */
  readonly or?: readonly string[] | undefined;
  /** Delivers a match only when no other message can be delivered. */
  readonly whenIdle?: boolean | undefined;
  /** The concurrency limit for matches. */
  readonly maxLeased?: number | undefined;
  /** The rate limit for matches, such as `5/s`. */
  readonly rate?: string | undefined;
  /** How long the rule covers further matches, in ms. Default: an hour. */
  readonly forMs?: number | undefined;
  /** Called while the waiting messages are tested. */
  readonly onProgress?: ((progress: Postponement) => void) | undefined;
}

const countUsage: MethodUsage<CountOptions> = {
  call: 'countMatches(search, …)',
  takes: { state: true, onLooked: true, ...callOptions },
};
const deleteUsage: MethodUsage<DeleteMatchesOptions> = {
  call: 'deleteMatches(matches, …)',
  takes: { onProgress: true, ...callOptions },
};
const postponeUsage: MethodUsage<PostponeOptions> = {
  call: 'postpone(search, …)',
  takes: {
    or: true,
    whenIdle: true,
    maxLeased: true,
    rate: true,
    forMs: true,
    onProgress: true,
    ...callOptions,
  },
};

/** The interval between two checks whether a new rule has caught up. */
const pollMs = 100;

/**
 * REST calls that count, delete and postpone the matches of a search in queues or subscriptions.
 */
export class GroupMatches {
  readonly #calls: AuthorizedCalls;
  readonly #paths: GroupPaths;

  constructor(calls: AuthorizedCalls, paths: GroupPaths) {
    this.#calls = calls;
    this.#paths = paths;
  }

  /** Returns one page of the ids of matches. */
  async page(group: string, query: MatchesQuery, options: CallOptions = {}): Promise<MatchesPage> {
    refuseMisplacedOptions(query, options, 'page(group, query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: this.#paths.matches(group),
      query,
      repeatable: true,
      isSlowRead: true,
    });
  }

  /** Returns a function that reads one page of the ids of matches. @internal */
  idReader(group: string, { state, search }: IdSelection, options: CallOptions) {
    return (request: PageRequest): Promise<MatchesPage> =>
      this.page(group, { ...request, state, ...(search && { search }) }, options);
  }

  /** Counts the messages that match a search. See `GroupClient.countMatches`. */
  async count(group: string, search: string, given: CountOptions = {}): Promise<Matches> {
    const { state = 'ready', onLooked, ...options } = knownOptions(given, countUsage);
    mustSearch(search);
    const pages: MatchesPage[] = [];
    let count = 0;
    let looked = 0;
    let unread: Unexamined = { unexamined: 0 };
    for await (const page of matchPages(this.idReader(group, { state, search }, options))) {
      if (page.ids.length > 0) {
        pages.push(page);
      }
      count += page.ids.length;
      looked += page.looked;
      unread = addUnexamined(unread, page);
      printRejection('onLooked', onLooked?.(looked));
    }
    return { search, state, count, looked, ...unread, pages };
  }

  /** Deletes the messages that `count` has found. See `GroupClient.deleteMatches`. */
  async delete(
    group: string,
    matches: Matches,
    given: DeleteMatchesOptions = {},
  ): Promise<DeleteMatchesResult> {
    const { onProgress, signal, ...options } = knownOptions(given, deleteUsage);
    if (!Array.isArray(matches?.pages)) {
      throw new ChasquiError('invalid_request', {
        detail: 'Write deleteMatches(await queue.countMatches(search)).',
      });
    }
    const { search, state, pages, unexamined } = matches;
    mustExcludeUnreadable(matches);
    const newestAt = pages.reduce(
      (newest, page) => (page.newestAt > newest ? page.newestAt : newest),
      '',
    );
    // The calls get no signal: a page that has started must finish to be counted.
    const call = {
      ...options,
      method: 'POST',
      path: this.#paths.deleteMatches(group),
      repeatable: true,
    } as const;
    let deleted = 0;
    let tried = 0;
    for (const { ids } of pages) {
      signal?.throwIfAborted();
      const body = encodeJson({ search, state, ids, newestAt });
      deleted += (await this.#calls.ask<{ deleted: number }>({ ...call, body })).deleted;
      tried += ids.length;
      printRejection('onProgress', onProgress?.({ deleted, tried }));
    }
    return { deleted, ...(unexamined !== undefined && { unexamined }) };
  }

  /** Makes the matches of a search wait. See `GroupClient.postpone`. */
  async postpone(
    group: string,
    search: string,
    given: PostponeOptions = {},
  ): Promise<Postponement> {
    const { or, whenIdle, maxLeased, rate, forMs, onProgress, ...options } = knownOptions(
      given,
      postponeUsage,
    );
    mustSearch(search);
    const body = encodeJson({ search, or, whenIdle, maxLeased, rate, forMs } as PostponeRequest);
    const path = this.#paths.postpone(group);
    let state = await this.#calls.ask<Postponement>({
      ...options,
      method: 'POST',
      path,
      body,
      repeatable: true,
    });
    while (state.rule?.caughtUp === false) {
      printRejection('onProgress', onProgress?.(state));
      await sleep(pollMs, options.signal);
      state = await this.postponement(group, options);
    }
    return state;
  }

  /** Returns the number of postponed messages, and the rule of `postpone`. */
  async postponement(group: string, options: CallOptions = {}): Promise<Postponement> {
    refuseUnknownOptions(options, 'postponement(group, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: this.#paths.postponement(group),
      repeatable: true,
    });
  }

  /**
   * Ends the rule, and makes all postponed messages ready. `onRetried` gets their number so far.
   */
  async retryPostponed(
    group: string,
    { signal, ...options }: CallOptions,
    onRetried?: (count: number) => void,
  ) {
    const call = {
      ...options,
      method: 'POST',
      path: this.#paths.retryPostponed(group),
      repeatable: true,
    } as const;
    let retried = 0;
    for (let more = true; more;) {
      signal?.throwIfAborted();
      const response = await this.#calls.ask<RetryPostponedResult>(call);
      retried += response.retried;
      more = response.more;
      printRejection('onRetried', onRetried?.(retried));
    }
    return { retried };
  }
}

/** Refuses the matches of a node that lets a negated term match each payload that it cannot read. */
function mustExcludeUnreadable({ search, pages }: Matches): void {
  if (pages.every(({ unexamined }) => unexamined !== undefined)) {
    return;
  }
  const term = termsOf(search).find((each) => each.isInverse && readsPayload(each));
  if (term !== undefined) {
    throw new ChasquiError('upgrade_needed', {
      detail: `Nothing was deleted: on an older node, ${term.text} also matches compressed and binary payloads. Upgrade all nodes, or search without that term.`,
    });
  }
}

function mustSearch(search: unknown): void {
  if (typeof search === 'string' && search.trim() !== '') {
    return;
  }
  throw new ChasquiError('invalid_search', {
    detail: 'The search is empty. Name what to look for.',
  });
}
