import { earlierRulesText } from '../../../proto/shared/diagnosis/groups/postponed-messages.ts';
import type { Queue, Subscription } from '../../client/client.ts';
import { thousandsText } from '../../text/number-text.ts';
import { ruleText } from '../../text/postponement-text.ts';
import type { ScreenAction } from '../page.ts';
import { commandAction } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { type GroupName, groupClient } from './message-model.ts';

/** The action that opens the form of `postpone`. It suggests the `values`. */
export function postponeAction(
  screen: Screen,
  { noun, name }: GroupName,
  values: { readonly search?: string } = {},
): ScreenAction {
  return commandAction(screen, {
    command: `${noun} postpone`,
    key: 'postpone',
    label: 'postpone',
    values: { name },
    form: {
      title: `Postpone messages of ${name}`,
      text: 'With only a search, its matches do not run at all for an hour.',
      values,
      focus: values.search ? 'whenIdle' : 'search',
    },
    refusal: name === '' && 'No queue or subscription is selected.',
    isJob: true,
  });
}

/** The action that undoes a postponement. */
export function undoPostponeAction(
  screen: Screen,
  { noun, name }: GroupName,
  group?: Queue | Subscription,
): ScreenAction {
  return commandAction(screen, {
    command: `${noun} retry`,
    name: `${noun} retry --postponed`,
    key: 'undoPostpone',
    label: 'undo postpone',
    inFooter: true,
    values: { name, postponed: 'yes' },
    refusal: !group?.postponed && !group?.postponeRule && 'Nothing is postponed.',
    isJob: true,
  });
}

/**
 * The lines about the postponed messages of a group and its rule. Only readers get the rule's
 * searches.
 */
export function postponementFacts(
  screen: Screen,
  named: GroupName,
  group: Queue | Subscription,
): string[] {
  const { postponed, postponeRule } = group;
  const earlier = earlierRulesText(group.postponedEarlier);
  const count = postponed
    ? [`${thousandsText(postponed)} of the scheduled are postponed${earlier}`]
    : [];
  if (postponeRule === undefined) {
    return count;
  }
  const key = `postponement ${named.noun} ${named.name} ${postponeRule.since}`;
  const { value } = screen.read(key, (call) => groupClient(screen, named).postponement(call), {
    everyMs: 60_000,
  });
  const rule = { ...postponeRule, search: value?.rule?.search, or: value?.rule?.or };
  return [`postpones ${ruleText(rule, screen.connection.now())}`, ...count];
}
