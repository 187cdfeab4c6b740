// The answer to "who makes the messages wait?". It reports what was seen, and never that one thing
// caused another.

/** One result of comparing the waiting or the running messages with earlier ones. */
export interface WaitFinding {
  /**
   * - `priority`: the jobs from `priority` upwards starve the others, which `search` selects.
   * - `flood`: arrivals rose, and the messages that `search` selects explain most of the rise.
   * - `slow`: the jobs that `search` selects take more of the workers' time than before, or are
   *   leased for too long.
   * - `worker`: the slow jobs are those of one worker or host, whatever their messages are. Or
   *   the `workers` have jobs and finish none, and `search` selects what those jobs share.
   * - `alike`: no kind of message explains the change, so none is named.
   * - `uncompared`: there was nothing to compare with. `search`, if present, selects the
   *   messages that the sentence describes. They are not accused.
   */
  readonly kind: 'priority' | 'flood' | 'slow' | 'worker' | 'alike' | 'uncompared';
  /** The state of the messages that were counted. */
  readonly state: 'ready' | 'leased';
  readonly search?: string;
  /** The number of counted messages that match `search`. */
  readonly having?: number;
  /**
   * The number of messages that were counted. `isSample` is false if these were all messages in the
   * state.
   */
  readonly of: number;
  readonly isSample: boolean;
  /** For a flood: whether such messages still arrive much faster than before. */
  readonly goesOn?: boolean;
  /** For a flood: true if it delays nobody, as no other message waits, or all of them go first. */
  readonly isAlone?: boolean;
  /** For the kind `priority`: the lowest priority of the jobs that starve the others. */
  readonly priority?: number;
  /** For a culprit in a queue that uses priorities: the lowest priority of the other messages. */
  readonly othersPriority?: number;
  /** For a culprit: true if nearly all its messages have a priority above `othersPriority`. */
  readonly isUrgent?: boolean;
  /** For slow jobs: the number of jobs that the workers run at once. */
  readonly slots?: number;
  /** For slow jobs: the time that one of them takes, in ms. */
  readonly runMs?: number;
  /** The names of the workers that have jobs and finish none, at most ten. */
  readonly workers?: readonly string[];
  /** For a flood: the user who sent most of it. */
  readonly sender?: string;
  readonly sentence: string;
}

export type WaitCulprit = WaitFinding & { readonly search: string };

type Verdict = readonly { readonly findings?: readonly WaitFinding[] }[];

/** The findings of a verdict. Only its worst reason for a wait has them, but they explain all. */
export const waitFindingsIn = (verdict: Verdict): WaitFinding[] =>
  verdict.flatMap(({ findings = [] }) => findings);

/** The findings of a verdict that name a culprit, the strongest first. */
export const culpritsIn = (verdict: Verdict): WaitCulprit[] =>
  waitFindingsIn(verdict).filter(
    (finding): finding is WaitCulprit => finding.kind === 'flood' || finding.kind === 'slow',
  );

/** The finding of a verdict that names a priority which starves the lower ones. */
export const starvationIn = (verdict: Verdict): WaitFinding | undefined =>
  waitFindingsIn(verdict).find(({ kind }) => kind === 'priority');

/** The strongest finding of a reason that names a priority or a culprit. */
export const culpritOf = (reason: Verdict[number]): WaitFinding | undefined =>
  starvationIn([reason]) ?? culpritsIn([reason])[0];

/** The search term for the messages with a priority of at most `max`. */
export const priorityTerm = (max: number): string => `priority:${max === 0 ? 0 : `0..${max}`}`;
