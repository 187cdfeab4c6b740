import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import type {
  MessageToSend,
  SendIdentity,
  SendResult,
} from '../../../router/messages/message-types.ts';
import type { Random } from '../random.ts';
import {
  codeOf,
  type Habits,
  isTransient,
  type NameRegister,
  type Participant,
  ResponseLost,
  sleepRandomly,
  type World,
} from '../world.ts';

export type ProducerStyle = 'sequenced' | 'keyed' | 'plain';

/** The destination of a message. */
export interface SendTarget {
  readonly queue: string;
  readonly topic?: { readonly name: string; readonly path: string };
  /** The queue name or topic address, as in the log. */
  readonly target: string;
  readonly register: NameRegister;
  readonly missing: ErrorCode;
  /** The partition that counts a sequenced producer's numbers. */
  readonly partition: number;
}

export type TargetPicker = (random: Random) => SendTarget;

interface Outgoing {
  readonly text: string;
  readonly aim: SendTarget;
  readonly message: MessageToSend;
  readonly removals: number;
  readonly mustExist: boolean;
}

interface OpenRequest {
  /** The messages that have no final response yet. */
  batch: readonly Outgoing[];
  readonly identity: SendIdentity;
}

const codeIn = (result: SendResult | undefined) => result && 'error' in result && result.error.code;

/**
 * The lowest sequence number in each partition among the open requests, which are in the order of
 * their numbers.
 */
function decidedBelow(open: ReadonlySet<OpenRequest>): Record<number, number> {
  const below: Record<number, number> = {};
  for (const { aim: target, message } of [...open].flatMap(({ batch }) => batch)) {
    below[target.partition] ??= message.sequence!;
  }
  return below;
}

/**
 * A client that sends batches to queues or topics. With sequence numbers or an Idempotency-Key, it
 * retries a batch until it gets a response. Otherwise it never retries.
 */
export class Producer implements Participant {
  readonly name: string;
  readonly #world: World;
  readonly #random: Random;
  readonly #habits: Habits;
  readonly #style: ProducerStyle;
  readonly #pickTarget: TargetPicker;
  readonly #sequences = new Map<number, number>();
  /** Whether some messages get a priority or their own retry options. */
  readonly #isPicky: boolean;
  /** The number of requests that are open at the same time. They may overtake each other. */
  readonly #openMax: number;
  #lives = 0;
  #sent = 0;
  #batches = 0;

  constructor(
    name: string,
    world: World,
    pickTarget: TargetPicker,
    random: Random,
    { habits, style }: { readonly habits: Habits; readonly style: ProducerStyle },
  ) {
    this.name = name;
    this.#pickTarget = pickTarget;
    this.#world = world;
    this.#random = random;
    this.#habits = habits;
    this.#style = style;
    this.#isPicky = random.chance(0.3);
    this.#openMax = style === 'sequenced' && random.chance(0.6) ? random.between(2, 4) : 1;
  }

