// The keys of an incident. Each acts on the incident's own messages and queues.

import type { AdvisedKey } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { clientRowOf } from '../../../proto/shared/diagnosis/client-causes.ts';
import { groupCount, groupKey } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { topicDedupFactsOf } from '../../../proto/shared/diagnosis/topic-dedup-cause.ts';
import type { AffectedGroup, BrokerCause } from '../../client/client.ts';
import { adviceOfBroker, groupNameOf } from '../../operations/diagnosis/add-findings-to-cause.ts';
import { causesInGroup } from '../../operations/diagnosis/current-incidents.ts';
import {
  buildIncidentReport,
  type IncidentReport,
} from '../../operations/diagnosis/incident-report.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import type { PollCall, PollResult } from '../data-poller.ts';
import { openDeadLetters } from '../messages/dead-letters.ts';
import { redriveMany } from '../messages/repair-actions.ts';
import type { ScreenAction } from '../page.ts';
import { type CommandUse, commandAction } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import {
  fetchGroup,
  groupActions,
  type ListedGroup,
} from '../views/queues/queues-and-subscriptions.ts';
import { showResource } from '../views/resource-page.ts';
import { burstRefusal } from './advised-actions.ts';
import { isClusterCause } from './poll-current-incidents.ts';
import { readComparedReasons, readComparison } from './poll-message-comparison.ts';
import type { IncidentRow } from './stable-incident-rows.ts';

/** Reads the counts and the verdict of an incident's queue or subscription. */
export function readGroup(
  screen: Screen,
  group?: AffectedGroup,
): PollResult<ListedGroup> | undefined {
  const fetch = (call: PollCall) => fetchGroup(screen.client, groupNameOf(group!), call);
  return group && screen.read(`group ${groupKey(group)}`, fetch, { delayMs: 60 });
}

/** Whether an incident has several queues or subscriptions, each with its own findings. */
export const hasGroupChoice = (row: IncidentRow): boolean =>
  groupCount(row) > 1 && !adviceOfBroker(row.causes[0]!);

/** Reads the report on an incident in its chosen queue or subscription. */
export function readIncidentReport(screen: Screen, row: IncidentRow): IncidentReport {
  const { group, causes } = row;
  if (group === undefined || adviceOfBroker(causes[0]!)) {
    return buildIncidentReport(row, group, []);
  }

  // Only a comparison finds the failures of one unhealthy worker, and the live verdict is newer.
  const named = groupNameOf(group);
  const compared = readComparison(screen, named).value ?? [];
  const live = readComparedReasons(screen, named, readGroup(screen, group)?.value?.why ?? []);
  return buildIncidentReport(row, group, [...new Set([...live, ...compared])]);
}

/** The actions that repair an incident. The first is the one that its advice names. */
export function incidentRepairs(screen: Screen, row: IncidentRow): ScreenAction[] {
  const errors = causesInGroup(row, row.group).filter(({ kind }) => kind === 'error');
  const ofErrors = errors.flatMap((cause) => errorRepairs(screen, cause));
  const advised = readIncidentReport(screen, row).advice.flatMap(
    ({ key }) => ofErrors.find((action) => action.key === key?.[0]) ?? onGroup(screen, row, key),
  );

  const all = [...advised, ...ofErrors];
  return all.filter(({ key }, index) => index === all.findIndex((action) => action.key === key));
}

/** The action of an advised key on the chosen queue or subscription, if it works now. */
function onGroup(screen: Screen, row: IncidentRow, [key, , field]: Partial<AdvisedKey> = []) {
  const action: (ScreenAction & Partial<CommandUse>) | undefined = actionsOnGroup(screen, row).find(
    (one) => key !== undefined && one.key === key && !one.refusal,
  );
  if (action === undefined) {
    return [];
  }

  const where = groupCount(row) > 1 ? ` in ${row.group!.name}` : '';
  const shown = { ...action, inFooter: true, label: action.label + where };
  if (field === undefined) {
    return [shown];
  }

  // Another incident of the same queue may name another option.
  const form = { ...action.form, focus: field };
  return [commandAction(screen, { ...shown, command: action.command!, form })];
}

/**
 * All actions on an incident. One with a single queue also has the other keys of that queue. Any
 * other has only the keys that cannot be mistaken for a repair of the incident.
 */
