import { randomUUID } from 'node:crypto';
import type { CorrectionJson } from '../../../proto/http/messages.ts';
import { deliveryOptionsOf, messageOptions } from '../../../proto/options.ts';
import { compactJson, prettyJson } from '../../../proto/shared/text/json/json-format.ts';
import type { MessageStatus, Receipt, Subscription } from '../../client/client.ts';
import { payloadBytes } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { unsettledCount } from '../../operations/unsettled-count.ts';
import { headerLines } from '../../text/format-option-values.ts';
import { countText } from '../../text/number-text.ts';
import { isJson, utf8Of } from '../../text/payload-text.ts';
import { type CommandContext, defineCommand, type TypedValues } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { confirmFlag, requirePermission } from '../confirm.ts';
import { flagsOf, readFlags, typedValues } from '../flags-from-option-tables.ts';
import { sendBatch } from '../messages/send-lines.ts';
import { newPayloadArgument, parseAddress } from '../messages/send-options.ts';
import { flag, one } from '../option.ts';
import { outgoingPayload } from '../parse/outgoing-payload.ts';
import { readPayload, refuseEmptyInput } from '../parse/read-payload.ts';
import { describeError } from '../print/describe-error.ts';
import { text } from '../print/output-view.ts';
import type { RefusedItem } from '../print/report-error.ts';
import { needsPermission } from '../resource-commands.ts';
import { canAsk } from '../shell/shell.ts';
import type { GroupKind } from './group-kind.ts';
import { fetchDeadLetter } from './purge-pause-delete-commands.ts';
import { warnRetainedPayloads } from './remaining-payload-warning.ts';
import {
  fetchWaitingMessage,
  keptDueTime,
  overtakingText,
  type QueuedMessage,
} from './resend-waiting-message.ts';
import { dedupIdWarning } from './taken-dedup-id-warnings.ts';

type OriginalMessage = Omit<MessageStatus, 'groups'>;
/** The message to replace. `queued` is set if it is a waiting message, and not a dead letter. */
type Original = { readonly message: MessageStatus; readonly queued: QueuedMessage | undefined };
type Resent = Receipt & { readonly deleted: boolean; readonly withoutId?: boolean } & (
    | { readonly deadLetter: string }
    | { readonly original: string; readonly ran: false }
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
const keptFields = (message: Partial<OriginalMessage>) =>
  omitUndefined({ ...deliveryOptionsOf(message), key: message.key || undefined });

const waiting = flag(
  'Replace a ready or scheduled message; only for queues. The new one keeps its due time and expiry, and goes behind the other messages of its key',
);

const yes = {
  ...confirmFlag,
  describe:
    'Do not ask if other subscriptions get the message too; needed for that without a terminal',
};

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
        ? 'The message is published again, so the command asks if other subscriptions or clients would get it too. Repeating the command within five minutes creates no duplicate.'
        : 'Both happen in one step, so repeating the command creates no duplicate. A unique job keeps its dedup id, unless another job has that.',
    ].join('\n'),
    arguments: {
      name: kind.argument,
      id: one('Id of the message'),
      // The form shows JSON on several lines.
      payload: {
        ...newPayloadArgument,
        fromForm: (typed) => [isJson(typed) ? compactJson(typed) : typed],
      },
    },
    options: { ...flagsOf(changeable), waiting: { ...waiting, rare: true }, yes },
    examples: [`chasqui ${kind.noun} resend ${kind.example} 7-1234 '{"card":"new"}'`],
    client: true,
    deletesNothing: true,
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
      const { message, queued } = await originalOf(kind, args, options.waiting, context);
      if (kind.noun === 'sub') {
        const warning = await otherReceiversWarning(args.name, message, context);
        return warning && `${warning} Publish it again?`;
      }
      const overtaking =
        queued && options.key === undefined ? await overtakingText(queued, context) : undefined;
      return [overtaking, idWarningOf(message)].filter(Boolean).join(' ') || undefined;
    },
    view: () => text(resentText),
    async *run({ args, options, context }) {
      await requirePermission(needsPermission(kind, 'deleteMessage')(args), context);
      // A payload on stdin may take long, so the original is read afterwards.
      const typed = await typedPayload(args.payload, context);
      refuseEmptyInput(typed, args.payload);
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
      const resent =
        kind.noun === 'queue'
          ? await correct(args.name, original, correction, context)
          : await sendAndDelete(args.name, letter, correction, options.yes, context);
      yield resent;
      if (!('error' in resent) && !context.screen) {
        await warnRetainedPayloads(kind.word, context);
      }
    },
  });

