import * as assert from 'uvu/assert';
import {
  type Chasqui,
  ChasquiError,
  type CreateQueue,
  type Receipt,
} from '../../../tui/client/client.ts';
import { isOutcomeUnknown, isSequenceLost } from '../../../tui/client/send/send-retry-rules.ts';
import { payloadOf, StormLedger } from '../faults/storm-ledger.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type Clients, type Payload, roundSize } from './clients.ts';
import type { Stage } from './stage.ts';

/**
 * The state that a mishap keeps of the messages that clients hold. With `nothing`, the log has gone
 * back.
 */
export type Kept = 'leases' | 'messages' | 'nothing';

/**
 * `payloadOf` gives payloads of one size for numbers that have five digits and are this far apart.
 */
const numberStep = 40;

/** The offset up to which `padLog` fills a log. */
const paddedEnd = 200;

/** Whether a send has an unknown outcome because the broker has lost its producer's numbers. */
function isOfLostProducer(error: unknown): boolean {
  const cause = isOutcomeUnknown(error) ? error.cause : undefined;
  return cause instanceof ChasquiError && (isSequenceLost(cause) || isOfLostProducer(cause));
}

/** One row in one column. It keeps the row's ledger, and its first failure. */
export class Cell {
  readonly stage: Stage;
  readonly keeps: Kept;
  /** The SDK client that lives through the mishap. */
  readonly client: Chasqui;
  /** Closes the row's clients when the column ends. */
  readonly cleanup = new AsyncDisposableStack();
  readonly #failed = Promise.withResolvers<Error>();
  /** Knows each message by its number, because plain ids repeat after going back. */
  readonly #ledger = new StormLedger();
  /** Knows each message by the name that others remember. */
  readonly #names = new StormLedger();
  readonly #old = new Set<number>();
  #oldIds: readonly string[] = [];
  #number = 10_000;

  constructor(stage: Stage, keeps: Kept, client: Chasqui) {
    this.stage = stage;
    this.keeps = keeps;
    this.client = client;
    this.cleanup.use(client);
  }

  /** Resolves with the first error of the work in the background. */
  get failed(): Promise<Error> {
    return this.#failed.promise;
  }

  /** Lets a worker or a wait run on. Its error fails the cell. */
  inBackground(work: Promise<unknown>): void {
    work.catch(this.#failed.resolve);
  }

  /** Creates a queue in a partition of its own. */
  async createQueue(options: Omit<CreateQueue, 'name'> = {}, kind?: 'spared') {
    const { name } = await this.client.queues.create({
      name: this.stage.newName(kind),
      ...options,
    });
    return this.client.queue<Payload>(name);
  }

  /**
   * Fills a log up to a fixed offset, so that the next old and new messages meet. A row needs this
   * if the number of its other entries depends on timing. `sendFillers` sends messages that no
   * client of the row gets.
   */
  async padLog(sendFillers: (count: number) => Promise<Receipt[]>): Promise<void> {
    if (this.keeps !== 'nothing') {
      return;
    }
    const [first] = await sendFillers(1);
    if (first!.offset < paddedEnd) {
      await sendFillers(paddedEnd - first!.offset);
    }
  }

  /** Whether the message was sent before the mishap. */
  isOld({ n }: Payload): boolean {
    return this.#old.has(n);
  }

  /** Records that a message has reached the end of its way. */
  arrived(payload: Payload): void {
    this.#ledger.delivered('', String(payload.n), payload);
  }

  /**
   * Records a name that others remember. No other message may ever have it, and this message no
   * other name.
   */
  named(payload: Payload, name: string): void {
    this.#names.delivered('', name, payload);
  }

  /**
   * Waits for the ack or reject of a lease from before the mishap, checks its outcome, and returns
   * whether it counted.
   */
  async settleOld(settling: Promise<unknown>): Promise<boolean> {
    const outcome = await settling.then(
      () => 'settled',
      (error) => (error.code === 'stale_lease' ? 'stale' : Promise.reject(error)),
    );
    if (this.keeps === 'nothing') {
      assert.is(outcome, 'stale', 'a lease from before the mishap settled a new message');
    }
    if (this.keeps === 'leases') {
      assert.is(outcome, 'settled', 'a lease from before the mishap was lost');
    }
    return outcome === 'settled';
  }

  async sendOld(clients: Clients): Promise<void> {
    const payloads = this.#nextPayloads();
    for (const { n } of payloads) {
      this.#old.add(n);
    }
    this.#oldIds = await clients.send(payloads);
    if (this.keeps !== 'nothing') {
      this.#confirm(payloads);
    }
  }

  /**
   * Sends further messages. After going back, the first of them must get the ids of old ones, or
   * the cell proves nothing.
   */
  async sendNew(clients: Clients): Promise<void> {
    const payloads = this.#nextPayloads();
    const ids = await this.#sendAfterMishap(clients, payloads);
    this.#confirm(payloads);
    if (this.keeps !== 'nothing' || this.#oldIds.length === 0) {
      return;
    }
    const met = ids.filter((id) => this.#oldIds.includes(id));
    assert.ok(met.length >= roundSize / 2, `too few offsets met: old ${this.#oldIds}, new ${ids}`);
    this.#oldIds = [];
  }

  /** Sends messages that the broker must refuse. None of them may ever arrive. */
  async sendRefused(clients: Clients, reason: RegExp): Promise<void> {
    const payloads = this.#nextPayloads();
    const outcome = await clients.send(payloads).then(() => 'the messages were confirmed', String);
    assert.match(outcome, reason, `expected a refusal with ${reason}, but got: ${outcome}`);
    for (const { n } of payloads) {
      this.#ledger.refused(n);
    }
  }

  /** Waits until each confirmed message has arrived. Fails if the ledgers show a broken promise. */
  async expectArrivals(): Promise<void> {
    const expectNone = (violations: string[]) =>
      assert.ok(violations.length === 0, violations.join('; '));
    await waitUntil('all confirmed messages have arrived', () => {
      if (this.#names.violations().length === 0) {
        expectNone(this.#ledger.violations());
      }
      return true;
    });
    expectNone(this.#names.violations());
  }

  /**
   * Sends once more if the SDK cannot know the outcome. On a busy machine an attempt may time out,
   * and a log that has gone back no longer knows the producer that repeats it.
   */
  async #sendAfterMishap(
    clients: Clients,
    payloads: readonly Payload[],
  ): Promise<readonly string[]> {
    try {
      return await clients.send(payloads);
    } catch (error) {
      if (this.keeps !== 'nothing' || !isOfLostProducer(error)) {
        throw error;
      }
      return clients.send(payloads);
    }
  }

  #nextPayloads(): Payload[] {
    return Array.from({ length: roundSize }, () => {
      this.#number += numberStep;
      for (const ledger of [this.#ledger, this.#names]) {
        ledger.sending(this.#number, '');
      }
      return payloadOf(this.#number);
    });
  }

  #confirm(payloads: readonly Payload[]): void {
    for (const { n } of payloads) {
      this.#ledger.confirmed(n, String(n));
    }
  }
}
