import { BrokerError } from '../../core/broker-error.ts';
import type { EventPage, EventPosition, NodeEvent } from '../../runtime/events/event-log.ts';
import { formatCursor, parseCursor } from '../lists/cursor.ts';

/** Cluster events, oldest first. */
export interface EventsView {
  readonly events: readonly NodeEvent[];
  readonly cursor: string;
}

export interface EventSources {
  /** The names of the live nodes. */
  readonly nodes: readonly string[];
  /** Fetches a page of a node's event log. Undefined if the node does not respond. */
  readonly ask: (node: string, after: EventPosition) => Promise<EventPage | undefined>;
}

const start: EventPosition = { run: '', next: 0 };
/**
 * The most nodes whose event-log positions fit in a paging cursor, enough for the largest cluster.
 * Nodes that left earliest are dropped.
 */
const positionsMax = 65;

/**
 * Merges the event logs of all nodes, oldest first and without duplicates. The cursor holds a
 * position per node.
 */
export async function gatherEvents(
  { nodes, ask }: EventSources,
  cursor: string | undefined,
): Promise<EventsView> {
  const positions = parsePositions(cursor);
  const events = new Map<string, NodeEvent>();
  const pages = await Promise.all(nodes.map((node) => ask(node, positions.get(node) ?? start)));
  const all = pages.flatMap((page) => page?.events ?? []).sort((a, b) => a.at - b.at);
  for (const event of all) {
    events.getOrInsert(event.id, event);
  }
  for (const [index, node] of nodes.entries()) {
    const page = pages[index];
    if (page === undefined) {
      continue;
    }
    positions.delete(node);
    positions.set(node, { run: page.run, next: page.next });
  }
  const kept = [...positions]
    .slice(-positionsMax)
    .map(([node, { run, next }]) => [node, run, next]);
  return { events: [...events.values()], cursor: formatCursor('e', JSON.stringify(kept)) };
}

function parsePositions(cursor: string | undefined): Map<string, EventPosition> {
  if (cursor === undefined) {
    return new Map();
  }
  try {
    const positions: unknown = JSON.parse(parseCursor('e', cursor));
    if (Array.isArray(positions) && positions.every(isPosition)) {
      return new Map(positions.map(([node, run, next]) => [node, { run, next }]));
    }
  } catch {}
  throw new BrokerError('invalid_cursor');
}

function isPosition(position: unknown): position is [node: string, run: string, next: number] {
  if (!Array.isArray(position)) {
    return false;
  }
  const [node, run, next] = position;
  return (
    typeof node === 'string' && typeof run === 'string' && Number.isSafeInteger(next) && next >= 0
  );
}
