import { generalAdvice } from '../../../proto/shared/diagnosis/advice.ts';
import type {
  NodeCauseRow,
  QueueCauseRow,
} from '../../../proto/shared/diagnosis/cause-definition.ts';
import { clientFactsText, clientRows } from '../../../proto/shared/diagnosis/client-causes.ts';
import { nodeRows } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { failureRows } from '../../../proto/shared/diagnosis/groups/failure-cause-definitions.ts';
import { changeFacts } from '../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import { queueRows } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { code, page, prose, table } from './markdown.ts';

/** The facts that several causes share. The page lists them once. */
const changeNames = Object.keys(changeFacts);

function factsCell({ facts }: QueueCauseRow | NodeCauseRow): string {
  const hasChanges = changeNames.every((name) => name in facts);
  const names = Object.keys(facts)
    .filter((name) => !hasChanges || !changeNames.includes(name))
    .map((name) => `${code(name)}${facts[name] === 'public' ? '' : ' (private)'}`);

  return [...names, ...(hasChanges ? ['[load changes](#load-changes)'] : [])].join(', ');
}

export function causesSection(): string {
  const ofQueues = queueRows.map((row) => [
    code(row.cause),
    row.meaning,
    row.since ?? '',
    factsCell(row),
    prose(generalAdvice(row.cause).text),
  ]);
  const ofBroker = nodeRows.map((row) => [
    code(row.cause),
    row.meaning,
    factsCell(row),
    prose(row.advise({}).text),
  ]);
  const ofClients = clientRows.map((row) => [
    code(row.cause),
    row.meaning,
    prose(row.advise({}).text),
  ]);
  return page(
    `The table goes from the worst cause to the mildest. The causes down to ${code(failureRows.at(-1)!.cause)} are failures, and the others are warnings, unless [an option allows them](../why.md#say-what-is-normal).`,
    table(['`cause`', 'meaning', '`since`', '`facts`', 'usual advice'], ofQueues),
    '### Load changes',
    `These facts compare the arrivals per second, the run time and the number of workers before and after the trouble began: ${changeNames.map(code).join(', ')}.`,
    '### Causes in the broker',
    '`chasqui why` and `GET /v1/why` also list these causes. They list failed messages by their error, with the kind `error`.',
    table(['`kind`', 'meaning', '`facts`', 'usual advice'], ofBroker),
    '### Causes in clients',
    `The causes of MQTT devices and of refused programs are warnings about their user. ${clientFactsText}`,
    table(['`kind`', 'meaning', 'usual advice'], ofClients),
  );
}
