import { randomUUID } from 'node:crypto';
import type { CorrectionJson } from '../../../proto/http/messages.ts';
import { deliveryOptionsOf, messageOptions } from '../../../proto/options.ts';
import { compactJson, prettyJson } from '../../../proto/shared/text/json/json-format.ts';
import type { MessageStatus, Receipt } from '../../client/client.ts';
import { payloadBytes } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { headerLines } from '../../text/format-option-values.ts';
import { isJson, utf8Of } from '../../text/payload-text.ts';
import { type CommandContext, defineCommand, type TypedValues } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { requirePermission } from '../confirm.ts';
import { flagsOf, readFlags, typedValues } from '../flags-from-option-tables.ts';
import { sendBatch } from '../messages/send-lines.ts';
import { parseAddress, payloadArgument } from '../messages/send-options.ts';
import { flag, one } from '../option.ts';
import { outgoingPayload } from '../parse/outgoing-payload.ts';
import { readPayload } from '../parse/read-payload.ts';
import { describeError } from '../print/describe-error.ts';
import { text } from '../print/output-view.ts';
import type { RefusedItem } from '../print/report-error.ts';
import { needsPermission } from '../resource-commands.ts';
import type { GroupKind } from './group-kind.ts';
import { fetchDeadLetter } from './purge-pause-delete-commands.ts';
import { warnRetainedPayloads } from './remaining-payload-warning.ts';
import {
  fetchWaitingMessage,
  keptDueTime,
  keptExpiry,
  newSenderText,
  overtakingText,
  type QueuedMessage,
  removeOriginal,
  replacingFields,
  requireCapacity,
} from './resend-waiting-message.ts';
import { dedupIdWarning } from './taken-dedup-id-warnings.ts';

type OriginalMessage = Omit<MessageStatus, 'groups'>;
/** The message to replace. `queued` is set if it is a waiting message, and not a dead letter. */
type Original = { readonly message: MessageStatus; readonly queued: QueuedMessage | undefined };
type Resent = Receipt & { readonly deleted: boolean; readonly withoutId?: boolean } & (
    | { readonly deadLetter: string }
    | { readonly original: string; readonly ran: boolean }
  );

const { key, delayMs, ttlMs, headers, contentType } = messageOptions;
const changeable = { key, delayMs, ttlMs, headers, contentType };
/** The content types that sending infers from the payload, so that a resend need not state them. */
const detectedTypes = ['application/json', 'text/plain; charset=utf-8'];

/**
 * Converts a message to the values that prefill the terminal UI's resend form. A binary payload is
 * left empty.
 */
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
  omitUndefined({ ...deliveryOptionsOf(message), key: message.key || undefined });

const waiting = flag(
  'Replace a ready or scheduled message; only for queues. The new one keeps its due time and expiry, and goes behind the other messages of its key',
);

async function originalOf(
  kind: GroupKind,
  args: { name: string; id: string },
  isWaiting: boolean,
  context: CommandContext,
): Promise<Original> {
  if (!isWaiting) {
    return { message: await fetchDeadLetter(kind, args, context), queued: undefined };
  }
  if (kind.noun === 'sub') {
    throw usageError('--waiting is only for queues: other subscriptions share the message.');
  }
  const queued = await fetchWaitingMessage(args.name, args.id, context);
  return { message: queued.message, queued };
}

const typedPayload = (argument: string | undefined, { shell }: CommandContext) =>
  argument === undefined
    ? undefined
    : readPayload({ argument, file: undefined, stdin: shell.stdin });

