import type { Delivery } from '../../client/client.ts';
import {
  ChasquiError,
  type GroupMessages,
  type Groups,
  ReceivedMessage,
  releaseAll,
  SettleRate,
  Settler,
  sleep,
} from '../../client/internal.ts';
import type { GroupDescription } from '../../operations/unsettled-count.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';

interface OutputAckerOptions {
  readonly context: CommandContext;
  /** Whether to ack each received message after printing it (`--ack`). */
  readonly ack: boolean;
  /**
   * How long each received message is leased, in ms (`--lease`). Default: as the queue or
   * subscription says.
   */
  readonly lease: number | undefined;
}

interface Written {
  readonly message: ReceivedMessage;
  /** Total bytes written to stdout, up to the end of this message. */
  readonly end: number;
  readonly at: number;
}

const settling = { timeoutMs: 30_000, backoff: { baseMs: 100, maxMs: 2_000 } };
const checkIntervalMs = 200;
/**
 * Time after which a message written to a stdout pipe counts as read and is acked, unless the pipe
 * is full.
 */
const readAfterMs = 1_000;
/**
 * Delay before the last message is written to a pipe, so that a reader such as `head` can exit and
 * make that write fail.
 */
const leaveAfterMs = 250;

/**
 * Tracks the messages that `receive` writes to stdout, and acks them once they count as read.
 *
 * For a file or a terminal, that is right after the write. A pipe buffers lines and does not report
 * which were read. There a line counts as read when a full buffer was written after it, or after a
 * second in which the pipe was not full. If a write shows that the reader has exited, all unread
 * messages are released.
 */
export class OutputAcker {
  readonly #name: string;
  readonly #options: OutputAckerOptions;
  readonly #settler: Settler;
  /** The length of each extension. Undefined if leases are not extended. */
  readonly #leaseMs: number | undefined;
  readonly #settleRate = new SettleRate();
  readonly #timer: NodeJS.Timeout;
  /** Messages that are fetched but not written to stdout yet. */
  #waiting: ReceivedMessage[] = [];
  /** Messages that are written to stdout but not settled yet, oldest first. */
  #written: Written[] = [];
  #isWriting = false;
  #fullAt = 0;
  readonly #lost = new Set<string>();
  #failure: unknown;

  private constructor(
    name: string,
    messages: GroupMessages,
    options: OutputAckerOptions,
    leaseMs: number | undefined,
  ) {
    this.#name = name;
    this.#options = options;
    this.#settler = new Settler(name, messages, settling);
    this.#leaseMs = leaseMs;
    this.#timer = setInterval(() => this.#ackRead(), checkIntervalMs);
  }

  /**
   * Creates the tracker that acks the messages written to stdout. With --ack and a pipe, leases are
   * extended because the reader may be slow.
   */
  static async open(
    groups: Groups<GroupDescription>,
    name: string,
    options: OutputAckerOptions,
  ): Promise<OutputAcker> {
    const { context, ack, lease } = options;
    const isKept = ack && context.shell.pipeBytes > 0;
    const leaseMs = isKept
      ? (lease ?? (await groups.definition(name, context.call)).options.leaseMs)
      : undefined;
    return new OutputAcker(name, groups.messages, options, leaseMs);
  }

  /** How many messages to fetch next. It follows the recent rate of writing messages to stdout. */
  get size(): number {
    return Math.max(1, this.#settleRate.recent);
  }

  /**
   * Yields each received message for printing. It counts as written when the caller asks for the
   * next. `isAll` means that the queue is now empty.
   */
  async *rows(
    batch: readonly Delivery[],
    isAll: boolean,
  ): AsyncGenerator<Delivery, void, undefined> {
    const { context, ack } = this.#options;
    this.#waiting = batch.map(
      (one) =>
        new ReceivedMessage(this.#name, one, (settlement) => this.#settler.settle(settlement)),
    );
    if (this.#leaseMs !== undefined) {
      for (const message of this.#waiting) {
        this.#settler.heartbeat.hold(message, this.#leaseMs, () => this.#lost.add(message.id));
      }
    }
    for (const [index, delivery] of batch.entries()) {
      const testsReader =
        ack && context.shell.pipeBytes > 0 && isAll && index > 0 && index === batch.length - 1;
      if (testsReader) {
        await sleep(leaveAfterMs, context.signal);
      }
      this.#isWriting = true;
      yield delivery;
      this.#isWriting = false;
      this.#settleRate.settled();
      const message = this.#waiting.shift()!;
      if (ack) {
        this.#written.push({ message, end: context.shell.written(), at: performance.now() });
      }
      this.#ackRead();
      context.signal.throwIfAborted();
      if (this.#failure !== undefined) {
        throw this.#failure;
      }
    }
  }

  /**
   * Acks the printed messages that are still unacked. Call it after the last write to stdout
   * succeeded.
   * @throws CommandError that names the messages whose lease had ended
   */
  async finish(): Promise<void> {
    for (const { message } of this.#written.splice(0)) {
      this.#ack(message);
    }
    await this.#settler.finish();
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    if (this.#lost.size === 0) {
      return;
    }
    const ids = [...this.#lost].join(', ');
    throw new CommandError(
      'partly_done',
      `Written but not acked, because the lease was no longer valid: ${ids}.`,
    );
  }

  /** Stops acking, and gives all unsettled messages back to the broker. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    const left = [...this.#written.map(({ message }) => message), ...this.#waiting];
    for (const message of left) {
      this.#settler.heartbeat.drop(message);
    }
    await releaseAll(left);
    await this.#settler.finish();
  }

  #ackRead(): void {
    const { pipeBytes, written } = this.#options.context.shell;
    const now = performance.now();
    if (this.#isWriting) {
      this.#fullAt = now;
    }
    const isRead = ({ end, at }: Written): boolean =>
      pipeBytes === 0 ||
      written() - end >= pipeBytes ||
      now - Math.max(at, this.#fullAt) >= readAfterMs;
    while (this.#written.length > 0 && isRead(this.#written[0]!)) {
      this.#ack(this.#written.shift()!.message);
    }
  }

  #ack(message: ReceivedMessage): void {
    this.#settler.heartbeat.drop(message);
    if (this.#lost.has(message.id)) {
      return;
    }
    message.ack().catch((error: unknown) => {
      if (error instanceof ChasquiError && error.code === 'stale_lease') {
        this.#lost.add(message.id);
      } else {
        this.#failure ??= error;
      }
    });
  }
}
