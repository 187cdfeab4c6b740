// The causes of `chasqui why` with the findings of their worst queues, as JSON and as text.

import { generalAdvice } from '../../../proto/shared/diagnosis/advice.ts';
import type { Advice } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { isThrottling } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { throttlingAdvice } from '../../../proto/shared/diagnosis/groups/failure-advice.ts';
import {
  bySeverity,
  distinctGroups,
  groupKey,
} from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import type { AffectedGroup, BrokerCause, Reason } from '../../client/client.ts';
import {
  adviceOfBroker,
  findCauseInGroup,
  groupNameOf,
  withGroupFindings,
} from '../../operations/diagnosis/add-findings-to-cause.ts';
import { totalsText } from '../../operations/diagnosis/fetch-broker-causes.ts';
import { fetchVerdictWithComparison } from '../../operations/diagnosis/fetch-verdict-with-comparison.ts';
import { thousandsText } from '../../text/number-text.ts';
import { findingAgeText } from '../../text/past-incident-text.ts';
import { safeText } from '../../text/safe-text.ts';
import type { CommandContext } from '../command.ts';
import {
  adviceLines,
  commandLine,
  fetchReaderPermissions,
  type PrintedAdvice,
  printedAdvice,
} from './advice-lines.ts';
import { warnSlowComparison } from './timeout-advice.ts';

/** The most verdicts that are asked for at once, and the most that need a new comparison. */
const examinedMax = 10;

type AdvisedGroup = AffectedGroup & {
  readonly findings?: readonly string[];
  readonly steps?: readonly PrintedAdvice[];
};

export interface AdvisedCause extends Omit<BrokerCause, 'affected'> {
  readonly affected: readonly AdvisedGroup[];
  /** The advice for the cause as a whole. Empty if the advice for its queues says all. */
  readonly steps: readonly PrintedAdvice[];
  /** The commands that a script may run. The first only reads. */
  readonly commands: readonly string[];
}

export const noTroubleText = 'No trouble: these dead letters are old or allowed.';

/** Adds the findings and the advice of the worst queues and subscriptions to their causes. */
export async function withFindings(
  causes: readonly BrokerCause[],
  context: CommandContext,
): Promise<AdvisedCause[]> {
  const verdicts = await fetchVerdicts(rankedGroups(causes), context);
  const { isAdmin } = await fetchReaderPermissions(context);
  return causes.map((cause) => advised(cause, verdicts, isAdmin, context));
}

/** Fetches the verdicts of all groups with recorded findings, and of the first few others. */
export async function fetchVerdicts(ranked: readonly AffectedGroup[], context: CommandContext) {
  const { queues, subscriptions } = await context.client();
  const verdicts = new Map<string, readonly Reason[]>();
  const ask = async (group: AffectedGroup) => {
    const calls = group.kind === 'queue' ? queues : subscriptions;
    // The cause is still listed if its queue has just been deleted, or does not respond.
    verdicts.set(
      groupKey(group),
      await fetchVerdictWithComparison(calls, group.name, {
        ...context.call,
        recorded: true,
      }).catch(() => []),
    );
  };

  const recorded = ranked.filter(({ examinedAt }) => examinedAt);
  const others = distinctGroups(ranked.filter(({ examinedAt }) => !examinedAt));
  const groups = distinctGroups([...others.slice(0, examinedMax), ...recorded]);
  while (groups.length > 0) {
    await Promise.all(groups.splice(0, examinedMax).map(ask));
  }

  warnSlowComparison([...verdicts.values()].flat(), context);
  return verdicts;
}

/**
 * Sorts the groups of all causes. Among equally severe ones, the causes take turns, so that a wide
 * one hides no other.
 */
function rankedGroups(causes: readonly BrokerCause[]): AffectedGroup[] {
  return causes
    .filter((cause) => adviceOfBroker(cause) === undefined)
    .flatMap(({ affected }) => affected.map((group, rank) => ({ group, rank })))
    .sort((a, b) => bySeverity(a.group, b.group) || a.rank - b.rank)
    .map(({ group }) => group);
}

