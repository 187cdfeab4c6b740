import {
  type EventCode,
  eventTable,
  type OperatorEventFacts,
  operatorEventText,
} from '../../../proto/event-table.ts';
import type { Clock } from '../time/clock.ts';

/**
 * An event for operators, such as a lost peer or a full disk. Plain data: nodes send it to each
 * other.
 */
export interface NodeEvent {
  /**
   * The event's id. Nodes that report the same occurrence give it the same id, so that it is listed
   * once.
   */
  readonly id: string;
  /** When the event happened, in ms since 1970, by the clock of the node that reports it. */
  readonly at: number;
  readonly node: string;
  readonly code: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly text: string;
  readonly facts: Readonly<Record<string, string | number>>;
}

/** A reader's position in the events of one node. `run` identifies the node's process. */
export interface EventPosition {
  readonly run: string;
  readonly next: number;
}

export interface EventPage extends EventPosition {
  readonly events: readonly NodeEvent[];
}

const eventsMax = 1_000;
/**
 * The most events of each kind that users can cause at will, so that they do not push out events
 * such as elections.
 */
const maxByCode: Partial<Record<EventCode, number>> = {
  dead_letters: 500,
  deleted: 200,
  purged: 100,
  message_deleted: 50,
  matches_deleted: 50,
  options_delete: 50,
  postponed: 50,
  postponed_retried: 50,
  topic_created: 20,
  publish_dropped: 20,
  program_refused: 20,
  token_expires: 50,
  quota_full: 50,
  quota_has_room: 50,
  wills_dropped: 20,
};

/** Keeps this node's newest events for operators, such as a lost peer or a full disk, in memory. */
export class EventLog {
  readonly #node: string;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #write: (event: NodeEvent) => void;
  readonly #run: string;
  /**
   * The node's operator events with their sequence numbers. Events restored from an earlier process
   * have -1.
   */
  #events: { readonly sequence: number; readonly event: NodeEvent }[] = [];
  /** The sequence number of the next event in this node's event log. */
  #next = 0;

  /**
   * Creates a node's in-memory list of operator events. `write` also gets each new event, for
   * logging.
   */
  constructor(
    node: string,
    clock: Pick<Clock, 'now'>,
    write: (event: NodeEvent) => void = () => {},
  ) {
    this.#node = node;
    this.#clock = clock;
    this.#write = write;
    this.#run = clock.now().toString(36);
  }

  /** Loads the operator events that were saved before this node restarted. */
  restore(earlier: readonly NodeEvent[]): void {
    this.#events.unshift(...earlier.slice(-eventsMax).map((event) => ({ sequence: -1, event })));
  }

  /**
   * Records an event. Nodes that see the same thing pass the same `occurrence`, so that it is
   * listed once.
   */
  record<Code extends EventCode>(
    code: Code,
    facts: OperatorEventFacts<Code>,
    occurrence?: string,
  ): void {
    const id =
      occurrence === undefined
        ? `${this.#node}:${this.#run}:${this.#next}`
        : `${code}:${occurrence}`;
    const { level } = eventTable[code];
    const event = {
      id,
      at: this.#clock.now(),
      node: this.#node,
      code,
      level,
      text: operatorEventText(code, facts),
      facts,
    };
    this.#events.push({ sequence: this.#next++, event });
    const alike = this.#events.filter((kept) => kept.event.code === code);
    if (alike.length > (maxByCode[code] ?? eventsMax)) {
      this.#events.splice(this.#events.indexOf(alike[0]!), 1);
    }
    if (this.#events.length > eventsMax) {
      this.#events.shift();
    }
    this.#write(event);
  }

  /**
   * Returns up to 1,000 of the newest events after `position`. A position from before a restart
   * means its start.
   */
  since(position?: EventPosition): EventPage {
    const first = position?.run === this.#run ? position.next : position?.run ? 0 : -1;
    const events = this.#events
      .filter(({ sequence }) => sequence >= first)
      .map(({ event }) => event);
    return { run: this.#run, next: this.#next, events };
  }
}
