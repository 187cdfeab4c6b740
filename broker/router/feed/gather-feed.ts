import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { After } from '../../runtime/time/clock.ts';
import { isNotFound } from '../catalog-service.ts';
import { formatCursor, parseCursor } from '../lists/cursor.ts';
import type { FeedQuery, FeedView } from './feed-types.ts';

export interface FeedNodes {
  /** The name of this node. */
  readonly own: string;
  /** The other live nodes. Undefined for a standalone node. */
  readonly others: readonly string[] | undefined;
  readonly ask: (node: string, query: FeedQuery, signal: AbortSignal) => Promise<FeedView>;
  readonly after: After;
  /** Whether the live nodes and the reader's permissions are the same as when the poll began. */
  readonly isCurrent?: () => boolean;
}

/** The longest wait of one poll across a cluster. It is below the timeout of a call to a peer. */
const roundMs = 20_000;
/**
 * How often a poll checks that it still waits at every node. If not, it ends, and the next poll
 * asks the node that has joined or was unreachable.
 */
const checkMs = 2_000;
/**
 * How long the first poll waits for a slow node. The feed misses its messages until it responds.
 */
const openingMs = 4_000;
/**
 * The most nodes whose read positions fit in the cursor of a live message feed, enough for the
 * largest cluster. Nodes that left earliest are dropped.
 */
const positionsMax = 65;

/**
 * Polls all nodes for newly published messages and merges them, because only a partition's leader
 * sees them. The cursor holds a read position per node, so any node can serve the next poll. An
 * unreachable node keeps its position; if it has lost its buffered messages when it returns, the
 * result reports a gap. So does a node that left or joined the cluster, because it may have
 * accepted messages while the reader did not ask it.
 */
export async function gatherFeed(
  nodes: FeedNodes,
  query: FeedQuery,
  signal: AbortSignal,
): Promise<FeedView> {
  const { own, others, after } = nodes;
  const positions = parsePositions(query.cursor, own);
  if (others === undefined && [...positions.keys()].every((node) => node === own)) {
    return nodes.ask(own, { ...query, cursor: positions.get(own) }, signal);
  }

  const isOpening = query.cursor === undefined;
  const longestMs = isOpening ? openingMs : Math.min(query.waitMs, roundMs);
  let waitsEverywhere = true;
  const mayGoOn = () => isOpening || (waitsEverywhere && nodes.isCurrent?.() === true);
  using round = new FeedRound(after, longestMs, mayGoOn, signal);

  const all = [own, ...(others ?? [])];
  const asked = all.map((node) => {
    const cursor = positions.get(node);
    const waitMs = cursor === undefined ? 0 : longestMs;
    const asking = nodes.ask(node, { ...query, cursor, waitMs }, round.signal).finally(() => {
      waitsEverywhere = false;
    });
    return node === own
      ? responseOf(asking, round)
      : responseOf(round.unlessLate(asking), round).catch(ignoreUnavailable);
  });
  const responses = await Promise.all(asked);
  const views = responses.filter(isView);
  const gone = responses.find((response) => response instanceof BrokerError);
  // Report a deletion only when no node has messages left.
  if (gone !== undefined && views.every(({ messages }) => messages.length === 0)) {
    throw gone;
  }
  const left = [...positions.keys()].filter((node) => !all.includes(node));
  const hasJoined =
    !isOpening && all.some((node, at) => !positions.has(node) && isView(responses[at]));
  for (const node of left) {
    positions.delete(node);
  }
  for (const [index, node] of all.entries()) {
    advance(positions, node, responses[index]);
  }
  const view = merged(views, positions);
  return left.length > 0 || hasJoined ? { ...view, gap: true } : view;
}

/**
 * A node's page of newly published messages, its "not found" error, or undefined if it did not
 * respond in time.
 */
type NodeFeedResponse = FeedView | BrokerError | undefined;

const isView = (response: NodeFeedResponse): response is FeedView =>
  response !== undefined && !(response instanceof BrokerError);

/**
 * Awaits one node's new messages. Ends the poll of all nodes if it reports messages, a gap or "not
 * found".
 */
async function responseOf(
  asking: Promise<FeedView | undefined>,
  round: FeedRound,
): Promise<NodeFeedResponse> {
  try {
    const view = await asking;
    if (view !== undefined && (view.messages.length > 0 || view.dropped > 0 || view.gap)) {
      round.end();
    }
    return view;
  } catch (error) {
    if (!isNotFound(error)) {
      throw error;
    }
    round.end();
    return error;
  }
}

