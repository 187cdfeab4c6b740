import { limits } from '../../../../proto/limits.ts';
import type { ISettled } from '../../../../proto/log/protobuf-types.ts';
import { ResultDropPlan } from '../../results/result-drop-plan.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import { LeaderPart } from '../leader-part.ts';

/** A cut goes a thousandth below its limit. Otherwise each further ack would need an entry. */
const below = (limit: number): number => limit - Math.floor(limit / 1_000);

/**
 * On a low disk, a partition loses this share of its results in each period. The pause lets pruning
 * free their space, so that no more are lost than the disk needs.
 */
const diskCut = { share: 1 / 8, periodMs: 1_000 };

/**
 * Drops the kept results whose time is over, and the oldest ones at a limit (kept-results.ts). It
 * has no timer: the node asks at each pass of its maintenance, with the facts that only it knows.
 * One entry is uncommitted at a time, so each is planned from the committed state.
 */
export class ResultExpiry extends LeaderPart {
  override readonly isBackground = true;
  /** The history's age limit. Nothing expires by it until the node has named it. */
  #historyMs = Number.POSITIVE_INFINITY;
  #mustCheck = false;
  #isUncommitted = false;
  /** The bytes to which a low disk cuts the partition's results. */
  #diskTarget = Number.POSITIVE_INFINITY;
  #diskCutAt = Number.NEGATIVE_INFINITY;

  expire({ historyMs, lowDiskBytes }: InputOf<'expireResults'>): void {
    const { now, state } = this.leader;
    this.#historyMs = historyMs;
    if (lowDiskBytes === undefined) {
      this.#diskTarget = Number.POSITIVE_INFINITY;
    } else if (now - this.#diskCutAt >= diskCut.periodMs) {
      this.#diskCutAt = now;
      this.#diskTarget = Math.max(lowDiskBytes, state.results.bytes * (1 - diskCut.share));
    }

    this.#mustCheck = true;
    this.tick();
  }

  override onSettled(group: number, { kept }: ISettled): void {
    const { results } = this.leader.state;
    const queue = kept?.length ? results.queues.get(group) : undefined;
    if (queue !== undefined) {
      this.#mustCheck ||=
        queue.count > limits.queueResultsMax ||
        queue.bytes > limits.queueResultBytesMax ||
        results.count > limits.partitionResultsMax;
    }
  }

  override clockSet(byMs: number): void {
    this.#diskCutAt += byMs;
  }

  override tick(): void {
    if (!this.#mustCheck || this.#isUncommitted) {
      return;
    }

    const { leader } = this;
    const { drops, dropped } = this.#plan();
    // A full slice may have left due results behind.
    this.#mustCheck = dropped >= leader.sliceMax;
    if (drops.length === 0) {
      return;
    }

    this.#isUncommitted = true;
    const committed = () => {
      this.#isUncommitted = false;
    };
    // A store that has refused the entry gets it again at the next pass.
    const refused = () => {
      this.#isUncommitted = false;
      this.#mustCheck = false;
    };
    leader.pending.add(leader.append({ resultsDropped: { drops } }), committed, refused);
  }

  #plan(): ResultDropPlan {
    const { state, now, earliest, sliceMax } = this.leader;
    const { queueResultsMax, queueResultBytesMax, partitionResultsMax } = limits;
    const plan = new ResultDropPlan(state.results, now);

    // Due results make space first. A cut has no slice: it takes only about what the last commits
    // have added.
    const max = sliceMax + Math.max(0, state.results.count - partitionResultsMax);
    for (const [id, { oldest }] of state.results.queues) {
      const keepMs = state.groups.get(id)?.definition.keepResultsMs ?? this.#historyMs;
      if (oldest!.ackedAt <= earliest - keepMs) {
        plan.expire(id, earliest - keepMs, max);
      }
      if (plan.leftIn(id).count > queueResultsMax) {
        plan.cutQueue(id, 'count', below(queueResultsMax), 'queueResults');
      }
      if (plan.leftIn(id).bytes > queueResultBytesMax) {
        plan.cutQueue(id, 'bytes', below(queueResultBytesMax), 'queueBytes');
      }
    }

    if (plan.left.count > partitionResultsMax) {
      plan.cutLargest('count', below(partitionResultsMax), 'partitionResults');
    }
    if (plan.left.bytes > this.#diskTarget) {
      plan.cutLargest('bytes', this.#diskTarget, 'disk', sliceMax);
    }
    return plan;
  }
}
