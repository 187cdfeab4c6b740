import { Readable } from 'node:stream';
import { limits } from '../../../proto/limits.ts';
import type { MessageEnd, Receipt } from '../../client/client.ts';
import { ChasquiError, messageEndText } from '../../client/internal.ts';
import { progressText } from '../../text/message-event-text.ts';
import { utf8Of } from '../../text/payload-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { duration, many } from '../option.ts';
import { plain } from '../print/output-view.ts';
import { isRefused, type RefusedItem } from '../print/report-error.ts';

/** Prints only the result of each message. A text or JSON result ends with a line break. */
export const resultView = () =>
  plain(({ resultBase64 = '', contentType }: Partial<MessageEnd>) => {
    const bytes = Buffer.from(resultBase64, 'base64');
    const text = contentType === 'application/octet-stream' ? undefined : utf8Of(bytes);
    return text && !text.endsWith('\n') ? `${text}\n` : bytes;
  });

type AwaitedId = Pick<Receipt, 'id' | 'duplicate'>;

/**
 * Waits until each message has ended, and yields the outcomes in order. Any outcome but an ack
 * counts as refused.
 */
export function waitForOutcomes(
  context: CommandContext,
  messages: Iterable<AwaitedId> | AsyncIterable<Receipt | RefusedItem>,
  timeoutMs: number | undefined,
): AsyncIterable<MessageEnd | RefusedItem> {
  let count = 0;
  const end = (row: AwaitedId | RefusedItem) => {
    if (isRefused(row)) {
      return row;
    }
    // After a Ctrl-C the user needs the id to wait again.
    if (count++ === 0 && context.shell.terminal.stderr) {
      context.note(`Waiting for ${row.id}…`);
    }
    return endOf(context, row, timeoutMs);
  };
  return Readable.from(messages).map(end, { concurrency: limits.endsPerCallMax });
}

async function endOf(
  context: CommandContext,
  { id, duplicate }: AwaitedId,
  timeoutMs: number | undefined,
): Promise<MessageEnd | RefusedItem> {
  const { messages } = await context.client();
  try {
    const show = (progress: unknown) => context.note(`${id}: progress ${progressText(progress)}`);
    const onProgress = context.shell.terminal.stderr ? show : undefined;
    const options = { ...context.call, timeoutMs, onProgress, isDuplicate: duplicate };
    const end = await messages.endOfSent(id, options);
    if (end.state !== 'acked') {
      return { ...end, error: { code: 'not_acked', detail: `It ${messageEndText(end)}` } };
    }
    if (end.resultBase64 === undefined && !context.common.json) {
      context.note(`${id} was acked without a result.`);
    }
    return end;
  } catch (error) {
    if (!(error instanceof ChasquiError)) {
      throw error;
    }
    const detail =
      error.code === 'timed_out' ? `To wait again, run: chasqui message wait ${id}` : error.detail;
    return { id, error: { code: error.code, detail } };
  }
}

export const wait = defineCommand({
  name: 'message wait',
  summary: 'Wait until messages of queues are finished, and print their results',
  details:
    'The exit code is 0 if the message was acked, and 6 if it is a dead letter, has expired or was dropped. --json prints the state too.',
  arguments: { id: many('Ids of the messages, like 7-1234') },
  options: { timeout: duration('Stop waiting after this time; otherwise at Ctrl-C') },
  examples: [
    'chasqui message wait 7-1234',
    'chasqui message wait 7-1234 7-1235 --timeout 1m --json',
  ],
  client: true,
  view: resultView,
  run({ args, options, context }) {
    const messages = args.id.map((id) => ({ id }));
    return waitForOutcomes(context, messages, options.timeout);
  },
});
