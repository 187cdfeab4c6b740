import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { crc32 } from 'node:zlib';
import type { FastifyReply } from 'fastify';
import { limits } from '../../../../proto/limits.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { FeedMessage, FeedView } from '../../../router/feed/feed-types.ts';
import type { Reservation } from '../../../runtime/blocking-memory-budget.ts';
import { feedEvent } from '../bodies/message-json.ts';
import { clientGone } from '../long-polls.ts';
import type { RouteContext } from '../request-middleware.ts';
import { tickToBuild, UnsentResponses } from '../unsent-responses.ts';
import { endEvent, heartbeat, streamFailureOf, streamHeaders } from './event-format.ts';
import type { FeedViewer } from './feed-viewer-limiter.ts';

interface FeedStreamOptions extends FeedViewer {
  /**
   * The id of the last event that the viewer has, or the cursor of a long-poll. Without it, the
   * stream starts now.
   */
  readonly lastEventId: string | undefined;
  /** The stream ends after this time, and the viewer reconnects. Default: no limit. */
  readonly waitMs: number | undefined;
  readonly payloadText: boolean | undefined;
}

/**
 * The delay before a browser reconnects. It is short, because a stream with `waitMs` ends often.
 */
const retryMs = 250;
const messageOverheadBytes = 300;

/**
 * Streams a feed as server-sent events. Resolves when the stream ends. Rejects if the feed cannot
 * be opened.
 */
export async function streamFeed(
  edge: RouteContext,
  reply: FastifyReply,
  options: FeedStreamOptions,
): Promise<void> {
  using call = edge.viewers.begin(reply, options, Number.POSITIVE_INFINITY);
  const stream = new FeedStream(edge, reply.raw, options, call.signal);
  await stream.open();
  reply.hijack();
  // The viewer may have disconnected while its ticket was checked, before the signal existed.
  if (reply.raw.destroyed) {
    return;
  }
  reply.raw.writeHead(200, { ...reply.getHeaders(), ...streamHeaders } as Record<string, string>);
  await stream.run();
}

/**
 * Polls a feed for one viewer and writes its pages as events. The viewer's position is in the event
 * ids alone, so any node can resume the stream.
 */
class FeedStream {
  readonly #edge: RouteContext;
  readonly #raw: ServerResponse;
  readonly #options: FeedStreamOptions;
  readonly #signal: AbortSignal;
  /** The id of the last event that was written. */
  #lastId = '';
  #wroteAt = 0;
  /**
   * The page to write next. Only this field refers to it, so that it can be dropped while the
   * stream waits for memory.
   */
  #page: FeedView | undefined;

  constructor(
    edge: RouteContext,
    raw: ServerResponse,
    options: FeedStreamOptions,
    signal: AbortSignal,
  ) {
    this.#edge = edge;
    this.#raw = raw;
    this.#options = options;
    this.#signal = signal;
  }

  /** Checks the name and the viewer's permission, and reads the first page. */
  async open(): Promise<void> {
    this.#page = await this.#firstPage();
  }

  async #firstPage(): Promise<FeedView> {
    const { lastEventId } = this.#options;
    if (lastEventId === undefined) {
      const page = await this.#fromNow();
      this.#lastId = page.cursor;
      return page;
    }

