import type { EffectOf, ReplyValue } from '../../core/partition/partition-input.ts';
import type { ReplicaLog } from '../../core/replica/replica-log.ts';

/** After that nobody is kept waiting: a request has its own time-outs, and who is told that nobody knows can look itself. */
const waitMs = 2_000;

type Undecided = EffectOf<'undecided'> & { readonly until: number };

/**
 * What a leader owes that another one has replaced. Its copy learns as a follower which of its entries are committed: an
 * offset belongs to one leader epoch in the end, and a leader appends no two entries at the same place that others may have.
 */
export class UndecidedAnswers {
  #undecided: Undecided[] = [];

  get isEmpty(): boolean {
    return this.#undecided.length === 0;
  }

  add(effect: EffectOf<'undecided'>, now: number): void {
    this.#undecided.push({ ...effect, until: now + waitMs });
  }

  /** Hands over each answer that is known by now, or has been waited for long enough. */
  decide(log: Pick<ReplicaLog, 'epochs' | 'highWatermark'>, now: number, answer: Answer): void {
    if (this.isEmpty) return;
    const open: Undecided[] = [];
    for (const one of this.#undecided.splice(0)) {
      const value = answerOf(one, log) ?? (now >= one.until ? one.unknown : undefined);
      if (value === undefined) open.push(one);
      else answer(one.id, value);
    }
    this.#undecided = open;
  }

  giveUp(answer: Answer): void {
    for (const { id, unknown } of this.#undecided.splice(0)) answer(id, unknown);
  }
}

type Answer = (id: number, value: ReplyValue) => void;

function answerOf(
  { leaderEpoch, first, last, committed, lost, unknown }: Undecided,
  { epochs, highWatermark }: Pick<ReplicaLog, 'epochs' | 'highWatermark'>,
): ReplyValue | undefined {
  if (highWatermark > first && epochs.at(first) !== leaderEpoch) return lost;
  if (highWatermark <= last) return undefined;
  return epochs.at(last) === leaderEpoch ? committed : unknown;
}
