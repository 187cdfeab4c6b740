import type { MessageStatus } from '../../client/client.ts';
import { fetchResult } from '../../operations/messages/fetch-ack-result.ts';
import { readableResult } from '../../payloads/decoded-text.ts';
import { deadReasonText, messageEventText, progressText } from '../../text/message-event-text.ts';
import { hiddenText } from '../../text/no-access-count-text.ts';
import type { ResultFields } from '../../text/payload-text.ts';
import { stateWord } from '../../text/postponement-text.ts';
import { defineCommand } from '../command.ts';
import { one } from '../option.ts';
import { details, text } from '../print/output-view.ts';
import { messageDetails } from '../queues/message-view.ts';
import { decodingOf, decodingOptions } from './decoding-options.ts';

function groupStatusDetails(
  groupStatus: MessageStatus['groups'][number],
): (readonly [label: string, text: string])[] {
  const {
    attempts,
    consumer,
    events = [],
    eventsMissing,
    expiresAt,
    kind,
    leaseUntil,
    name,
    reason,
  } = groupStatus;
  const holder = consumer === undefined ? '' : `, by ${consumer} until ${leaseUntil}`;
  const end = expiresAt === undefined ? '' : `, expires at ${expiresAt}`;
  const why = reason === undefined ? '' : `, ${deadReasonText(reason)}`;
  const movedTo = events.at(-1)?.movedTo;
  const blocked =
    groupStatus.blockedBy === undefined ? '' : `, blocked by ${groupStatus.blockedBy}`;
  const blocking =
    groupStatus.blocks === undefined ? '' : `, blocks ${groupStatus.blocks} more of its key`;
  return [
    [
      `${kind} ${name}`,
      movedTo
        ? `dead letter, moved to ${movedTo.queue}`
        : `${stateWord(groupStatus)}${holder}${blocked}${blocking}, ${attempts} failed ${attempts === 1 ? 'attempt' : 'attempts'}${end}${why}`,
    ],
    ...(groupStatus.progress === undefined
      ? []
      : [['', `progress ${progressText(groupStatus.progress)}`] as const]),
    ...(eventsMissing
      ? [['', 'earlier events are no longer in the log, or too far back'] as const]
      : []),
    ...events.map((event) => ['', `${event.at} ${messageEventText(event)}`] as const),
  ];
}

export const status = defineCommand({
  name: 'message status',
  summary: 'Show the state, the past events and the result of a message',
  arguments: { id: one('Id of the message, like 7-1234, or its MessageId in SQS') },
  options: decodingOptions,
  examples: [
    'chasqui message status 7-1234',
    "chasqui message status 7-1234 --json | jq -r '.groups[].state'",
  ],
  client: true,
  view: (options) => {
    const decoding = decodingOf(options);
    return text((message: MessageStatus | (MessageStatus & ResultFields)) =>
      details([
        ['message', message.id],
        ...message.groups.flatMap(groupStatusDetails),
        ['went to', hiddenText({ subscription: message.hiddenSubscriptions }) || undefined],
        ...messageDetails(message, decoding),
        ['result', 'resultBase64' in message ? readableResult(message) : undefined],
      ]),
    );
  },
  async run({ args, context }) {
    const client = await context.client();
    const message = await client.messages.status(args.id, { ...context.call, history: true });
    // A copy of the message would lose the exact text of its payload.
    return Object.assign(message, await fetchResult(client, message, context.call));
  },
});