export function incidentActions(screen: Screen, row: IncidentRow): ScreenAction[] {
  const repairs = incidentRepairs(screen, row);
  const hasAllKeys = groupCount(row) === 1;
  const others = actionsOnGroup(screen, row)
    .filter(({ key }) => hasAllKeys || key === 'options' || key === 'undoPostpone')
    .filter(({ key }) => !repairs.some((repair) => repair.key === key));
  return [...repairs, openIncidentAction(screen, row), ...others];
}

/** The action that opens the view with more about an incident. */
export function openIncidentAction(screen: Screen, { causes, group }: IncidentRow): ScreenAction {
  const cause = causes[0]!;
  const { kind, facts } = cause;
  const open = (label: string, run: () => void): ScreenAction => ({
    key: 'open',
    label,
    inFooter: true,
    run,
  });
  if (kind === 'quota_full') {
    return open('see the quota', () => screen.show('users', String(facts.user)));
  }
  if (topicDedupFactsOf(cause)) {
    return open('see the topic', () => showResource(screen, 'topic', String(facts.topic)));
  }
  if (facts.client !== undefined) {
    const name = `${facts.clientUser}/${facts.client}`;
    return open('see the device', () => screen.show('clients', name));
  }
  if (clientRowOf(kind) !== undefined) {
    return open('see the user', () => screen.show('users', facts.clientUser?.toString()));
  }
  if (isClusterCause(cause) || group === undefined) {
    return open('see the nodes', () => screen.show('cluster', facts.node?.toString()));
  }
  const { noun, name } = groupNameOf(group);
  return open('go there', () => showResource(screen, noun, name));
}

/** The actions on the chosen queue or subscription of an incident. */
export function actionsOnGroup(screen: Screen, { group }: IncidentRow): ScreenAction[] {
  const { value, error } = readGroup(screen, group) ?? {};
  const isGone =
    hasErrorCode(error, 'queue_not_found') || hasErrorCode(error, 'subscription_not_found');
  return value && !isGone ? groupActions(screen, groupNameOf(group!).noun, value) : [];
}

/** An action on all queues of a cause. Its question shows their number. */
const onAll = (
  screen: Screen,
  id: string,
  use: CommandUse & Pick<ScreenAction, 'refusal'>,
): ScreenAction =>
  commandAction(screen, { ...use, values: { cause: id }, inFooter: true, isJob: true });

function errorRepairs(screen: Screen, cause: BrokerCause): ScreenAction[] {
  const { id, retrying = 0, dead = 0, affected } = cause;
  const { noun, name } = groupNameOf(affected[0]!);
  const isOne = groupCount(cause) === 1;
  const search = `cause:${id}`;
  const about = cause.estimated ? '~' : '';
  const repair = (
    key: 'retry' | 'pause' | 'resume',
    label: string,
    refusal: string | false,
  ): ScreenAction => {
    if (!isOne) {
      return onAll(screen, id, { command: `cause ${key}`, key, label, refusal });
    }
    const values = key === 'retry' ? { name, id: '', search } : { name };
    return commandAction(screen, {
      command: `${noun} ${key}`,
      key,
      label,
      refusal,
      values,
      inFooter: true,
    });
  };
  const noDead = dead === 0 && 'This cause has no dead letters.';
  const redrive = {
    key: 'redriveAll',
    label: `redrive ${about}${thousandsText(dead)}`,
    refusal: noDead,
  } as const;
  const redriveOne = redriveMany(
    { noun, name },
    `${about}${commaCountText(dead, 'dead letter')} with this error`,
    { search },
  );
  const withDead = groupNameOf(affected.find((group) => group.dead) ?? affected[0]!);
  const showDead = () => openDeadLetters(screen, withDead.noun, withDead.name, search);
  const isPaused = affected.some(({ paused }) => paused);
  return [
    repair(
      'retry',
      `retry ${about}${thousandsText(retrying)}`,
      retrying ? burstRefusal(cause.title) : 'No message of this cause waits for a retry.',
    ),
    { key: 'deadLetters', label: 'dead letters', inFooter: true, refusal: noDead, run: showDead },
    isOne
      ? commandAction(screen, { ...redriveOne, ...redrive, inFooter: true })
      : onAll(screen, id, { ...redrive, command: 'cause redrive' }),
    repair('resume', 'resume', !isPaused && 'No queue of this cause is paused.'),
    repair('pause', 'pause', isOne && isPaused && `${name} is already paused. Z resumes.`),
  ];
}
