interface TrimmedLog {
  readonly floor: number;
  readonly state: { readonly trimmed: number };
}

/**
 * The offset from which the log's history is complete: no later entry was pruned or left out of a
 * snapshot.
 */
export const historyStartOf = ({ floor, state }: TrimmedLog): number =>
  Math.max(floor, state.trimmed);
