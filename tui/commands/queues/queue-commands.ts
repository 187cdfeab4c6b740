import { groupOptions, queueMessageOptions } from '../../../proto/options.ts';
import type { MessageEnd, Queue, Receipt } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { flagsOf, readFlags } from '../flags-from-option-tables.ts';
import {
  type GroupKind,
  groupContentText,
  groupDetails,
  groupList,
  groupTable,
  withRuleSearch,
} from '../groups/group-kind.ts';
import { payloadArgument, sendOptions } from '../messages/send-options.ts';
import { receiptText, receiptView, sendPayloads } from '../messages/send-payloads.ts';
import { resultView, waitForOutcomes } from '../messages/wait.ts';
import { type Argument, flag, one } from '../option.ts';
import type { OutputView } from '../print/output-view.ts';
import type { CreatableKind } from '../resource-commands.ts';

const queueArgument: Argument<string> = one('Name of the queue', 'queue');

export const queueKind: GroupKind & CreatableKind = {
  noun: 'queue',
  word: 'queue',
  Word: 'Queue',
  argument: queueArgument,
  example: 'orders',
  create: {
    table: groupOptions,
    examples: [
      'chasqui queue create orders',
      'chasqui queue create slow-jobs --lease 10m --max-attempts 3',
      'chasqui queue create quotes --ttl 5m --expired-to dead',
      'chasqui queue create news --max-length 1000 --overflow drop-oldest',
    ],
  },
  ls: groupList('queue'),
  completed: (view, context) => withRuleSearch(queueKind, view, context),
  update: { table: groupOptions },
  rm: { options: { ifEmpty: flag('Refuse while it has messages', { shellOnly: true }) } },
  calls: (client) => client.queues,
  group: (client, name) => client.queue(name),
  table: groupTable('There are no queues.', []),
  details: (queue: Queue) => groupDetails(queue, [['partition', queue.partition]]),
  content: groupContentText,
};

const { replace, maxDelayMs } = queueMessageOptions;

export const send = defineCommand({
  name: 'queue send',
  summary: 'Send a message, or many',
  details:
    'The payload is sent unchanged: as JSON if it is valid JSON, otherwise as text or bytes. Broken JSON is refused. 42 is valid JSON, and so is the hash 6063e25, which reads as a number. So use --raw for ids and hashes. Retries after a lost response are idempotent.',
  arguments: { queue: queueArgument, payload: payloadArgument },
  options: {
    ...sendOptions,
    replace: flag(`${replace.summary}. ${replace.details}`, { shellOnly: true }),
    ...flagsOf({ maxDelayMs }, () => true),
    wait: flag('Wait until the message is finished, or until --timeout, and print its result', {
      shellOnly: true,
    }),
  },
  examples: [
    `chasqui queue send orders '{"n":1}' --key order-42`,
    'chasqui queue send reports -f report.pdf --content-type application/pdf',
    'chasqui queue send orders --lines - < orders.ndjson',
    'chasqui queue send orders --saved orders-20300131-120000.ndjson',
    `chasqui queue send sums '[1,2]' --wait --timeout 1m`,
  ],
  client: true,
  needs: ({ queue }) => ({ action: 'send', kind: 'queue', name: queue }),
  view: ({ wait }): OutputView<Receipt | MessageEnd> =>
    (wait ? resultView() : receiptView('Sent')) as OutputView<Receipt | MessageEnd>,
  sentence: ([receipt], { args, options }) =>
    receiptText('Sent', receipt as Receipt, args.queue, options.delay),
  run({ args: { queue, payload }, options, context }) {
    const replacing = options.replace && ({ replace: true } as const);
    const target = { queue, ...replacing, ...readFlags({ maxDelayMs }, options) };
    const receipts = sendPayloads(context, target, payload, options);
    return options.wait ? waitForOutcomes(context, receipts, context.common.timeout) : receipts;
  },
});