function advised(
  listed: BrokerCause,
  verdicts: Map<string, readonly Reason[]>,
  isAdmin: boolean,
  context: CommandContext,
): AdvisedCause {
  const printFor = (groups: readonly AffectedGroup[]) => {
    const mayChange = groups.length === 0 || groups.some((group) => group.mayChange);
    // The list of causes does not say who may browse.
    const reader = { mayChange, mayBrowse: true, isAdmin };
    return (advice: Advice) => printedAdvice(advice, context, reader);
  };
  const print = printFor(listed.affected);
  const ofBroker = adviceOfBroker(listed);
  if (ofBroker) {
    return { ...listed, steps: [print(ofBroker)], commands: print(ofBroker).look };
  }
  const examined = listed.affected.map((group) =>
    findCauseInGroup(listed, group, verdicts.get(groupKey(group)) ?? []),
  );
  const cause = withGroupFindings(listed, examined);
  const affected = cause.affected.map((group, index): AdvisedGroup => {
    const found = examined[index];
    if (found === undefined) {
      return group;
    }
    const steps = found.advice.map(printFor([group]));
    const findings = found.findings.concat(findingAgeText(found.examinedAt, Date.now()) ?? []);
    return { ...group, findings, ...(steps.length > 0 && { steps }) };
  });
  const [worst] = affected;
  const isAlone = cause.queues + cause.subscriptions === 1;
  const steps = isAlone && worst?.steps ? [] : adviceForAll(cause).map(print);
  const inspections = worst
    ? [commandLine(context, [groupNameOf(worst).noun, 'why', worst.name])]
    : [];
  const ofSteps = (isAlone && worst?.steps) || steps;
  const commands = [
    ...inspections,
    ...ofSteps.flatMap(({ look, command }) => [...look, command ?? []].flat()),
  ];
  const advice = (isAlone && worst?.steps?.[0]?.advice) || cause.advice;
  return { ...cause, advice, affected, steps, commands: [...new Set(commands)] };
}

/**
 * The advice for all queues of a cause. Evidence from a few of them does not make a repair of all
 * safe.
 */
function adviceForAll({
  id,
  kind,
  title,
  facts,
  advice: text,
  retrying,
  dead,
  affected,
}: BrokerCause): Advice[] {
  // A quota can be full without a queue.
  if (affected.length === 0) {
    return [generalAdvice(kind, facts)];
  }
  if (kind === 'error' && isThrottling(title)) {
    return [throttlingAdvice];
  }
  const repairAll = (verb: string): Advice => ({
    text,
    repair: { command: ['cause', verb, id], isSafe: false, isForScripts: verb === 'resume' },
  });
  if (kind === 'paused') {
    return [repairAll('resume')];
  }
  const repairs = [retrying && repairAll('retry'), dead && repairAll('redrive')].filter(
    (each) => !!each,
  );
  return repairs.length > 0 ? repairs : [{ text }];
}

export function causeText(cause: AdvisedCause): string {
  const { id, title, queues, subscriptions, affected, details = [], steps, commands } = cause;
  const unlisted = queues + subscriptions - affected.length;
  const heading = [title, totalsText({ ...cause, affected: [] })].filter(Boolean).join(': ');
  const ofGroups = affected.flatMap((group, index) => groupLines(group, affected.slice(0, index)));
  const ofAll = steps.flatMap(adviceLines).filter((line) => !ofGroups.includes(`  ${line}`));
  const lines = new Set([
    ...(unlisted > 0 ? [`and ${thousandsText(unlisted)} more`] : []),
    ...commands.slice(0, 1),
    ...ofAll,
  ]);
  return [
    `${heading} (cause ${id})`,
    ...(cause.severity === 'fine' ? [`  ${noTroubleText}`] : []),
    ...[...details, ...ofGroups, ...lines].map((line) => `  ${line}`),
  ]
    .map(safeText)
    .join('\n');
}

/**
 * The lines of one group. Without a finding of its own, it does not repeat the advice of a group
 * above it.
 */
function groupLines(group: AdvisedGroup, above: readonly AdvisedGroup[]): string[] {
  const { name, sentence, findings = [], steps = [] } = group;
  const isRepeated =
    steps.length > 0 &&
    findings.length === 0 &&
    above.some((other) => other.steps?.[0]?.advice === steps[0]!.advice);
  const advice = steps.flatMap(adviceLines).filter((line, at, all) => at === all.lastIndexOf(line));
  const below = isRepeated ? [] : [...findings, ...advice];
  return [`${groupNameOf(group).noun} ${name}: ${sentence}`, ...below.map((line) => `  ${line}`)];
}
