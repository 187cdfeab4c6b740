import {
  type GroupTrouble,
  inheritedTrouble,
} from '../../core/diagnosis/incidents/incident-lifecycle.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';

/**
 * The present trouble of the groups that have their first partition here. It begins with the stored
 * open incidents, and ends with the leader's term. Surveys update it, and the metrics show it.
 */
export class TroubleTracker {
  static readonly #byTerm = new WeakMap<object, TroubleTracker>();
  /** The groups by id. One that is known to be healthy has no entry. */
  readonly groups = new Map<number, GroupTrouble>();
  readonly leaderSince: number;
  /** The date at which the last finished survey began, or 0. */
  surveyedAt = 0;

  /** The trouble in a partition that this node leads. */
  static of(runner: QueueRunner): TroubleTracker {
    return TroubleTracker.#byTerm.getOrInsertComputed(
      runner.machine!,
      () => new TroubleTracker(runner),
    );
  }

  /** The trouble of a group, if a survey of this leader has found any. */
  static known(leader: object | undefined, id: number): GroupTrouble | undefined {
    return leader && TroubleTracker.#byTerm.get(leader)?.groups.get(id);
  }

  private constructor({ machine, log }: QueueRunner) {
    this.leaderSince = machine!.activity.since;
    for (const group of log.state.incidents.groups) {
      this.set(group.id, inheritedTrouble(group, this.leaderSince));
    }
  }

  get(id: number): GroupTrouble {
    const at = this.surveyedAt;
    return this.groups.get(id) ?? { at, causes: [], incidents: [], isUnsure: at === 0 };
  }

  set(id: number, trouble: GroupTrouble): void {
    const { isUnsure, causes, incidents, ended = [], starts = [] } = trouble;
    if (isUnsure || causes.length + incidents.length + ended.length + starts.length > 0) {
      this.groups.set(id, trouble);
    } else {
      this.groups.delete(id);
    }
  }

  /**
   * Keeps the last state of a group that could not be judged, and adds the reason if it is known.
   */
  setUnsure(id: number, ...causes: string[]): void {
    const last = this.get(id);
    this.set(id, { ...last, causes: [...new Set([...last.causes, ...causes])], isUnsure: true });
  }
}
