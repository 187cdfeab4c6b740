import { randomUUID } from 'node:crypto';
import { compactJson, prettyJson } from '../../../proto/json-format.ts';
import { deliveryOptionsOf, messageOptions } from '../../../proto/options.ts';
import type { MessageStatus, Receipt } from '../../client/client.ts';
import { payloadBytes } from '../../client/internal.ts';
import { defined } from '../../operations/defined.ts';
import { hasCode } from '../../operations/has-code.ts';
import { headerLines } from '../../text/option-text.ts';
import { isJson, utf8Of } from '../../text/payload-text.ts';
import { defineCommand, type TypedValues } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { mustBeAllowed } from '../confirm.ts';
import { sendBatch } from '../message/send-lines.ts';
import { parseAddress, payloadArgument } from '../message/send-options.ts';
import { one } from '../option.ts';
import { flagsOf, readFlags, typedValues } from '../option-flags.ts';
import { outgoingPayload } from '../parse/outgoing-payload.ts';
import { readPayload } from '../parse/read-payload.ts';
import { describeError } from '../print/describe-error.ts';
import { text } from '../print/view.ts';
import { right } from '../resource-commands.ts';
import type { GroupKind } from './group-kind.ts';
import { deadLetter } from './manage-commands.ts';

type OriginalMessage = Omit<MessageStatus, 'groups'>;
type Resent = Receipt & { readonly deadLetter: string; readonly deleted: boolean };

const { key, delayMs, ttlMs, headers, contentType } = messageOptions;
const changeable = { key, delayMs, ttlMs, headers, contentType };
/** The content types that sending infers from the payload, so that a resend need not state them. */
const detectedTypes = ['application/json', 'text/plain; charset=utf-8'];

/** Converts a message to the values that prefill the terminal UI's resend form. A binary payload is left empty. */
export function messageValues(message: Partial<OriginalMessage>): TypedValues {
  const payload = utf8Of(payloadBytes(message)) ?? '';
  const isDetected = detectedTypes[isJson(payload) ? 0 : 1] === message.contentType;
  return {
    ...typedValues(messageOptions, { ...deliveryOptionsOf(message) }),
    payload,
    key: message.key ?? '',
    header: headerLines(message.headers ?? {}),
    contentType: isDetected ? '' : (message.contentType ?? ''),
  };
}

/** The key, priority and retry options that a copy of a message keeps. */
export const keptFields = (message: Partial<OriginalMessage>) =>
  defined({ ...deliveryOptionsOf(message), key: message.key || undefined });

export const resend = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} resend`,
    summary: 'Send a corrected dead letter as a new message, and delete the old one',
    details: [
      "Payload, key, headers and content type stay unless you give them. --header '' removes all headers.",
      'The new message gets a dedup id that is made from the id of the dead letter. So repeating the command within the dedup window creates no duplicate.',
      ...(kind.noun === 'sub' ? ['The message is published again: every matching subscription gets it.'] : []),
    ].join('\n'),
    arguments: {
      name: kind.argument,
      id: one('Id of the dead letter'),
      // The form shows JSON on several lines.
      payload: {
        ...payloadArgument,
        required: false,
        fromForm: (typed) => [isJson(typed) ? compactJson(typed) : typed],
      },
    },
    options: flagsOf(changeable),
    examples: [`chasqui ${kind.noun} resend ${kind.example} 7-1234 '{"card":"new"}'`],
    client: true,
    needs: right(kind, 'deleteMessage'),
    async current(args, context) {
      const letter = await deadLetter(kind, args, context);
      const values = messageValues(letter);
      return 'payload' in letter ? { ...values, payload: prettyJson(values.payload!) } : values;
    },
    view: () => text(resentText),
    async *run({ args, options, context }) {
      const { name, id, payload: argument } = args;
      const groups = kind.calls(await context.client());
      await mustBeAllowed(right(kind, 'deleteMessage')(args), context);
      const letter = await deadLetter(kind, args, context);
      const source = { argument, file: undefined, stdin: context.shell.stdin };
      const bytes = argument === undefined ? payloadBytes(letter) : await readPayload(source);
      const type = (options.contentType ?? letter.contentType) || undefined;
      // Several subscriptions may hold the same dead letter, and correct it differently.
      const scope = kind.noun === 'sub' ? `-${(await groups.info(name, context.call)).id}` : '';
      const message = {
        ...(letter.address === undefined ? { queue: name } : parseAddress(letter.address)),
        ...keptFields(letter),
        ...(options.header.length === 0 && letter.headers && { headers: letter.headers }),
        ...readFlags(changeable, { ...options, header: options.header.filter(Boolean) }),
        ...outgoingPayload(bytes, { raw: false, contentType: type }),
        dedupId: `resent-${letter.uuid ?? id}${scope}`,
      };
      // Send first: a failure in between then leaves two messages instead of none.
      const sent = (await sendBatch(context, [message], randomUUID()))[0]!;
      if ('error' in sent) return yield sent;
      const failure = await groups.messages.remove(name, id).catch((error: unknown) => error);
      if (failure !== undefined && !hasCode(failure, 'message_not_found') && !hasCode(failure, 'message_gone'))
        throw new CommandError(
          'partly_done',
          `Resent as ${sent.id}, but deleting ${id} failed: ${describeError(failure).message}`,
        );
      yield { ...sent, deadLetter: id, deleted: failure === undefined };
    },
  });

function resentText({ id, duplicate, deadLetter, deleted }: Resent): string {
  const sent = duplicate ? `Already resent as ${id}, nothing new was sent` : `Resent as ${id}`;
  if (deleted) return `${sent}, dead letter ${deadLetter} deleted.`;
  return `${sent}. Somebody else removed ${deadLetter} meanwhile, and may have redriven it.`;
}
