import type { FastifyReply } from 'fastify';
import { HighChurnMap } from '../../../../proto/shared/high-churn-map.ts';
import type { Identity } from '../../../auth/auth-interface.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { FeedOf } from '../../../router/feed/feed-types.ts';
import type { LongPoll, LongPolls } from '../long-polls.ts';

/** A long poll or a stream that reads a feed. */
export interface FeedViewer {
  readonly identity: Identity;
  readonly feed: FeedOf;
  /** Whether the viewer has no cursor yet. */
  readonly isNew: boolean;
  readonly hasTicket: boolean;
}

/**
 * The part of a user's waiting calls that new viewers leave free. A viewer between two polls so
 * gets its slot back, and the user's workers can still receive.
 */
const reservedPart = 0.1;

/** Shares a user's waiting calls among the viewers of feeds. */
export class FeedViewerLimiter {
  readonly #waiting: Pick<LongPolls, 'begin' | 'slotsOf'>;
  /** The number of open calls with tickets, by user and feed. */
  readonly #withTickets = new HighChurnMap<string, number>();

  constructor(waiting: Pick<LongPolls, 'begin' | 'slotsOf'>) {
    this.#waiting = waiting;
  }

  /** Registers a viewer's call. @throws BrokerError `limit_reached`, `too_many_requests` */
  begin(reply: FastifyReply, viewer: FeedViewer, waitMs: number): LongPoll {
    const { identity, feed, isNew, hasTicket } = viewer;
    const { used, free } = this.#waiting.slotsOf(identity.user);
    if (isNew && free < (used + free) * reservedPart) {
      const detail = `The user has ${used} waiting calls at this node, which leaves no room for a new viewer. Close some feeds, or spread the viewers over more nodes or users.`;
      throw new BrokerError('limit_reached', { detail });
    }
    if (!hasTicket) {
      return this.#waiting.begin(reply, identity, waitMs);
    }

    // A visitor can use a ticket many times, so a feed gets only half of the slots that others
    // leave.
    const key = JSON.stringify([identity.user, feed]);
    const count = this.#withTickets.get(key) ?? 0;
    if (count > 0 && count >= free) {
      const detail = `This feed has ${count} viewers with tickets at this node. Close some, or spread them over more nodes.`;
      throw new BrokerError('limit_reached', { detail });
    }

    const call = this.#waiting.begin(reply, identity, waitMs);
    this.#withTickets.set(key, count + 1);
    const dispose = () => {
      this.#uncount(key);
      call[Symbol.dispose]();
    };
    return { ...call, [Symbol.dispose]: dispose };
  }

  #uncount(key: string): void {
    const left = this.#withTickets.get(key)! - 1;
    if (left > 0) {
      this.#withTickets.set(key, left);
    } else {
      this.#withTickets.delete(key);
    }
  }
}
