import type { FastifyReply } from 'fastify';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import type { Auth, Identity } from '../../auth/auth-interface.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { MemoryBudget } from '../../core/memory/memory-budget.ts';
import type { Router } from '../../router/router-interface.ts';

/** The reason why a long-poll ended early: an error code, or that the client disconnected. */
export type PollEndReason = ErrorCode | typeof clientGone;
export const clientGone = 'client_gone';
/** The longest delay of `setTimeout`. Node fires a longer timer at once. */
const longestTimerMs = 2 ** 31 - 1;
/** The most by which a timer may seem early, while the clocks of the nodes agree. */
const earlyTimerMs = 1_000;
/** The heap that a waiting call takes with its connection, roughly. */
const callBytes = 16_000;

/** One long-poll request, from its start until its response is ready. */
export interface LongPoll extends Disposable {
  /**
   * Aborts with an `PollEndReason` when the call must stop waiting. The call then returns an empty
   * response.
   */
  readonly signal: AbortSignal;
  /** Ends the wait, because the client has left. */
  readonly leave: () => void;
}

interface LongPollOptions {
  readonly auth: Auth;
  readonly budget: MemoryBudget;
  readonly contact: Router['contact'];
  /** The current date in ms since 1970, by which tokens expire. */
  readonly now: () => number;
  /** The date that has passed by the clocks of all nodes. */
  readonly earliest: () => number;
}

const keyOf = ({ user, sessionId }: Identity, id: string): string => `${user} ${sessionId} ${id}`;

/**
 * The long-polls of a listener. Each ends early when its client disconnects, its session ends, its
 * access token expires, the node is cut off or the listener closes.
 */
export class LongPolls {
  readonly #options: LongPollOptions;
  readonly #open = new HighChurnMap<AbortController, true>();
  /** The long-polls that their callers can end, by `keyOf`. */
  readonly #named = new HighChurnMap<string, AbortController>();
  /** The number of open long-polls per user. */
  readonly #counts = new HighChurnMap<string, number>();
  readonly #closing = new AbortController();
  /** Aborts when the listener begins to close. */
  readonly closing: AbortSignal = this.#closing.signal;

  constructor(options: LongPollOptions) {
    this.#options = options;
    const unsubscribe = options.contact.onCutOff(() => this.#endOpen());
    this.closing.addEventListener('abort', unsubscribe);
  }

  /** Whether the listener is closing, so that long-polls end at once. */
  get ended(): boolean {
    return this.closing.aborted;
  }

  /** Throws `shutting_down` if the listener is closing or the node is cut off. */
  mustTakeWork(): void {
    if (this.ended) {
      throw new BrokerError('shutting_down', { retryAfterMs: 1000 });
    }
    this.#options.contact.mustBeInContact();
  }

  /** Registers the long-poll of a REST request. It ends when the connection closes. */
  begin({ raw }: FastifyReply, identity: Identity, waitMs: number): LongPoll {
    const call = this.open(identity, waitMs);
    raw.once('close', call.leave);
    if (raw.destroyed) {
      call.leave();
    }
    const dispose = () => {
      raw.off('close', call.leave);
      call[Symbol.dispose]();
    };
    return { ...call, [Symbol.dispose]: dispose };
  }

  /**
   * Registers a long-poll so that it can be ended early, with an `id` also by its caller. Throws
   * `too_many_requests` if too many are open.
   */
  open(identity: Identity, waitMs: number, id?: string): LongPoll {
    const { auth, now, earliest } = this.#options;
    const uncount = this.#count(identity.user);
    const controller = new AbortController();
    const end = (code: ErrorCode) => controller.abort(code);
    const untilExpiry = identity.expiresAt - now();
    const expires = untilExpiry < Math.min(waitMs, longestTimerMs);
    const expire = () => {
      const isInDoubt = identity.expiresAt - earliest() > earlyTimerMs;
      end(isInDoubt ? 'catalog_unavailable' : 'token_expired');
    };
    const timer = expires ? setTimeout(expire, Math.max(0, untilExpiry)) : undefined;
    const unsubscribe = auth.onSessionEnd(identity.sessionId, () => end('invalid_token'), identity);
    this.#open.set(controller, true);
    const key = id && keyOf(identity, id);
    if (key) {
      this.#named.set(key, controller);
    }
    if (this.ended || this.#options.contact.isCutOff) {
      end('shutting_down');
    }
    return {
      signal: controller.signal,
      leave: () => controller.abort(clientGone),
      [Symbol.dispose]: () => {
        uncount();
        clearTimeout(timer);
        unsubscribe();
        this.#open.delete(controller);
        if (key && this.#named.get(key) === controller) {
          this.#named.delete(key);
        }
      },
    };
  }

  /**
   * Ends a long-poll that the same session or token began. Returns false if there is none with this
   * id.
   */
  end(identity: Identity, id: string): boolean {
    const controller = this.#named.get(keyOf(identity, id));
    controller?.abort(clientGone);
    return controller !== undefined;
  }

  /** The number of a user's open long-polls, and how many more the limits allow. */
  slotsOf(user: string): { readonly used: number; readonly free: number } {
    const used = this.#counts.get(user) ?? 0;
    const free = Math.min(
      limits.waitingPerUserMax - used,
      limits.waitingMax - this.#open.size,
      Math.floor(this.#options.budget.roomOf(user) / callBytes),
    );
    return { used, free: Math.max(0, free) };
  }

  #count(user: string): () => void {
    const { waitingPerUserMax, waitingMax } = limits;
    const own = this.#counts.get(user) ?? 0;
    if (own >= waitingPerUserMax || this.#open.size >= waitingMax) {
      const detail = `Too many calls are waiting: the limit is ${waitingPerUserMax} per user, and ${waitingMax} in total.`;
      throw new BrokerError('too_many_requests', { detail, retryAfterMs: 1_000 });
    }
    const memory = this.#options.budget.hold(user, callBytes, 'too_many_requests');
    this.#counts.set(user, own + 1);
    return () => {
      memory[Symbol.dispose]();
      const left = this.#counts.get(user)! - 1;
      if (left > 0) {
        this.#counts.set(user, left);
      } else {
        this.#counts.delete(user);
      }
    };
  }

  /** Ends all long-polls at shutdown, and makes later ones end at once. */
  endAll(): void {
    this.#closing.abort();
    this.#endOpen();
  }

  #endOpen(): void {
    for (const controller of this.#open.keys()) {
      controller.abort('shutting_down' satisfies ErrorCode);
    }
  }
}