/**
 * Swallows the error of a call to an unreachable, failing or overloaded node. Rethrows permanent
 * client errors, and the refusal of a feed, whose reader would miss that node's messages.
 */
function ignoreUnavailable(error: unknown): undefined {
  if (!(error instanceof BrokerError)) {
    return;
  }
  const { retryable, status } = errorCatalogue[error.code];
  if (error.code === 'limit_reached' || (status < 500 && !retryable)) {
    throw error;
  }
}

/**
 * Saves in `positions` how far a node's live message feed has been read, according to its
 * `response`.
 */
function advance(positions: Map<string, string>, node: string, response: NodeFeedResponse): void {
  // The entry moves to the end of the map, so that a full cursor drops live nodes last.
  const position = isView(response) ? response.cursor : positions.get(node);
  if (position === undefined) {
    return;
  }
  positions.delete(node);
  positions.set(node, position);
}

function merged(views: readonly FeedView[], positions: ReadonlyMap<string, string>): FeedView {
  const messages = views
    .flatMap((view) => view.messages)
    .sort((a, b) => a.publishedAt - b.publishedAt);
  const kept = [...positions].slice(-positionsMax);
  return {
    messages,
    cursor: formatCursor(
      'g',
      kept.map(([node, cursor]) => `${node}=${parseCursor('f', cursor)}`).join(),
    ),
    dropped: sumOf(views, ({ dropped }) => dropped),
    gap: views.some(({ gap }) => gap),
  };
}

/**
 * Splits the cursor of a live message feed into one cursor per node. A cursor issued before there
 * was a cluster belongs to this node, whose name is `own`.
 */
function parsePositions(cursor: string | undefined, own: string): Map<string, string> {
  if (cursor === undefined) {
    return new Map();
  }
  if (Buffer.from(cursor, 'base64url').toString().startsWith('f')) {
    return new Map([[own, cursor]]);
  }
  const parts = parseCursor('g', cursor).split(',');
  return new Map(
    parts.map((part) => {
      const [, node = '', position = ''] = /^([A-Za-z0-9._-]{1,64})=(.+)$/.exec(part) ?? [];
      if (node === '') {
        throw new BrokerError('invalid_cursor');
      }
      return [node, formatCursor('f', position)];
    }),
  );
}

/**
 * Grace period for slow nodes after a cluster-wide poll for new messages ends. The next poll gets
 * what it missed.
 */
const latenessMs = 500;

/**
 * One poll of several nodes for new messages. It ends for all of them when one has news or the time
 * is up.
 */
class FeedRound implements Disposable {
  readonly #after: After;
  readonly #caller: AbortSignal;
  readonly #ended = new AbortController();
  readonly #late = Promise.withResolvers<undefined>();
  #stopTimer: () => void;

  constructor(after: After, longestMs: number, mayGoOn: () => boolean, caller: AbortSignal) {
    this.#after = after;
    this.#caller = caller;
    this.#stopTimer = this.#endAfter(longestMs, mayGoOn);
    caller.addEventListener('abort', this.end, { once: true });
    if (caller.aborted) {
      this.end();
    }
  }

  /** Aborts when the poll of all nodes ends: one has new messages, or the time is up. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /**
   * Resolves with a node's response, or with undefined once the poll and its grace period are over.
   */
  unlessLate<T>(response: Promise<T>): Promise<T | undefined> {
    return Promise.race([response, this.#late.promise]);
  }

  #endAfter(leftMs: number, mayGoOn: () => boolean): () => void {
    return this.#after(Math.min(leftMs, checkMs), () => {
      if (leftMs > checkMs && mayGoOn()) {
        this.#stopTimer = this.#endAfter(leftMs - checkMs, mayGoOn);
      } else {
        this.end();
      }
    });
  }

  readonly end = (): void => {
    if (this.#ended.signal.aborted) {
      return;
    }
    this.#stopTimer();
    this.#stopTimer = this.#after(latenessMs, () => this.#late.resolve(undefined));
    // Without a reason, each abort would build an error with a stack trace.
    this.#ended.abort('ended');
  };

  [Symbol.dispose](): void {
    this.end();
    this.#stopTimer();
    this.#caller.removeEventListener('abort', this.end);
  }
}
