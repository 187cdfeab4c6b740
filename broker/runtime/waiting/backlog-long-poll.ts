import { type After, sleepOn, withinTime } from '../time/clock.ts';
import {
  type BacklogNotice,
  repeatMs,
  type WatchedGroup,
  type WatchRequest,
  type WatchResponse,
} from './backlog-watch-protocol.ts';

const timeoutMs = 2 * repeatMs;
/** The delay after a watch could not be started. */
const retryMs = 500;

export interface BacklogLongPollOwner {
  readonly after: After;
  nextSerial(): number;
  ask(request: WatchRequest, signal: AbortSignal): Promise<WatchResponse>;
  groups(): Iterable<number>;
  describe(group: number): WatchedGroup;
  /** Whether a receive waits for the subscription at this node. */
  isAwaited(group: number): boolean;
  /** Called after each response, and when the watch could not be started. */
  onNotices(notices: readonly BacklogNotice[]): void;
}

/** Keeps one watch call open at one leading node. */
export class BacklogLongPoll {
  readonly #owner: BacklogLongPollOwner;
  /** The subscriptions that the next call must describe. */
  readonly #changed = new Set<number>();
  /** The partitions for which the node sends notices. Undefined until the first call ends. */
  #led: readonly number[] | undefined;
  #declined: number[] = [];
  #withdrawal = new AbortController();
  readonly #closing = new AbortController();

  constructor(owner: BacklogLongPollOwner) {
    this.#owner = owner;
    void this.#run();
  }

  /** Whether a notice will come if this partition has a backlog. */
  covers(partition: number): boolean {
    return this.#led?.includes(partition) ?? true;
  }

  change(group: number): void {
    this.#changed.add(group);
  }

  /** Makes the node respond to the open call, so that the next one carries the changes. */
  flush(): void {
    if (this.#changed.size > 0) {
      this.#withdrawal.abort();
    }
  }

  close(): void {
    this.#closing.abort();
    this.#withdrawal.abort();
  }

  async #run(): Promise<void> {
    const owner = this.#owner;
    const closed = this.#closing.signal;
    let follows = 0;

    while (!closed.aborted) {
      const serial = owner.nextSerial();
      const response = await this.#ask(serial, follows);
      if (response !== undefined) {
        follows = serial;
        this.#led = response.led;
        const noticed = response.notices.map(({ group }) => group);
        this.#declined = noticed.filter((group) => !owner.isAwaited(group));
        owner.onNotices(response.notices);
      } else if (follows !== 0) {
        follows = 0; // Notices may be lost, and a new watch gets them all.
      } else {
        this.#led = [];
        owner.onNotices([]);
        await sleepOn(owner.after, retryMs, closed);
      }
    }
  }

  /** Makes one call. Resolves with undefined after an error or a timeout. */
  #ask(serial: number, follows: number): Promise<WatchResponse | undefined> {
    const owner = this.#owner;
    const ids = follows === 0 ? owner.groups() : this.#changed;
    const groups = Array.from(ids, (group) => owner.describe(group));
    this.#changed.clear();
    const declined = this.#declined.splice(0);

    this.#withdrawal = new AbortController();
    const asked = owner.ask({ serial, follows, groups, declined }, this.#withdrawal.signal);
    return withinTime(owner.after, timeoutMs, asked, this.#closing.signal).catch(() => undefined);
  }
}
