import type {
  MessageToSend,
  SendIdentity,
  SendResult,
  SettleResult,
} from '../../../router/messages/message-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { AuditedCluster } from '../checks/audited.ts';
import { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { codeOf, ResponseLost } from '../world.ts';

/** Wait time of a receive, and duration of its leases. */
const waitMs = 1_000;
const leaseMs = 10_000;

interface Numbered {
  /** Position among the messages sent to the queue, from 1. */
  readonly number: number;
  readonly text: string;
  readonly message: MessageToSend;
}

interface Batch {
  readonly queue: string;
  readonly messages: readonly Numbered[];
  readonly identity: SendIdentity;
}

interface Held {
  readonly queue: string;
  readonly number: number;
  readonly lease: string;
}

/** State that the clients of a scenario share. */
export interface SharedState {
  readonly simulation: AuditedCluster;
  /** Queue → how many messages were composed for it. */
  readonly composed: Map<string, number>;
  trace(line: string): void;
}

/**
 * A client that a scenario drives. It writes each response to the trace and passes it to the
 * ledger.
 */
export class ScenarioClient {
  /** Shorter payloads are padded to this size. */
  payloadBytes = 0;
  readonly #name: string;
  readonly #story: SharedState;
  readonly #random = new Random(1);
  /** Unsettled deliveries, oldest first. */
  readonly #held: Held[] = [];
  #batch: Batch | undefined;
  /** The feed cursor. */
  #feed: string | undefined;
  /** The next producer sequence number. */
  #sequence = 0;

  constructor(name: string, story: SharedState) {
    this.#name = name;
    this.#story = story;
  }

  /** Sends `count` messages in one call. */
  async send(count: number, queue: string, node: SimulatedNode, isNumbered = false): Promise<void> {
    const batch = this.#compose(count, queue, isNumbered);
    this.#batch = batch;
    await this.#sendBatch(batch, node);
  }

  /** Repeats the last send. */
  async repeat(node: SimulatedNode): Promise<void> {
    await this.#sendBatch(this.#batch!, node);
  }

  /** Sends each message in its own call. Writes one trace line for all. */
  async sendOneByOne(count: number, queue: string, node: SimulatedNode): Promise<void> {
    const said = [];
    for (let sent = 0; sent < count; sent++) {
      const batch = this.#compose(1, queue, false);
      said.push(...(await this.#responsesOf(batch, node)));
      await this.#story.simulation.world.time.wait(20);
    }
    this.#trace(`sends to ${queue} through ${node.name}`, inRuns(said));
  }

  async receive(max: number, queue: string, node: SimulatedNode): Promise<void> {
    this.#trace(`receives of ${queue} at ${node.name}`, await this.#receive(max, queue, node));
  }

  /** Receives and acks `count` messages. Writes one trace line for all. */
  async take(count: number, queue: string, node: SimulatedNode): Promise<void> {
    const taken: Held[] = [];
    while (taken.length < count) {
      const said = await this.#receive(Math.min(7, count - taken.length), queue, node);
      const held = this.#held.splice(0);
      const responses = await this.#ack(held, node);
      if (responses.some(({ said: outcome }) => outcome !== 'acked')) {
        throw new Error(`${said}: ${inRuns(responses)}`);
      }
      taken.push(...held);
    }
    const all = taken
      .map(({ number }) => ({ number, said: 'acked' }))
      .sort((a, b) => a.number - b.number);
    this.#trace(`takes of ${queue} at ${node.name}`, inRuns(all));
  }

  async browse(queue: string, node: SimulatedNode): Promise<void> {
    const { actor } = this.#story.simulation.world;
    const what = `browses ${queue} at ${node.name}`;
    try {
      const query = { state: 'ready', limit: 100 } as const;
      const { items } = await this.#call('browses', node, (router) =>
        router.queues.browse(actor, queue, query),
      );
      this.#trace(
        what,
        inRuns(items.map(({ payload }) => ({ number: numberIn(payload), said: '' }))),
      );
    } catch (error) {
      this.#trace(what, saidOfError(error));
    }
  }

  /** Reads the feed from the last cursor, which may come from another node. */
  async watch(queue: string, node: SimulatedNode): Promise<void> {
    const { actor } = this.#story.simulation.world;
    const query = { queue, cursor: this.#feed, waitMs: this.#feed === undefined ? 0 : waitMs };
    const { signal } = new AbortController();
    const { cursor, gap, messages } = await this.#call('watches', node, (router) =>
      router.feed(actor, query, signal),
    );
    this.#feed = cursor;
    const seen = inRuns(messages.map(({ payload }) => ({ number: numberIn(payload), said: '' })));
    this.#trace(
      `watches ${queue} at ${node.name}`,
      `${gap ? 'a gap, ' : ''}${messages.length === 0 ? 'nothing' : seen}`,
    );
  }

  async deleteIfEmpty(queue: string, node: SimulatedNode): Promise<void> {
    const { actor } = this.#story.simulation.world;
    const what = `deletes ${queue} through ${node.name}`;
    try {
      await this.#call('deletes', node, (router) =>
        router.deleteQueue(actor, queue, { ifEmpty: true }),
      );
      this.#trace(what, 'done');
    } catch (error) {
      this.#trace(what, saidOfError(error));
    }
  }

  /** Deletes all messages of a queue. Resolves with whether that was confirmed. */
  async purge(queue: string, node: SimulatedNode): Promise<boolean> {
    const { actor, ledger } = this.#story.simulation.world;
    ledger.purgeAsked(queue);
    const purging = this.#call('purges', node, ({ queues }) => queues.purge(actor, queue, 'all'));
    const said = await purging.then(() => 'done', saidOfError);

    this.#trace(`purges ${queue} through ${node.name}`, said);
    return said === 'done';
  }

  /** Acks the oldest `count` deliveries. */
  async ack(count: number, node: SimulatedNode): Promise<void> {
    const held = this.#held.splice(0, count);
    this.#trace(`acks through ${node.name}`, inRuns(await this.#ack(held, node)));
  }

  #compose(count: number, queue: string, isNumbered: boolean): Batch {
    const { composed, simulation } = this.#story;
    const { ledger, time } = simulation.world;
    const first = composed.get(queue) ?? 0;
    composed.set(queue, first + count);
    const messages = Array.from({ length: count }, (_, index) => {
      const number = first + index + 1;
      const text = `${queue} ${number}`.padEnd(this.payloadBytes);
      ledger.sendAsked(text, { target: queue, dueAt: 0, dedupId: undefined, at: time.now });
      return {
        number,
        text,
        message: messageOf(queue, text, isNumbered ? this.#sequence++ : undefined),
      };
    });
    return {
      queue,
      messages,
      identity: isNumbered ? { producerId: `${this.#name}-0123456789abcdef` } : {},
    };
  }

  async #sendBatch(batch: Batch, node: SimulatedNode): Promise<void> {
    const said = await this.#responsesOf(batch, node);
    this.#trace(`sends to ${batch.queue} through ${node.name}`, inRuns(said));
  }

  async #responsesOf({ messages, identity }: Batch, node: SimulatedNode) {
    const { ledger, actor } = this.#story.simulation.world;
    const outgoing = messages.map(({ message }) => message);
    try {
      const results = await this.#call('sends', node, (router) =>
        router.send(actor, outgoing, identity),
      );
      for (const [index, result] of results.entries()) {
        ledger.recordSendResult(messages[index]!.text, result);
      }
      return results.map((result, index) => ({
        number: messages[index]!.number,
        said: saidOfSend(result),
      }));
    } catch (error) {
      const said = saidOfError(error);
      for (const { text } of messages) {
        ledger.sendUnknown(text);
      }
      return messages.map(({ number }) => ({ number, said }));
    }
  }

  /** Receives once and describes the result. */
  async #receive(max: number, queue: string, node: SimulatedNode): Promise<string> {
    const { ledger, actor, time } = this.#story.simulation.world;
    const request = { max, waitMs, leaseMs, consumer: this.#name };
    const askedAt = ledger.tick();
    try {
      const forever = new AbortController().signal;
      const deliveries = await this.#call('receives', node, ({ queues }) =>
        queues.receive(actor, queue, request, forever),
      );
      ledger.delivered(queue, deliveries, { askedAt, now: time.now, leaseMs });
      const said = deliveries.map(({ payload, lease, attempt }) => {
        const number = numberIn(payload);
        this.#held.push({ queue, number, lease });
        return { number, said: attempt === 1 ? '' : `attempt ${attempt}` };
      });
      return said.length === 0 ? 'nothing' : inRuns(said);
    } catch (error) {
      if (!(error instanceof ResponseLost && !error.wasReceived)) {
        ledger.receiveForgotten(queue, askedAt);
      }
      return saidOfError(error);
    }
  }

  async #ack(held: readonly Held[], node: SimulatedNode) {
    const { ledger, actor, time } = this.#story.simulation.world;
    if (held.length === 0) {
      return [];
    }
    const ack = held.map(({ lease }) => lease);
    for (const lease of ack) {
      ledger.settleAsked(lease, 'ack');
    }
    try {
      const { queue } = held[0]!;
      const results = await this.#call('acks', node, ({ queues }) =>
        queues.settle(actor, queue, { ack, nack: [], reject: [], extend: [], release: [] }),
      );
      for (const [index, result] of results.entries()) {
        ledger.recordSettleResult(ack[index]!, result, time.now);
      }
      return results.map((result, index) => ({
        number: held[index]!.number,
        said: saidOfSettling(result),
      }));
    } catch (error) {
      const said = saidOfError(error);
      return held.map(({ number }) => ({ number, said }));
    }
  }

  #call<T>(what: string, node: SimulatedNode, work: (router: Router) => Promise<T>): Promise<T> {
    return this.#story.simulation.clientCalls.call(
      `${this.#name} ${what}`,
      work,
      this.#random,
      node,
    );
  }

  #trace(what: string, said: string): void {
    this.#story.trace(`${this.#name} ${what}: ${said}`);
  }
}

