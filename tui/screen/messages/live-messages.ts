import type { Queue, Subscription } from '../../client/client.ts';
import { sleep } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import type { PollResult } from '../data-poller.ts';
import type { Screen } from '../screen.ts';
import {
  type GroupName,
  groupClient,
  messageMatcher,
  type ShownMessage,
  toMessage,
} from './message-model.ts';

const rowsMax = 100;
/**
 * The number of messages in one second after which the rest is skipped. A message counts once more
 * for each 10 kB.
 */
const perSecondMax = 50;

/** Whether messages flow through a queue or subscription, and less than `seconds` of work waits. */
export function isFlowing(group: Queue | Subscription, seconds: number): boolean {
  const { counts, rates, consumers, options, paused, why = [] } = group;
  // A few messages that the user has acked by hand do not count as traffic.
  const isConsumed =
    counts.acked >= 10 &&
    (consumers > 0 || options.webhook !== undefined || rates.outPerSecond >= 1);
  const isStuck =
    paused ||
    !why.every(({ cause }) =>
      ['keeping_up', 'dead_letters', 'failing', 'messages_lost'].includes(cause),
    );
  return (
    rates.inPerSecond > 0 && isConsumed && !isStuck && counts.ready <= seconds * rates.outPerSecond
  );
}

/**
 * The newest messages that pass through a queue or subscription. They come from its feed, which
 * takes none.
 */
export class LiveMessages {
  /** Whether messages were skipped, because there were too many. */
  isSample = false;
  /** The last queue or subscription that the user was not allowed to watch. */
  refused: string | undefined;
  readonly #screen: Screen;
  #name = '';
  #rows: readonly ShownMessage[] = [];
  #shown = this.#rows;
  #failures = 0;
  #following = new AbortController();

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  /** Returns the messages, newest first. The feed stays open for as long as each frame reads it. */
  read(
    group: GroupName,
    perSecond: number,
    search: string,
    isPaused: boolean,
  ): PollResult<readonly ShownMessage[]> {
    if (group.name !== this.#name) {
      this.#name = group.name;
      this.#rows = [];
      this.isSample = false;
    }
    // The signal of a poll's last request aborts when the poll ends.
    const open = ({ signal }: { readonly signal: AbortSignal }) =>
      new Promise<void>((onOpen, fail) => {
        this.#following.abort();
        this.#following = new AbortController();
        const over = AbortSignal.any([signal, this.#following.signal]);
        this.#follow(group, perSecond, { signal: over, onOpen }).catch((error: unknown) => {
          if (!over.aborted) {
            this.#failures += 1;
          }
          if (hasErrorCode(error, 'forbidden')) {
            this.refused = group.name;
          }
          fail(error);
        });
      });
    const { error } = this.#screen.read(`passing ${group.name}`, open, {
      delayMs: 200,
      version: `${this.#failures}`,
    });
    if (error !== undefined) {
      this.#rows = [];
    }
    if (!isPaused || error !== undefined) {
      this.#shown = this.#rows;
    }
    if (search === '') {
      return { value: this.#shown, error };
    }
    try {
      return {
        value: this.#shown.filter(messageMatcher(search, this.#screen.connection.now())),
        error,
      };
    } catch (invalid) {
      return { value: undefined, error: invalid };
    }
  }

  #add(message: ShownMessage, skipped: number): void {
    const older = this.#rows.slice(0, rowsMax - 1);
    if (older[0] !== undefined) {
      older[0] = { ...older[0], skipped };
    }
    this.#rows = [message, ...older];
  }

  /**
   * Follows a feed. A busy one is closed and reopened at its newest message, so skipped messages
   * are not fetched.
   */
  async #follow(
    group: GroupName,
    perSecond: number,
    options: { signal: AbortSignal; onOpen(): void },
  ): Promise<void> {
    const pauseMs = Math.min(500, (500 * perSecondMax) / perSecond);
    while (!options.signal.aborted) {
      let weight = 0;
      let since = performance.now();
      // The messages that passed while the feed was closed are missing.
      let skipped = Number.NaN;
      const onDropped = (count = Number.NaN): void => {
        skipped += count;
      };
      for await (const passed of groupClient(this.#screen, group).feed({
        ...options,
        pauseMs,
        onDropped,
      })) {
        if (group.name !== this.#name) {
          return;
        }
        const message = toMessage(passed.toJSON());
        this.#add(message, skipped);
        skipped = 0;
        if (performance.now() - since > 950) {
          weight = 0;
          since = performance.now();
        }
        weight += 1 + message.bytes.length / 10_000;
        this.isSample ||= weight > perSecondMax;
        this.#screen.redraw();
        if (weight > perSecondMax) {
          break;
        }
      }
      await sleep(Math.max(500, 1_000 + since - performance.now()), options.signal);
    }
  }
}
