// Rewords the findings of a record for a live response, whose counts they must not contradict.
import type { FailureCause } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { withoutCount } from '../../../../proto/shared/diagnosis/comparison/sample-proportion-text.ts';
import type { WaitFinding } from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';

const asEarlier = <Finding extends { readonly sentence: string }>(finding: Finding): Finding => ({
  ...finding,
  sentence: `Earlier: ${finding.sentence}`,
});

/** The recorded culprits of a cause that has `count` messages now. */
export function rewordStoredCulprits(
  recorded: FailureCause,
  count: number,
): Pick<FailureCause, 'compared' | 'shared' | 'workers'> {
  const { compared, shared, workers } = recorded;
  if (count === recorded.count) {
    return { compared, shared, workers };
  }

  return {
    compared: { ...compared, isSample: true },
    shared: shared.map((value) => {
      const share = { having: value.failed, of: compared.failed };
      return { ...value, sentence: withoutCount(value.sentence, share, 'failed') };
    }),
    workers: workers.map(asEarlier),
  };
}

/** A recorded finding of a wait, for a group that has `leased` running jobs now. */
export function rewordStoredFinding(finding: WaitFinding, leased: number): WaitFinding {
  const { state, sentence, having = 0, of, workers } = finding;
  if (state === 'leased') {
    const counted = workers ? of : having;
    return counted > leased ? asEarlier(finding) : finding;
  }

  return having === 0
    ? finding
    : { ...finding, isSample: true, sentence: withoutCount(sentence, { having, of }, state) };
}
