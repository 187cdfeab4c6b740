import { EventEmitter } from 'node:events';

/**
 * Records the sends, deliveries and acks that clients saw during a crash test.
 * Checks these guarantees from that record alone:
 *
 * 1. A confirmed message is delivered with the id in its receipt.
 * 2. No message has two ids, and no two messages share an id.
 * 3. A message is never delivered after its ack was confirmed.
 * 4. Every delivered message was sent to that queue with that payload, and was not refused.
 * 5. After the queues are drained, an ack was sent for every confirmed message. A delivery alone is
 *    not enough.
 */
export class StormLedger extends EventEmitter<{ confirmed: []; acked: [] }> {
  readonly #sentTo = new Map<number, string>();
  readonly #receipts = new Map<number, string>();
  readonly #ids = new Map<number, string>();
  readonly #numbers = new Map<string, number>();
  readonly #refused = new Set<number>();
  readonly #delivered = new Set<string>();
  readonly #acking = new Set<string>();
  readonly #acked = new Set<string>();
  readonly #violations: string[] = [];

  /** Records that message number `n` is about to be sent. */
  sending(n: number, queue: string): void {
    this.#sentTo.set(n, queue);
  }

  /** Records that the broker confirmed message number `n` with this id. */
  confirmed(n: number, id: string): void {
    this.#receipts.set(n, id);
    this.#link(n, id, 'was confirmed');
    this.emit('confirmed');
  }

  /** Records that the broker permanently refused message number `n`. */
  refused(n: number): void {
    this.#refused.add(n);
  }

  delivered(queue: string, id: string, payload: unknown): void {
    const n = numberIn(payload);
    const sentTo = n === undefined ? undefined : this.#sentTo.get(n);
    if (n === undefined || sentTo === undefined) {
      this.#violations.push(
        `${id} came out of ${queue} and nobody sent it: ${JSON.stringify(payload)}`,
      );
      return;
    }
    if (sentTo !== queue) {
      this.#violations.push(`message ${n} was sent to ${sentTo} and came out of ${queue}`);
    }
    if (this.#acked.has(id)) {
      this.#violations.push(`message ${n} (${id}) came out after its ack was confirmed`);
    }
    this.#delivered.add(id);
    this.#link(n, id, 'came out');
  }

  /**
   * Records that an ack is about to be sent. From now on the message may be gone, even without a
   * response.
   */
  acking(id: string): void {
    this.#acking.add(id);
  }

  /** Records that the broker confirmed the ack of this message. */
  ackConfirmed(id: string): void {
    this.#acked.add(id);
    this.emit('acked');
  }

  get confirmedCount(): number {
    return this.#receipts.size;
  }

  get ackedCount(): number {
    return this.#acked.size;
  }

  /** The number of distinct messages of a queue that were confirmed or delivered. */
  countOf(queue: string): number {
    return [...this.#ids.keys()].filter((n) => this.#sentTo.get(n) === queue).length;
  }

  /** Lists the broken delivery guarantees. Call it after the queues are drained. */
  violations(): string[] {
    const missing = [...this.#receipts]
      .filter(([, id]) => !this.#delivered.has(id))
      .map(([n, id]) => `message ${n} was confirmed as ${id} and never came out`);
    const undead = [...this.#refused]
      .filter((n) => this.#ids.has(n))
      .map((n) => `message ${n} was refused and came out as ${this.#ids.get(n)}`);
    return [...this.#violations, ...missing, ...undead];
  }

  /**
   * Lists confirmed messages that no consumer tried to ack. Once the queues are drained, these
   * count as lost, even if they were delivered before.
   */
  unsettled(): string[] {
    return [...this.#receipts]
      .filter(([, id]) => !this.#acking.has(id))
      .map(([n, id]) => `message ${n} (${id}) was confirmed and is gone without an ack`);
  }

  #link(n: number, id: string, how: string): void {
    const knownId = this.#ids.get(n) ?? id;
    const knownNumber = this.#numbers.get(id) ?? n;
    if (knownId !== id) {
      this.#violations.push(`message ${n} ${how} as ${id} although it is ${knownId}`);
    }
    if (knownNumber !== n) {
      this.#violations.push(`${id} ${how} as message ${n} although it is message ${knownNumber}`);
    }
    this.#ids.set(n, knownId);
    this.#numbers.set(id, knownNumber);
  }
}

/**
 * Builds a payload from a message number and text derived from it, so that corruption is
 * detectable.
 */
export function payloadOf(n: number): { readonly n: number; readonly text: string } {
  return { n, text: `${n}·`.repeat(1 + (n % 40)) };
}

function numberIn(payload: unknown): number | undefined {
  if (
    typeof payload !== 'object' ||
    payload === null ||
    !('n' in payload) ||
    typeof payload.n !== 'number'
  ) {
    return undefined;
  }
  return JSON.stringify(payload) === JSON.stringify(payloadOf(payload.n)) ? payload.n : undefined;
}