function messageOf(queue: string, text: string, sequence: number | undefined): MessageToSend {
  const payload = new TextEncoder().encode(text);
  return { queue, payload, contentType: 'text/plain', headers: [], key: '', dueAt: 0, sequence };
}

function numberIn(payload: Uint8Array): number {
  return Number(new TextDecoder().decode(payload).split(' ', 2)[1]);
}

function saidOfSend(result: SendResult): string {
  if ('error' in result) {
    return result.error.code;
  }
  return result.duplicate ? 'known already' : 'confirmed';
}

function saidOfSettling(result: SettleResult): string {
  return 'error' in result ? result.error.code : result.outcome;
}

function saidOfError(error: unknown): string {
  const code = error instanceof ResponseLost ? 'no answer' : codeOf(error);
  if (code === undefined) {
    throw error;
  }
  return code;
}

interface SaidOf {
  readonly number: number;
  readonly said: string;
}

/** Groups consecutive numbers with the same result: `1-5 acked, 6 stale_lease, 7-9 acked`. */
function inRuns(all: readonly SaidOf[]): string {
  const runs: { first: number; last: number; said: string }[] = [];
  for (const { number, said } of all) {
    const run = runs.at(-1);
    if (run !== undefined && run.last + 1 === number && run.said === said) {
      run.last = number;
    } else {
      runs.push({ first: number, last: number, said });
    }
  }
  return runs.map(describeRun).join(', ');
}

function describeRun({
  first,
  last,
  said,
}: {
  readonly first: number;
  readonly last: number;
  readonly said: string;
}) {
  const numbers = first === last ? `${first}` : `${first}-${last}`;
  return said === '' ? numbers : `${numbers} ${said}`;
}
