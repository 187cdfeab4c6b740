import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCatalogue, isErrorCode } from '../../../../proto/error-catalogue.ts';
import { messagePaths } from '../../../../proto/http/paths.ts';
import type { Random } from '../../simulation/random.ts';
import { type ClusterClient, now, type RestResponse } from './cluster-client.ts';
import type { History, Send } from './history.ts';

/**
 * The destination of a batch: its address fields, and the queues or subscriptions that should
 * receive it.
 */
interface Destination {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly groups: readonly string[];
  /** The key of the producer's sequence counter. Each partition has its own counter. */
  readonly counter: string;
}

/** A queue or topic that test producers send to. */
export interface Stream {
  readonly name: string;
  readonly destination: (random: Random) => Destination;
}

export interface ProducerOptions {
  readonly client: ClusterClient;
  readonly history: History;
  readonly stream: Stream;
  readonly random: Random;
}

interface Batch {
  readonly destination: Destination;
  readonly messages: readonly { readonly payload: string; readonly sequence: number }[];
}

/** The timeout of a send, after which another node is tried. A frozen node never responds. */
const timeoutMs = 2_500;
const delaysMs = { failed: 60, nobody: 100 };
let producers = 0;

/**
 * An idempotent test producer. It retries each batch unchanged, through any node, until the outcome
 * is known.
 */
export class Producer {
  readonly #options: ProducerOptions;
  readonly #name = `p${++producers}`;
  #id = newId();
  #count = 0;
  #roundRobin: number;
  #batch: Batch | undefined;
  #isEnding = false;
  #deadline: AbortSignal | undefined;
  readonly #next = new Map<string, number>();
  #running: Promise<void> | undefined;

  constructor(options: ProducerOptions) {
    this.#options = options;
    this.#roundRobin = options.random.between(0, 100);
  }

  run(sendDelayMs: number): Promise<void> {
    this.#running = this.#run(sendDelayMs);
    return this.#running;
  }

  /** Stops the producer. Returns the payloads whose outcome is still unknown at the deadline. */
  async end(deadline: AbortSignal): Promise<string[]> {
    this.#isEnding = true;
    this.#deadline = deadline;
    await this.#running;
    return this.#batch?.messages.map(({ payload }) => payload) ?? [];
  }

  async #run(sendDelayMs: number): Promise<void> {
    const { random } = this.#options;
    while (!this.#deadline?.aborted) {
      if (this.#batch === undefined && this.#isEnding) {
        return;
      }
      this.#batch ??= this.#newBatch();
      const isDecided = await this.#send(this.#batch);
      if (isDecided) {
        this.#batch = undefined;
      } else {
        this.#roundRobin += 1;
      }
      await sleep(isDecided ? random.between(1, sendDelayMs) : delaysMs.failed);
    }
  }

  #newBatch(): Batch {
    const { stream, random } = this.#options;
    const destination = stream.destination(random);
    const from = this.#next.get(destination.counter) ?? 0;
    const messages = Array.from({ length: random.between(1, 4) }, (_, index) => {
      return { payload: payloadOf(`${this.#name}-${++this.#count}`), sequence: from + index };
    });
    this.#next.set(destination.counter, from + messages.length);
    return { destination, messages };
  }

  /**
   * Sends a batch once and records the results. Returns whether every message was confirmed or
   * permanently refused.
   */
  async #send(batch: Batch): Promise<boolean> {
    const { client } = this.#options;
    const node = client.nodeFor(this.#roundRobin);
    if (node === undefined) {
      await sleep(delaysMs.nobody);
      return false;
    }
    const { destination, messages } = batch;
    const body = {
      producerId: this.#id,
      messages: messages.map((message) => ({ ...destination.fields, ...message })),
    };
    const askedAt = now();
    const response = await client
      .ask(node, { method: 'POST', path: messagePaths.all, body, timeoutMs })
      .catch(codeOf);
    const respondedAt = now();
    const sends = messages.map(({ payload }, index): Send => {
      return {
        payload,
        groups: destination.groups,
        via: node.name,
        askedAt,
        respondedAt,
        ...outcomeOf(response, index),
      };
    });
    this.#options.history.sends.push(...sends);
    // A refused message leaves a gap in the sequence numbers, so continue under a new producer id.
    if (sends.some(({ outcome }) => outcome === 'refused')) {
      this.#beginAnew();
    }
    return sends.every(({ outcome }) => outcome !== 'open');
  }

  #beginAnew(): void {
    this.#id = newId();
    this.#next.clear();
  }
}

function codeOf(error: unknown): string {
  return `no answer: ${(error as Error).name}`;
}

function outcomeOf(
  response: RestResponse | string,
  index: number,
): Pick<Send, 'outcome' | 'id' | 'code'> {
  if (typeof response === 'string') {
    return { outcome: 'open', code: response };
  }
  const result = response.body.results?.[index];
  if (result?.id !== undefined) {
    return { outcome: 'confirmed', id: result.id };
  }
  const code = String(result?.error?.code ?? response.body.code);
  const isPassing =
    response.status === 401 || (isErrorCode(code) && errorCatalogue[code].retryable);
  return { outcome: isPassing ? 'open' : 'refused', code };
}

function newId(): string {
  return randomBytes(12).toString('base64url');
}

/** Builds a payload that repeats the message's name, so that corruption is detectable. */
function payloadOf(name: string): string {
  return `${name} ${`${name}·`.repeat(1 + (name.length % 7) * 4)}`;
}
