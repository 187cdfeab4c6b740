// The answer to "who makes the messages wait?". It tells what was seen, and never that one thing
// caused another.

/** One result of comparing the waiting or the running messages with earlier ones. */
export interface WaitFinding {
  /**
   * - `flood`: arrivals rose, and the messages that `search` selects explain most of the rise.
   * - `slow`: the jobs that `search` selects take more of the workers' time than before, or are
   *   held too long.
   * - `worker`: the slow jobs are those of one worker or host, whatever their messages are.
   * - `alike`: no kind of message explains the change, so none is named.
   * - `uncompared`: there was nothing to compare with. `search`, if present, selects what most
   *   messages share.
   */
  readonly kind: 'flood' | 'slow' | 'worker' | 'alike' | 'uncompared';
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
  /** For slow jobs: the time that one of them takes, in ms. */
  readonly runMs?: number;
  /** For a flood: the user who sent most of it. */
  readonly sender?: string;
  readonly sentence: string;
}

export type Culprit = WaitFinding & { readonly search: string };

/** The strongest finding of a reason that names a culprit. */
export const culpritOf = ({
  findings = [],
}: {
  readonly findings?: readonly WaitFinding[];
}): Culprit | undefined =>
  findings.find(
    (finding): finding is Culprit => finding.kind === 'flood' || finding.kind === 'slow',
  );