export const resend = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} resend`,
    summary: 'Send a corrected dead letter as a new message, and delete the old one',
    details: [
      "Payload, key, headers and content type stay unless you give them. --header '' removes all headers.",
      kind.noun === 'sub'
        ? 'The message is published again: every matching subscription gets it. Repeating the command within five minutes creates no duplicate.'
        : 'Both happen in one step, so repeating the command creates no duplicate. A unique job keeps its dedup id, unless another job has that.',
    ].join('\n'),
    arguments: {
      name: kind.argument,
      id: one('Id of the message'),
      // The form shows JSON on several lines.
      payload: {
        ...payloadArgument,
        required: false,
        fromForm: (typed) => [isJson(typed) ? compactJson(typed) : typed],
      },
    },
    options: { ...flagsOf(changeable), waiting: { ...waiting, rare: true } },
    examples: [`chasqui ${kind.noun} resend ${kind.example} 7-1234 '{"card":"new"}'`],
    client: true,
    needs: needsPermission(kind, 'deleteMessage'),
    async current(args, context) {
      const { message: letter } = await originalOf(
        kind,
        args,
        context.screen?.values.waiting === 'yes',
        context,
      );
      // A form sends only the values that differ from these, so `waiting` must start as no.
      const values: TypedValues = { ...messageValues(letter), waiting: 'no' };
      return 'payload' in letter ? { ...values, payload: prettyJson(values.payload!) } : values;
    },
    async question({ args, options, context }) {
      if (kind.noun === 'sub') {
        return undefined;
      }
      const { message, queued } = await originalOf(kind, args, options.waiting, context);
      const overtaking =
        queued && options.key === undefined ? await overtakingText(queued, context) : undefined;
      return [overtaking, idWarningOf(message)].filter(Boolean).join(' ') || undefined;
    },
    view: () => text(resentText),
    async *run({ args, options, context }) {
      await requirePermission(needsPermission(kind, 'deleteMessage')(args), context);
      // A payload on stdin may take long, so the original is read afterwards.
      const typed = await typedPayload(args.payload, context);
      const original = await originalOf(kind, args, options.waiting, context);
      const { message: letter, queued } = original;
      const type = (options.contentType ?? letter.contentType) || undefined;
      const correction = {
        ...keptFields(letter),
        ...(options.delay === undefined && keptDueTime(queued)),
        ...(options.header.length === 0 && letter.headers && { headers: letter.headers }),
        ...readFlags(changeable, { ...options, header: options.header.filter(Boolean) }),
        ...outgoingPayload(typed ?? payloadBytes(letter), { raw: false, contentType: type }),
      };
      const warning = !context.screen && idWarningOf(letter);
      if (warning) {
        context.note(warning);
      }
      const corrected =
        kind.noun === 'queue' && (await correct(args.name, original, correction, context));
      const resent =
        corrected || (await sendAndDelete(kind, args.name, original, correction, context));
      yield resent;
      if (!('error' in resent) && !context.screen) {
        await warnRetainedPayloads(kind.word, context);
      }
    },
  });

function idWarningOf({ groups }: MessageStatus): string | undefined {
  return groups[0] && dedupIdWarning(groups[0]);
}

/**
 * Corrects a message of a queue in one step. Undefined if the cluster is below feature level 8, and
 * cannot do that.
 */
async function correct(
  name: string,
  original: Original,
  correction: CorrectionJson,
  context: CommandContext,
) {
  const { id } = original.message;
  try {
    const receipt = await (await context.client()).messages.correct(
      name,
      id,
      correction,
      context.call,
    );
    const replaced = original.queued ? { original: id, ran: false } : { deadLetter: id };
    return { ...receipt, ...replaced, deleted: true } satisfies Resent;
  } catch (error) {
    if (hasErrorCode(error, 'upgrade_needed') || hasErrorCode(error, 'route_not_found')) {
      return undefined;
    }
    throw error;
  }
}

/**
 * Corrects a message in two steps. It sends first, so a failure in between leaves two messages
 * instead of none.
 */
async function sendAndDelete(
  kind: GroupKind,
  name: string,
  { message: letter, queued }: Original,
  correction: CorrectionJson,
  context: CommandContext,
): Promise<Resent | RefusedItem> {
  const groups = kind.calls(await context.client());
  const group = await groups.info(name, context.call);
  const replacing = await replacingFields(queued, context);
  if (replacing === undefined) {
    requireCapacity(group, payloadBytes(correction).length);
  }
  const newSender = queued && (await newSenderText(queued, context));
  if (newSender) {
    context.note(newSender);
  }
  // Several subscriptions may hold the same dead letter, and correct it differently.
  const scope = kind.noun === 'sub' ? `-${group.id}` : '';
  const message = {
    ...(letter.address === undefined ? { queue: name } : parseAddress(letter.address)),
    ...(await keptExpiry(queued, context)),
    ...correction,
    dedupId: `resent-${letter.uuid ?? letter.id}${scope}`,
    ...replacing,
  };
  const sent = (await sendBatch(context, [message], randomUUID()))[0]!;
  if ('error' in sent) {
    return sent;
  }
  return finish(sent, letter.id, queued, () => groups.messages.remove(name, letter.id), context);
}

/**
 * Deletes the original of a correction that is stored. An original that is gone already is no
 * error.
 */
async function finish(
  sent: Receipt,
  id: string,
  queued: QueuedMessage | undefined,
  remove: () => Promise<void>,
  context: CommandContext,
): Promise<Resent> {
  const removal = queued
    ? removeOriginal(queued, context)
    : remove().then(() => ({ deleted: true, ran: false }));
  const { deleted, ran } = await removal.catch((error: unknown) => {
    if (hasErrorCode(error, 'message_not_found') || hasErrorCode(error, 'message_gone')) {
      return { deleted: false, ran: false };
    }
    const { message } = describeError(error);
    throw new CommandError(
      'partly_done',
      `Resent as ${sent.id}, but deleting ${id} failed: ${message}`,
    );
  });
  return queued ? { ...sent, original: id, deleted, ran } : { ...sent, deadLetter: id, deleted };
}

function resentText(resent: Resent): string {
  const { id, duplicate, deleted } = resent;
  const sent = duplicate
    ? `Already resent as ${id}, nothing new was sent`
    : `Resent as ${id}${resent.withoutId ? ' without its dedup id' : ''}`;
  if ('original' in resent) {
    const { original, ran } = resent;
    if (ran) {
      return `${sent}, but ${original} ran meanwhile${deleted ? '. It is deleted now' : ', and was not deleted'}.`;
    }
    return deleted
      ? `${sent}, which replaces ${original}.`
      : `${sent}. ${original} has ended meanwhile, and may have run.`;
  }
  if (deleted) {
    return `${sent}, dead letter ${resent.deadLetter} deleted.`;
  }
  return `${sent}. Somebody else removed ${resent.deadLetter} meanwhile, and may have redriven it.`;
}