    this.#lastId = lastEventId;
    // The id is written back to the viewer, so it must not contain a line break.
    if (!/^[\w.-]+$/.test(this.#lastId)) {
      throw new BrokerError('invalid_cursor');
    }
    try {
      return await this.#poll(cursorOf(this.#lastId), 0);
    } catch (error) {
      // The name was deleted and created again since the viewer's last event.
      if (error instanceof BrokerError && error.code.endsWith('_not_found')) {
        return { ...(await this.#fromNow()), gap: true };
      }
      throw error;
    }
  }

  async #fromNow(): Promise<FeedView> {
    return { ...(await this.#poll(undefined, 0)), messages: [] };
  }

  /** Writes events until the stream ends. An error becomes the final `end` event. */
  async run(): Promise<void> {
    const raw = this.#raw;
    // Heartbeats keep the socket active, so only a viewer that stops reading times out.
    raw.setTimeout(limits.streamStallMs, () => raw.destroy());
    // A lost client is handled by the `close` event.
    raw.on('error', () => {});
    let reason: unknown;
    try {
      await this.#write(`retry: ${retryMs}\n\n${positionEvent(this.#lastId)}`);
      await this.#follow();
    } catch (error) {
      reason = error;
    }
    reason = this.#signal.reason ?? reason;
    if (reason === undefined || reason === clientGone) {
      raw.end();
    } else {
      raw.end(endEvent(streamFailureOf(reason, this.#edge.log, this.#options.feed)));
    }
  }

  async #follow(): Promise<void> {
    const { steady } = this.#edge.clock;
    const until = steady() + (this.#options.waitMs ?? Number.POSITIVE_INFINITY);
    while (!this.#signal.aborted) {
      await this.#writeWithinBudget();
      if (steady() >= until) {
        return;
      }
      if (steady() - this.#wroteAt >= limits.streamHeartbeatMs) {
        await this.#write(heartbeat);
      }
      const wakeAt = Math.min(until, this.#wroteAt + limits.streamHeartbeatMs);
      this.#page = await this.#poll(this.#lastId, Math.max(1, Math.ceil(wakeAt - steady())));
    }
  }

  /**
   * Writes the page, and counts it until then. Without free memory it drops the page, waits, and
   * reads the page again.
   */
  async #writeWithinBudget(): Promise<void> {
    using reservation = this.#edge.router.memory.answers.open(this.#options.identity.user);
    const bytes = bytesOf(this.#page!);
    if (reservation.reserve(bytes) < bytes) {
      this.#page = undefined;
      while (
        !(await reservation.wait(bytes, this.#signal, limits.streamHeartbeatMs).catch(() => false))
      ) {
        this.#signal.throwIfAborted();
        await this.#write(heartbeat);
      }
      this.#page = await this.#poll(cursorOf(this.#lastId), 0);
      reservation.resize(bytesOf(this.#page));
    }
    await this.#writePage(this.#page!, reservation);
    this.#page = undefined;
  }

  async #writePage(page: FeedView, reservation: Reservation): Promise<void> {
    const { messages, cursor, dropped, gap } = page;
    const ids = eventIds(cursorOf(this.#lastId), page);
    // A viewer that resumes within this page already has the gap event and the first messages.
    const seen = ids.indexOf(this.#lastId) + 1;
    if (seen === 0 && (gap || dropped > 0)) {
      const id = messages.length === 0 ? cursor : cursorOf(this.#lastId);
      await this.#write(
        `event: gap\nid: ${id}\ndata: ${JSON.stringify(gap ? {} : { dropped })}\n\n`,
      );
    } else if (seen === messages.length && cursor !== this.#lastId) {
      await this.#write(positionEvent(cursor));
    }
    for (let at = seen; at < messages.length; at++) {
      const id = at === messages.length - 1 ? cursor : ids[at]!;
      await this.#writeMessage(id, messages[at]!, reservation.another());
    }
    this.#lastId = cursor;
  }

  /** Builds and writes the event of a message, and counts it in `reservation` until then. */
  async #writeMessage(id: string, message: FeedMessage, reservation: Reservation): Promise<void> {
    const unsent = UnsentResponses.of(this.#edge.router.memory.answers, this.#raw.req.socket);
    try {
      reservation.resize(message.payload.length);
      await tickToBuild(reservation);
      const event = feedEvent(id, message, this.#options.payloadText);
      unsent.add(reservation, event.length);
      await this.#write(event);
    } finally {
      unsent.written(reservation);
    }
  }

  async #write(bytes: Buffer | string): Promise<void> {
    if (!this.#raw.write(bytes)) {
      await once(this.#raw, 'drain', { signal: this.#signal });
    }
    this.#wroteAt = this.#edge.clock.steady();
  }

  #poll(cursor: string | undefined, waitMs: number): Promise<FeedView> {
    const { identity, feed } = this.#options;
    return this.#edge.router.feed(identity, { ...feed, cursor, waitMs }, this.#signal);
  }
}

/**
 * Builds the event ids of a page's messages. An id has the poll's cursor, the message's index, and
 * a checksum of the page up to that message. In a cluster, the same cursor may return the messages
 * in another order. Then no id matches, and the viewer gets the whole page again.
 */
function eventIds(cursor: string, { messages, dropped, gap }: FeedView): string[] {
  let checksum = crc32(`${gap} ${dropped}`);
  return messages.map(({ id }, index) => {
    checksum = crc32(`${id} `, checksum);
    return `${cursor}.${index}.${checksum.toString(36)}`;
  });
}

/** The memory that the messages of a page take, roughly. */
const bytesOf = ({ messages }: FeedView): number =>
  sumOf(messages, ({ payload }) => payload.length + messageOverheadBytes);

const positionEvent = (id: string): string => `event: position\nid: ${id}\ndata: {}\n\n`;

const cursorOf = (eventId: string): string => eventId.split('.', 1)[0]!;