function idWarningOf({ groups }: MessageStatus): string | undefined {
  return groups[0] && dedupIdWarning(groups[0]);
}

/** Says how many others get a subscription's correction, and so handle the message twice. */
async function otherReceiversWarning(
  subscription: string,
  { address }: MessageStatus,
  { client, call }: CommandContext,
): Promise<string | undefined> {
  const { receivers, hidden } = await (await client()).topics.explain({ address: address! }, call);
  const others = receivers.filter(
    ({ kind, name, gets }) => gets && !(kind === 'subscription' && name === subscription),
  );
  const count = others.length + (hidden?.subscriptions ?? 0) + (hidden?.clients ?? 0);
  if (count === 0 && hidden !== undefined) {
    return undefined;
  }
  const receiving =
    count > 0 ? `${countText(count, 'other subscriber')} will` : 'Other subscribers may';
  return `${receiving} get this message a second time.`;
}

async function confirmOtherReceivers(
  subscription: string,
  letter: MessageStatus,
  context: CommandContext,
): Promise<void> {
  // The screen has asked already.
  const warning = !context.screen && (await otherReceiversWarning(subscription, letter, context));
  if (!warning) {
    return;
  }
  if (!canAsk(context.shell)) {
    throw new CommandError('not_confirmed', `${warning} To publish it anyway, add --yes.`);
  }
  await context.confirm();
}

/** Corrects a message of a queue in one step. */
async function correct(
  name: string,
  { message: { id }, queued }: Original,
  correction: CorrectionJson,
  { client, call }: CommandContext,
): Promise<Resent> {
  const receipt = await (await client()).messages.correct(name, id, correction, call);
  return queued
    ? { ...receipt, original: id, ran: false, deleted: true }
    : { ...receipt, deadLetter: id, deleted: true };
}

/**
 * Corrects a dead letter of a subscription in two steps. It sends first, so a failure in between
 * leaves two messages instead of none.
 */
async function sendAndDelete(
  name: string,
  letter: MessageStatus,
  correction: CorrectionJson,
  isConfirmed: boolean,
  context: CommandContext,
): Promise<Resent | RefusedItem> {
  const { subscriptions } = await context.client();
  const subscription = await subscriptions.info(name, context.call);
  requireCapacity(subscription, payloadBytes(correction).length);
  if (!isConfirmed) {
    await confirmOtherReceivers(name, letter, context);
  }

  const message = {
    ...parseAddress(letter.address!),
    ...correction,
    // Several subscriptions may hold the same dead letter, and correct it differently.
    dedupId: `resent-${letter.uuid ?? letter.id}-${subscription.id}`,
  };
  const sent = (await sendBatch(context, [message], randomUUID()))[0]!;
  if ('error' in sent) {
    return sent;
  }

  try {
    await subscriptions.messages.remove(name, letter.id);
    return { ...sent, deadLetter: letter.id, deleted: true };
  } catch (error) {
    if (hasErrorCode(error, 'message_not_found') || hasErrorCode(error, 'message_gone')) {
      return { ...sent, deadLetter: letter.id, deleted: false };
    }
    throw new CommandError(
      'partly_done',
      `Resent as ${sent.id}, but deleting ${letter.id} failed: ${describeError(error).message}`,
    );
  }
}

/** Refuses a correction for which a full subscription would drop another message. */
function requireCapacity(subscription: Subscription, bytes: number): void {
  const { maxLength, maxBytes, overflow } = subscription.options;
  const isFull =
    (maxLength > 0 && unsettledCount(subscription) >= maxLength) ||
    (maxBytes > 0 && subscription.bytes + bytes > maxBytes);
  if (!isFull || overflow !== 'drop-oldest') {
    return;
  }
  const detail = `${subscription.name} would drop another message for the correction. Raise its limit, or wait for room.`;
  throw new CommandError('queue_full', detail);
}

function resentText(resent: Resent): string {
  const { id, duplicate, deleted } = resent;
  const sent = duplicate
    ? `Already resent as ${id}, nothing new was sent`
    : `Resent as ${id}${resent.withoutId ? ' without its dedup id' : ''}`;
  if ('original' in resent) {
    return `${sent}, which replaces ${resent.original}.`;
  }
  if (deleted) {
    return `${sent}, dead letter ${resent.deadLetter} deleted.`;
  }
  return `${sent}. Somebody else removed ${resent.deadLetter} meanwhile, and may have redriven it.`;
}