  async run(): Promise<void> {
    while (!this.#world.isEnding) {
      await sleepRandomly(this.#world, this.#random, this.#habits.maxDelayMs);
      if (this.#world.isEnding) {
        return;
      }
      const open = new Set(Array.from({ length: this.#openMax }, () => this.#composeBatch()));
      await Promise.all([...open].map((request) => this.#deliver(request, open)));
    }
  }

  #composeBatch(): OpenRequest {
    const count = this.#random.between(1, this.#habits.batchMax);
    this.#batches += 1;
    return {
      batch: Array.from({ length: count }, () => this.#compose()),
      identity: this.#identity(),
    };
  }

  async #deliver(request: OpenRequest, open: Set<OpenRequest>): Promise<void> {
    const isOneOfMany = this.#openMax > 1;
    if (isOneOfMany) {
      await sleepRandomly(this.#world, this.#random, this.#habits.maxDelayMs);
    }
    for (let wasLost = false; ;) {
      const identity = isOneOfMany
        ? { ...request.identity, decidedBelow: decidedBelow(open) }
        : request.identity;
      const results = await this.#trySend(request.batch, identity);
      if (results === undefined && this.#style === 'plain') {
        for (const { text } of request.batch) {
          this.#world.ledger.sendUnknown(text);
        }
      }
      wasLost =
        results === undefined || !this.#handleResponse(request, results, wasLost) || wasLost;
      if (this.#style === 'plain' || request.batch.length === 0) {
        return;
      }
      await sleepRandomly(this.#world, this.#random, this.#habits.maxDelayMs);
    }
  }

  /**
   * Records the results. If all are final, only the messages that came too early stay in the
   * request.
   */
  #handleResponse(request: OpenRequest, results: readonly SendResult[], wasLost: boolean): boolean {
    const hasResponse = (_: unknown, index: number) => codeIn(results[index]) !== 'sequence_early';
    if (
      !this.#handleResults(request.batch.filter(hasResponse), results.filter(hasResponse), wasLost)
    ) {
      return false;
    }
    request.batch = request.batch.filter((one, index) => !hasResponse(one, index));
    return true;
  }

  #compose(): Outgoing {
    const { time, ledger } = this.#world;
    const aimed = this.#pickTarget(this.#random);
    const { queue, topic, target, register, partition } = aimed;
    const name = topic?.name ?? queue;
    const text = `${this.name}/${this.#sent++}`;
    const dueAt = this.#random.chance(0.15) ? time.now + this.#random.between(1, 3_000) : 0;
    const ttlMs = this.#random.chance(0.2) ? this.#random.between(1, 4_000) : 0;
    const sequence = this.#sequences.get(partition) ?? 0;
    if (this.#style === 'sequenced') {
      this.#sequences.set(partition, sequence + 1);
    }
    const id = this.#drawId(aimed);
    // A longest wait may make the message due at once.
    ledger.sendAsked(text, { target, dueAt: id.maxDelayMs ? 0 : dueAt, ...id, at: time.now });
    const headers = this.#random.chance(0.2) ? [{ name: 'n', value: text }] : [];
    const key = this.#random.chance(0.3) ? `key-${this.#random.between(0, 3)}` : '';
    return {
      text,
      aim: aimed,
      removals: register.removals(name),
      mustExist: register.existence(name) === 'present',
      message: {
        queue,
        topic,
        payload: new TextEncoder().encode(text),
        contentType: 'text/plain',
        headers,
        key,
        retain: topic !== undefined && key === '' && dueAt === 0 && this.#sent % 3 === 0,
        dueAt,
        ttlMs,
        ...id,
        ...(this.#isPicky &&
          this.#random.chance(0.4) && { priority: this.#random.pick([1, 5, 9]) }),
        ...(this.#isPicky &&
          this.#random.chance(0.2) && {
            maxAttempts: this.#random.between(1, 5),
            retryDelayMs: 200,
          }),
        sequence: this.#style === 'sequenced' ? sequence : undefined,
      },
    };
  }

  #drawId({ topic }: SendTarget): {
    dedupId: string | undefined;
    replace?: boolean;
    maxDelayMs?: number;
  } {
    const isUnique = this.#world.hasUniqueIds && topic === undefined;
    const dedupId = this.#random.chance(isUnique ? 0.7 : 0.15)
      ? `job-${this.#random.between(0, 4)}`
      : undefined;
    if (!isUnique || !dedupId) {
      return { dedupId };
    }
    const replace = this.#random.chance(0.6);
    return { dedupId, replace, ...(replace && this.#random.chance(0.2) && { maxDelayMs: 500 }) };
  }

  #identity(): SendIdentity {
    if (this.#style === 'sequenced') {
      return { producerId: `${this.name}-0123456789abcdef-${this.#lives}` };
    }
    return this.#style === 'keyed' ? { idempotencyKey: `${this.name}#${this.#batches}` } : {};
  }

  async #trySend(
    batch: readonly Outgoing[],
    identity: SendIdentity,
  ): Promise<readonly SendResult[] | undefined> {
    const { actor, ledger } = this.#world;
    const messages = batch.map(({ message }) => message);
    try {
      return await this.#world.call(
        `${this.name} sends ${batch.map(({ text }) => text).join(' ')}`,
        (router) => router.send(actor, messages, identity),
      );
    } catch (error) {
      const code = codeOf(error);
      if (!(error instanceof ResponseLost) && !(code !== undefined && isTransient(code))) {
        ledger.report(
          'unexpected error',
          `send: ${error instanceof Error ? (error.stack ?? error) : error}`,
        );
      }
      return undefined;
    }
  }

  /** Records the results. Returns whether all of them are final. */
  #handleResults(
    batch: readonly Outgoing[],
    results: readonly SendResult[],
    wasLost: boolean,
  ): boolean {
    const { ledger } = this.#world;
    if (results.length !== batch.length) {
      ledger.report(
        'unexpected error',
        `${batch.length} messages were sent and ${results.length} got a result`,
      );
      return true;
    }
    let isDecided = true;
    for (const [index, result] of results.entries()) {
      const outgoing = batch[index]!;
      if (!('error' in result)) {
        ledger.recordSendResult(outgoing.text, result);
      } else if (result.error.code === 'outcome_unknown') {
        ledger.sendUnknown(outgoing.text);
        isDecided = false;
      } else {
        isDecided = this.#handleRefusal(outgoing, result, wasLost) && isDecided;
      }
    }
    return isDecided;
  }

  #handleRefusal(
    outgoing: Outgoing,
    result: Extract<SendResult, { error: unknown }>,
    wasLost: boolean,
  ): boolean {
    const { ledger } = this.#world;
    const { code, detail } = result.error;
    if (code === 'unknown_producer') {
      this.#beginAnew();
    }
    if (!this.#isLegitimate(outgoing, code, wasLost)) {
      ledger.report('unexpected error', `${outgoing.text} was refused: ${code} ${detail ?? ''}`);
    }
    // A refused retry does not undo an earlier attempt whose response was lost.
    if (!wasLost) {
      ledger.recordSendResult(outgoing.text, result);
    } else {
      ledger.sendUnknown(outgoing.text);
    }
    return !wasLost || !isTransient(code) || code === 'limit_reached';
  }

  #beginAnew(): void {
    this.#lives += 1;
    this.#sequences.clear();
  }

  #isLegitimate(
    { aim: target, message, removals, mustExist }: Outgoing,
    code: string,
    wasLost: boolean,
  ): boolean {
    const name = message.topic?.name ?? message.queue;
    if (code === target.missing) {
      return !mustExist || target.register.removals(name) > removals;
    }
    if (code === 'expires_before_due') {
      return message.dueAt > 0;
    }
    if (code === 'queue_full') {
      return true;
    }
    // In a retry, a message that was refused at first has a lower number than the accepted ones.
    if (code === 'sequence_stale') {
      return wasLost;
    }
    // This partition has accepted nothing from the producer, and its numbers no longer start at 0.
    if (code === 'unknown_producer') {
      return true;
    }
    return isTransient(code as never);
  }
}
