// The repair keys that depend on the verdict of a queue or subscription. Every view takes them from
// here, so a key does the same wherever the advice names it.

import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import type { AdvisedCommand } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { isWaitReason } from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import { isThrottling } from '../../../proto/shared/diagnosis/error-pattern.ts';
import type { Queue, Reason, Subscription } from '../../client/client.ts';
import type { FormValues } from '../../commands/command-form.ts';
import { type GroupName, groupClient } from '../messages/message-model.ts';
import { postponeAction } from '../messages/postpone-actions.ts';
import type { ScreenAction } from '../page.ts';
import { commandAction, runCommandForm } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { troublesIn } from './verdict-style.ts';

/** The reason why the messages of an error must not be retried all at once, if there is one. */
export const burstRefusal = (error: string): string | false =>
  isThrottling(error) && 'A retry would repeat the burst. Set a rate instead.';

/** `R` on a whole group. If only a blocked key is in trouble, it retries only the blocker. */
export function advisedRetry(
  screen: Screen,
  { noun, name }: GroupName,
  group: Queue | Subscription | undefined,
): ScreenAction {
  const troubles = troublesIn(group?.why ?? []);
  const factsOf = (wanted: string) => troubles.find(({ cause }) => cause === wanted)?.facts;
  const failure = factsOf('failing');
  const blocker = failure ? undefined : factsOf('blocked_key')?.message;

  return commandAction(screen, {
    command: `${noun} retry`,
    key: 'retry',
    label: `retry ${blocker ?? 'now'}`,
    inFooter: true,
    values: { name, id: String(blocker ?? '') },
    refusal: group?.retrying
      ? burstRefusal(String(failure?.error ?? ''))
      : `No message of ${name} waits for a retry.`,
  });
}

/**
 * `P` on a whole group. It postpones the culprits as the advice offers it, after a question with
 * the counts. Without an offer, it opens the form.
 */
export function advisedPostpone(
  screen: Screen,
  named: GroupName,
  group: Queue | Subscription | undefined,
): ScreenAction {
  const form = postponeAction(screen, named);
  if (!group?.why?.some(isWaitReason)) {
    return form;
  }

  const { key, label } = form;
  const run: ScreenAction['run'] = async (signal) => {
    const verdict = await groupClient(screen, named).why({ signal, compare: true, recorded: true });
    const advice = verdict.map((reason) => adviceOf(reason, named, undefined, verdict));
    const offer = advice.find((one) => one.key?.[0] === key)?.repair;
    if (offer === undefined) {
      return form.run(signal);
    }

    const values = { name: named.name, ...offeredValues(offer.command) };
    return runCommandForm(
      screen,
      { command: `${named.noun} postpone`, label, values, isJob: true },
      signal,
    );
  };
  return { key, label, name: 'postpone the culprits', changes: true, run };
}

/** The values of the form of `postpone` for the words of such a command. */
export function offeredValues(command: AdvisedCommand): FormValues {
  const after = (option: string) =>
    command.filter((_, index) => command[index - 1] === option).join('\n');
  return {
    search: after('--search'),
    or: after('--or'),
    whenIdle: command.includes('--when-idle') ? 'yes' : 'no',
    maxLeased: after('--max-leased'),
    rate: after('--rate'),
    for: after('--for'),
  };
}

/**
 * The field at which `O` opens the options: one that the advice names, or that allows the state.
 */
export function advisedOption(why: readonly Reason[]): string | undefined {
  const troubles = troublesIn(why);
  const fieldsOf = (reasons: readonly Reason[]) =>
    reasons.flatMap((reason) => adviceOf(reason, anyQueue, undefined, why).key?.[2] ?? []);

  const offer = troubles[0]?.allowWith;
  const allowance = offer && (offer.startsWith('--late-after') ? 'lateAfter' : 'allowFailures');
  return fieldsOf(troubles)[0] ?? allowance ?? fieldsOf(why)[0];
}

/**
 * The text above the form of `O`. The form may cover the diagnosis, so it repeats the findings that
 * an option repairs. Then it says how to declare the present state normal.
 */
export function optionsText(why: readonly Reason[]): string | undefined {
  const troubles = troublesIn(why);
  const adviceFor = (reason: Reason) => adviceOf(reason, anyQueue, undefined, why);
  const findings = troubles.filter((reason) => adviceFor(reason).key?.[0] === 'options');

  // An offer would not help if the worst trouble stayed.
  const allowed = troubles[0]?.allowWith ? troubles.filter((one) => !adviceFor(one).hidesHang) : [];
  const options = [...new Set(allowed.flatMap(({ allowWith }) => allowWith ?? []))].join(' and ');
  const offer = options && `If the present state is normal, set ${options}.`;

  return [...findings.map(({ sentence }) => sentence), offer].join(' ').trim() || undefined;
}
