import type { ScreenFrame } from '../draw-frame.ts';

/** The time that a frame waits for a newer one. */
const frameWaitMs = {
  /** The result of a key waits only until its requests have left. */
  key: 2,
  /** A node nearby responds within this time, so that "Loading" does not flash. */
  keyThatLoads: 20,
  /** The responses of several polls share one frame. */
  newData: 35,
};

/**
 * The number of frames on the line at which a frame is held back. Keys get more, so that typing far
 * away is fluent.
 */
const onLineMax = { key: 3, keyThatLoads: 3, newData: 1 };

/**
 * Asks for the terminal's status. The terminal responds when it has drawn everything before the
 * query.
 */
const askForReceipt = '\u001b[5n';
/** The time after which a receipt counts as lost. */
const receiptLostMs = 10_000;
/** A terminal that has not responded to the first query within this time is not waited for. */
const firstReceiptMs = 3_000;

type PacedFrame = Pick<ScreenFrame, 'moment' | 'isLoading'>;

interface Output {
  readonly bytesWritten: number;
  write(text: string): unknown;
}

/**
 * Decides when a frame is drawn, and skips the frames that a slow line cannot carry.
 *
 * Waiting until a write has finished does not help: ssh and the kernel accept megabytes at once,
 * and the frame for a key would queue behind them. Only the terminal knows what has arrived. So
 * each frame is followed by a query, and the response is its receipt. While receipts are missing,
 * only the latest frame is kept. A terminal that has never responded gets every frame.
 */
export class FramePacer<T extends PacedFrame = ScreenFrame> {
  readonly #output: Output;
  readonly #draw: (frame: T) => Promise<void>;
  #latest: T | undefined;
  #shownMoment = '';
  #dueAt = Infinity;
  #dueTimer: NodeJS.Timeout | undefined;
  #startedAt = 0;
  #isRunning = false;
  /** Whether the terminal has responded since the start. */
  #givesReceipts = false;
  /** The frames and questions without a receipt. */
  #onLine = 0;
  #lostTimer: NodeJS.Timeout | undefined;
  /** The calls of `stop` that wait for an empty line. */
  readonly #stopping: (() => void)[] = [];

  constructor(output: Output, draw: (frame: T) => Promise<void>) {
    this.#output = output;
    this.#draw = draw;
  }

  /** Starts to draw, and finds out whether the terminal responds. */
  start(): void {
    this.#startedAt = performance.now();
    this.#isRunning = true;
    this.#givesReceipts = false;
    this.#askAnew();
    if (this.#latest !== undefined) {
      this.offer(this.#latest);
    }
  }

  /**
   * Stops drawing. Resolves when no receipt is on its way, because the next program would read it
   * as typed text.
   */
  async stop(): Promise<void> {
    this.#isRunning = false;
    if (this.#onLine > 0) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const firstMsLeft = Math.max(0, this.#startedAt + firstReceiptMs - performance.now());
      const timer = setTimeout(resolve, this.#givesReceipts ? receiptLostMs : firstMsLeft);
      this.#stopping.push(resolve);
      await promise;
      clearTimeout(timer);
    }
    clearTimeout(this.#lostTimer);
  }

  /** Expects no more receipts, because the terminal has gone or has stopped responding. */
  forgetTerminal(): void {
    this.#givesReceipts = false;
    this.#onLine = 0;
    this.#leaveLine();
  }

  /**
   * Draws the frame after a moment, unless a newer one replaces it. Ink takes long for each one.
   */
  offer(frame: T): void {
    const now = performance.now();
    this.#latest = frame;
    this.#dueAt = Math.min(this.#dueAt, now + frameWaitMs[this.#reasonFor(frame)]);
    clearTimeout(this.#dueTimer);
    this.#dueTimer = setTimeout(() => void this.#drawLatest(), Math.max(0, this.#dueAt - now));
  }

  /** Takes a receipt from the terminal. */
  confirm(): void {
    this.#givesReceipts = true;
    this.#leaveLine();
  }

  #reasonFor(frame: T): keyof typeof frameWaitMs {
    if (frame.moment === this.#shownMoment) {
      return 'newData';
    }
    return frame.isLoading ? 'keyThatLoads' : 'key';
  }

  async #drawLatest(): Promise<void> {
    const frame = this.#latest;
    if (frame === undefined || !this.#isRunning) {
      return;
    }
    if (this.#givesReceipts && this.#onLine >= onLineMax[this.#reasonFor(frame)]) {
      return;
    }
    this.#latest = undefined;
    this.#shownMoment = frame.moment;
    this.#dueAt = Infinity;
    if (!this.#givesReceipts) {
      return this.#draw(frame);
    }
    this.#onLine += 1;
    const bytesBefore = this.#output.bytesWritten;
    await this.#draw(frame);
    if (this.#output.bytesWritten === bytesBefore) {
      this.#leaveLine();
    } else {
      this.#ask();
    }
  }

  #leaveLine(): void {
    this.#onLine = Math.max(0, this.#onLine - 1);
    if (this.#onLine === 0) {
      clearTimeout(this.#lostTimer);
      for (const resolve of this.#stopping.splice(0)) {
        resolve();
      }
    }
    if (this.#latest !== undefined) {
      this.offer(this.#latest);
    }
  }

  #ask(onLost = () => this.#askAnew()): void {
    this.#output.write(askForReceipt);
    clearTimeout(this.#lostTimer);
    if (this.#givesReceipts) {
      this.#lostTimer = setTimeout(onLost, receiptLostMs).unref();
    }
  }

  /**
   * Gives up on the missing receipts, and asks for one that stands for all of them. Without that
   * one, pacing ends.
   */
  #askAnew(): void {
    if (!this.#isRunning) {
      return;
    }
    this.#onLine = 1;
    this.#ask(() => this.forgetTerminal());
  }
}
