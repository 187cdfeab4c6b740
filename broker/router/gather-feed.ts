import { errorCatalogue } from '../../proto/error-catalogue.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { After } from '../runtime/time/within-time.ts';
import { formatCursor, parseCursor } from './cursor.ts';
import { FeedRound } from './feed-round.ts';
import { isUnknownName } from './known-here.ts';
import type { FeedQuery, FeedView } from './router.ts';

export interface FeedNodes {
  /** This node. */
  readonly own: string;
  /** Those that live beside it. Undefined: it is in no cluster, and none will come. */
  readonly others: readonly string[] | undefined;
  readonly ask: (node: string, query: FeedQuery, signal: AbortSignal) => Promise<FeedView>;
  readonly after: After;
}

/** So long nodes that have nothing are waited for at most: one that has come since may have something. */
const roundMs = 2_000;
/** In a cursor: the nodes of the largest cluster. Of those that are gone the oldest are forgotten first. */
const placesMax = 65;

/**
 * What comes in is known to the node that leads where it is kept, so all nodes are asked. The cursor has a place for each of
 * them, and any node can go on from it. One that does not answer keeps its place: should it come back without what it held, the
 * reader hears of a gap.
 */
export async function gatherFeed(nodes: FeedNodes, query: FeedQuery, signal: AbortSignal): Promise<FeedView> {
  const { own, others, after } = nodes;
  const places = placesIn(query.cursor, own);
  if (others === undefined && [...places.keys()].every((node) => node === own)) {
    return nodes.ask(own, { ...query, cursor: places.get(own) }, signal);
  }
  const longestMs = Math.min(query.waitMs, roundMs);
  using round = new FeedRound(after, longestMs, signal);
  const all = [own, ...(others ?? [])];
  const asked = all.map((node) => {
    const cursor = places.get(node);
    const waitMs = cursor === undefined ? 0 : longestMs;
    const asking = nodes.ask(node, { ...query, cursor, waitMs }, round.signal);
    return node === own ? answerOf(asking, round) : answerOf(round.unlessLate(asking), round).catch(unlessAway);
  });
  const answers = await Promise.all(asked);
  const views = answers.filter(isView);
  const gone = answers.find((answer) => answer instanceof BrokerError);
  // It was deleted, and some may still have the rest.
  if (gone !== undefined && views.every(({ messages }) => messages.length === 0)) throw gone;
  all.forEach((node, index) => {
    moveOn(places, node, answers[index]);
  });
  return merged(views, places);
}

/** Undefined: it does not answer, or too late. */
type Answer = FeedView | BrokerError | undefined;

const isView = (answer: Answer): answer is FeedView => answer !== undefined && !(answer instanceof BrokerError);

/** Its view, or that there is no such name any more. */
async function answerOf(asking: Promise<FeedView | undefined>, round: FeedRound): Promise<Answer> {
  try {
    const view = await asking;
    if (view !== undefined && (view.messages.length > 0 || view.dropped > 0 || view.gap)) round.end();
    return view;
  } catch (error) {
    if (!(error instanceof BrokerError && isUnknownName(error.code))) throw error;
    round.end();
    return error;
  }
}

/** What another node refuses holds for all; that it cannot be asked, or has been asked enough, says nothing. */
function unlessAway(error: unknown): undefined {
  if (!(error instanceof BrokerError)) return;
  const { retryable, status } = errorCatalogue[error.code];
  if (status < 500 && !retryable) throw error;
}

/** The nodes that live are the last ones. */
function moveOn(places: Map<string, string>, node: string, answer: Answer): void {
  const place = isView(answer) ? answer.cursor : places.get(node);
  if (place === undefined) return;
  places.delete(node);
  places.set(node, place);
}

function merged(views: readonly FeedView[], places: ReadonlyMap<string, string>): FeedView {
  const messages = views.flatMap((view) => view.messages).sort((a, b) => a.publishedAt - b.publishedAt);
  const kept = [...places].slice(-placesMax);
  return {
    messages,
    cursor: formatCursor('g', kept.map(([node, cursor]) => `${node}=${parseCursor('f', cursor)}`).join()),
    dropped: views.reduce((sum, { dropped }) => sum + dropped, 0),
    gap: views.some(({ gap }) => gap),
  };
}

/** Node → its own cursor. One of a single node is from a time when it was alone. */
function placesIn(cursor: string | undefined, own: string): Map<string, string> {
  if (cursor === undefined) return new Map();
  if (Buffer.from(cursor, 'base64url').toString().startsWith('f')) return new Map([[own, cursor]]);
  const parts = parseCursor('g', cursor).split(',');
  return new Map(
    parts.map((part) => {
      const [, node = '', place = ''] = /^([A-Za-z0-9._-]{1,64})=(.+)$/.exec(part) ?? [];
      if (node === '') throw new BrokerError('invalid_cursor');
      return [node, formatCursor('f', place)];
    }),
  );
}
