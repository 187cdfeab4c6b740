import { now } from '../cluster/cluster-client.ts';

export const clientKinds = ['workers', 'senders', 'devices', 'REST'] as const;
export type ClientKind = (typeof clientKinds)[number];

/** A period between two times of `now()`. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** The successes of one client with one queue or topic. */
export class Progress {
  readonly kind: ClientKind;
  /** Names the client in a report, such as "a worker of q1". */
  readonly name: string;
  readonly #times: number[] = [];
  readonly #failures: { readonly at: number; readonly text: string }[] = [];

  constructor(kind: ClientKind, name: string) {
    this.kind = kind;
    this.name = name;
  }

  succeeded(at = now()): void {
    this.#times.push(at);
  }

  failed(error: unknown, at = now()): void {
    this.#failures.push({ at, text: String(error) });
  }

  hasSucceededSince(time: number): boolean {
    return (this.#times.at(-1) ?? Number.NEGATIVE_INFINITY) > time;
  }

  /** Splits a period at each success. */
  gapsIn({ from, to }: Period): Period[] {
    const starts = [from, ...this.#times.filter((at) => at > from && at < to)];
    return starts.map((start, index) => ({ from: start, to: starts[index + 1] ?? to }));
  }

  /** Names the client, and its last failure in a period. */
  describe({ from, to }: Period): string {
    const failure = this.#failures.findLast(({ at }) => at >= from && at <= to);
    return failure === undefined ? this.name : `${this.name} (${failure.text})`;
  }
}
