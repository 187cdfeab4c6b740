// How the SDK keeps the sends and the cancels of one dedup id in the order of their calls.
//
// The problem. Sends wait for a batch, and a cancel is a request of its own. So either could
// overtake the other, and a cancel could drop the job that was meant to follow it.
//
// The calls of an id form rounds. Each cancel begins a round, and the later sends join it:
//
//     send, send │ cancel, send, send │ cancel │ cancel, send
//
// A cancel starts when the round before it has ended. The sends of a round start when its cancel
// has ended. Calls of other ids do not wait. A call that ends with `outcome_unknown` or an abort
// may still reach the node later, so no order is promised for it.
//
// A waiting send must not be overtaken by a later send with its key or its id, or from its list. So
// that one waits too, and may hold up further sends in turn.
//
// A send takes its turn when the program calls it, before its payload is read or checked. So a call
// only ever waits for earlier calls, and no two calls wait for each other.
//
// Most programs never cancel. So while no round exists, a send is only recorded in a list, and
// joins its round when a cancel comes.

import type { CallOptions } from '../transport/rest-call-types.ts';
import { waitForEarlierCalls } from './wait-for-earlier-calls.ts';

/** A cancel of an id, and the sends of that id until the next cancel. */
interface Round {
  /** The queue and the dedup id. */
  readonly name: string;
  openCalls: number;
  /** Resolves when the cancel and all earlier rounds have ended. Undefined from then on. */
  cancelEnded: Promise<void> | undefined;
  /** Starts the next round. */
  onEnd: (() => void) | undefined;
}

/** The wait of a send for a cancel, or for another send that waits. */
export interface SendWait {
  /** Starts the send, once it is in the send buffer. Undefined when the wait is over. */
  waiting: Set<() => void> | undefined;
  /** Lets the sends behind it start. Call it when the send has entered its lane. */
  readonly letFollow: () => void;
}

/** The position of one send among the calls of its client. */
export interface SendTurn {
  readonly queue: string;
  readonly dedupId: unknown;
  round: Round | undefined;
  readonly wait: SendWait | undefined;
  isEnded: boolean;
}

/** The fields of a message that decide its turn. The send checks their types later. */
interface Ordered {
  readonly dedupId?: unknown;
  readonly key?: unknown;
}

type Call<T> = (options: CallOptions) => Promise<T>;

/** The number of ended turns that may stay in the list of those without a round. */
const spareTurns = 1_000;

const behindCalls = 'Earlier calls with this dedup id have not ended. Nothing was cancelled.';
export const behindCancel = 'An earlier cancel has not ended. The message was not sent.';

/** Keeps a client's sends and cancels of each dedup id in order. */
export class DedupIdCancelOrder {
  readonly #timeoutMs: number;
  /** The newest round of each id that has open calls. */
  readonly #rounds = new Map<string, Round>();
  /** The turns that have not joined their rounds yet. Some may have ended. */
  #unjoined: SendTurn[] = [];
  /** The length at which the ended turns are removed from `#unjoined`. */
  #unjoinedMax = spareTurns;
  /** Resolves when the newest waiting send of a key, an id or a list has started or failed. */
  readonly #lastWaiting = new Map<string | symbol, Promise<unknown>>();
  /** The open cancels, and the batches that had to wait for one. */
  readonly #calls = new Set<Promise<unknown>>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Gives each message of a list its turn, as `takeTurn` does. */
  takeTurns(queue: string, messages: readonly Ordered[]): (SendTurn | undefined)[] {
    const list = Symbol('list');
    return messages.map((message) => this.takeTurn(queue, message, list));
  }

  /** Gives a send its turn, which `endTurn` must end. Undefined if the send needs none. */
  takeTurn(queue: string, message: Ordered | undefined, list?: symbol): SendTurn | undefined {
    const dedupId = message?.dedupId;
    if (this.#rounds.size === 0 && this.#lastWaiting.size === 0) {
      return dedupId === undefined ? undefined : this.#recordForLater(queue, dedupId);
    }

    const round = this.#join(queue, dedupId);
    const wait = this.#lineUp(round, nameOf('key', queue, message?.key), list);
    if (round === undefined && wait === undefined) {
      return undefined;
    }
    return { queue, dedupId, round, wait, isEnded: false };
  }

  /** Ends the turn of a send that is stored or has failed. A second call does nothing. */
  endTurn(turn: SendTurn | undefined): void {
    if (turn === undefined || turn.isEnded) {
      return;
    }

    turn.isEnded = true;
    turn.wait?.letFollow();
    if (turn.round !== undefined) {
      this.#leave(turn.round);
    }
  }

