import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { EffectOf, ReplyValue } from './input-and-effect-types.ts';

interface Pending {
  readonly offset: number;
  readonly committed: () => void;
  readonly aborted: (code: ErrorCode) => void;
  readonly response: PlainResponse | undefined;
}

/**
 * A reply that depends only on whether its entries commit. A node can still give it after it has
 * stepped down.
 */
export interface PlainResponse {
  readonly id: number;
  /** The offset of the first log entry whose commit the reply waits for. */
  readonly first: number;
  readonly last: number;
  readonly committed: () => ReplyValue;
  readonly refused: (code: ErrorCode) => ReplyValue;
}

/** Callbacks that wait for entries to be committed, in log order. */
export class CommitWaiters {
  readonly #reply: (id: number, value: ReplyValue) => void;
  readonly #pending: Pending[] = [];
  /** The index of the first callback that still waits. The earlier ones have run. */
  #head = 0;

  constructor(reply: (id: number, value: ReplyValue) => void) {
    this.#reply = reply;
  }

  /**
   * Calls `committed` when the log entry at `offset` commits, or `aborted` on a rollback or
   * step-down, in order of registration. With `response`, a step-down keeps that client reply open
   * instead of aborting.
   */
  add(
    offset: number,
    committed: () => void,
    aborted: Pending['aborted'] = committed,
    response?: PlainResponse,
  ): void {
    const last = this.#head < this.#pending.length ? this.#pending.at(-1)!.offset : -1;
    this.#pending.push({ offset: Math.max(offset, last), committed, aborted, response });
  }

  respond(response: PlainResponse): void {
    const { id, last, committed, refused } = response;
    this.add(
      last,
      () => this.#reply(id, committed()),
      (code) => this.#reply(id, refused(code)),
      response,
    );
  }

  commit(highWatermark: number): void {
    while (this.#head < this.#pending.length && this.#pending[this.#head]!.offset < highWatermark) {
      const pending = this.#pending[this.#head]!;
      this.#head += 1;
      pending.committed();
    }

    // While some callbacks still wait, the finished ones are removed only in large batches.
    if (this.#head < 1024 && this.#head < this.#pending.length) {
      return;
    }
    this.#pending.splice(0, this.#head);
    this.#head = 0;
  }

  abort(from: number, code: ErrorCode): void {
    const first = this.#pending.findIndex(
      (pending, index) => index >= this.#head && pending.offset >= from,
    );
    if (first < 0) {
      return;
    }

    for (const pending of this.#pending.splice(first)) {
      pending.aborted(code);
    }
  }

  /**
   * Stops waiting for commits when leadership is lost, although the entries may still commit.
   * Replies that depend only on the commit are returned as `undecided`. The rest fail with
   * `outcome_unknown`.
   */
  stepDown(leaderEpoch: number): EffectOf<'undecided'>[] {
    const waiting = this.#pending.splice(0).slice(this.#head);
    const undecided: EffectOf<'undecided'>[] = [];
    for (const { response, aborted } of waiting) {
      if (response === undefined) {
        aborted('outcome_unknown');
      } else {
        undecided.push(undecidedEffect(response, leaderEpoch));
      }
    }
    this.#head = 0;
    return undecided;
  }
}

function undecidedEffect(
  { id, first, last, committed, refused }: PlainResponse,
  leaderEpoch: number,
) {
  return {
    type: 'undecided',
    id,
    leaderEpoch,
    first,
    last,
    committed: committed(),
    lost: refused('partition_unavailable'),
    unknown: refused('outcome_unknown'),
  } as const;
}