  /** Runs a cancel after the earlier calls of its id, and before the later ones. */
  cancel<T>(queue: string, dedupId: string, options: CallOptions, cancel: Call<T>): Promise<T> {
    const name = nameOf('id', queue, dedupId);
    if (name === undefined) {
      return cancel(options);
    }

    this.#joinRecorded();
    const earlier = this.#rounds.get(name);
    const ended = earlier && endOf(earlier);
    const result = ended
      ? waitForEarlierCalls({ ended, detail: behindCalls }, options, this.#timeoutMs).then(cancel)
      : cancel(options);

    const round: Round = { name, openCalls: 1, cancelEnded: undefined, onEnd: undefined };
    round.cancelEnded = Promise.allSettled([result, ended]).then(() => {
      round.cancelEnded = undefined;
      this.#leave(round);
    });
    this.#rounds.set(name, round);
    return this.#track(result);
  }

  /** Sends a batch in a request of its own, after the earlier cancels of all its ids. */
  async sendBatch<T>(
    messages: readonly (Ordered & { readonly queue?: string | undefined })[],
    options: CallOptions,
    send: Call<T>,
  ): Promise<T> {
    const rounds = messages.flatMap(({ queue, dedupId }) => this.#join(queue, dedupId) ?? []);
    const cancels = rounds.flatMap(({ cancelEnded }) => cancelEnded ?? []);
    try {
      if (cancels.length === 0) {
        return await send(options);
      }
      const earlier = { ended: Promise.all(cancels), detail: behindCancel };
      return await this.#track(waitForEarlierCalls(earlier, options, this.#timeoutMs).then(send));
    } finally {
      for (const round of rounds) {
        this.#leave(round);
      }
    }
  }

  /** Resolves when the open cancels have ended, and their waiting sends have started. */
  async idle(): Promise<void> {
    await Promise.allSettled([...this.#calls, ...this.#lastWaiting.values()]);
  }

  #track<T>(call: Promise<T>): Promise<T> {
    this.#calls.add(call);
    return call.finally(() => this.#calls.delete(call));
  }

  #recordForLater(queue: string, dedupId: unknown): SendTurn {
    if (this.#unjoined.length >= this.#unjoinedMax) {
      this.#unjoined = this.#unjoined.filter(({ isEnded }) => !isEnded);
      this.#unjoinedMax = 2 * this.#unjoined.length + spareTurns;
    }

    const turn: SendTurn = { queue, dedupId, round: undefined, wait: undefined, isEnded: false };
    this.#unjoined.push(turn);
    return turn;
  }

  #joinRecorded(): void {
    for (const turn of this.#unjoined.splice(0)) {
      if (!turn.isEnded) {
        turn.round = this.#join(turn.queue, turn.dedupId);
      }
    }
  }

  #join(queue: string | undefined, dedupId: unknown): Round | undefined {
    const name = nameOf('id', queue, dedupId);
    if (name === undefined) {
      return undefined;
    }

    let round = this.#rounds.get(name);
    if (round === undefined) {
      round = { name, openCalls: 0, cancelEnded: undefined, onEnd: undefined };
      this.#rounds.set(name, round);
    }
    round.openCalls += 1;
    return round;
  }

  #leave(round: Round): void {
    round.openCalls -= 1;
    if (round.openCalls > 0) {
      return;
    }

    if (round.onEnd === undefined) {
      this.#rounds.delete(round.name);
    } else {
      round.onEnd();
    }
  }

  /**
   * Puts a send behind the cancel of its round, and behind the waiting sends with its id, its
   * key or its list. Returns undefined if there are none.
   */
  #lineUp(
    round: Round | undefined,
    keyName: string | undefined,
    list: symbol | undefined,
  ): SendWait | undefined {
    const names = [round?.name, keyName, list].filter((name) => name !== undefined);
    const earlier = [round?.cancelEnded, ...names.map((name) => this.#lastWaiting.get(name))];
    if (earlier.every((call) => call === undefined)) {
      return undefined;
    }

    const waiting = new Set<() => void>();
    let letFollow!: () => void;
    const hasStarted = new Promise<void>((resolve) => {
      letFollow = resolve;
    });
    const wait: SendWait = { waiting, letFollow };

    const passed = Promise.all(earlier).then(async () => {
      wait.waiting = undefined;
      for (const start of waiting) {
        start();
      }

      await hasStarted;
      for (const name of names) {
        if (this.#lastWaiting.get(name) === passed) {
          this.#lastWaiting.delete(name);
        }
      }
    });
    for (const name of names) {
      this.#lastWaiting.set(name, passed);
    }
    return wait;
  }
}

function endOf(round: Round): Promise<void> {
  return new Promise((resolve) => {
    round.onEnd = resolve;
  });
}

/** The name of an id or a key among those of all queues. Undefined if a message has none. */
function nameOf(kind: 'id' | 'key', queue: string | undefined, text: unknown): string | undefined {
  const isGiven = typeof text === 'string' && text !== '';
  return isGiven && queue !== undefined ? `${kind} ${queue} ${text}` : undefined;
}
