import type {
  InputOf,
  PublishMessage,
  PublishOutcome,
  ReplyValue,
} from '../../core/partition/input-and-effect-types.ts';
import { isRefusedForNow } from '../../core/partition/publish/publish-handler.ts';
import type { QueueRunner, RequestInputs } from './partition-runner.ts';

/**
 * A large publish batch is split into pieces of at most this many payload bytes, unless one message
 * is larger.
 */
const partBytesMax = 1024 * 1024;

type Publish = RequestInputs<InputOf<'publish'>>;

/**
 * Publishes a large batch part by part, so that the writes of other clients get in between. The
 * order is kept, and a retry finds every message that was stored.
 */
export function publishInParts(
  runner: Pick<QueueRunner, 'request'>,
  input: Publish,
): Promise<ReplyValue> {
  const parts = partsOf(input.messages);
  return parts.length <= 1 ? runner.request(input) : publishParts(runner, input, parts);
}

async function publishParts(
  runner: Pick<QueueRunner, 'request'>,
  input: Publish,
  parts: readonly (readonly PublishMessage[])[],
): Promise<ReplyValue> {
  const outcomes: PublishOutcome[] = [];
  let copies = Number.POSITIVE_INFINITY;
  let refusal: PublishOutcome | undefined;

  for (const messages of parts) {
    const follows = input.messages[outcomes.length - 1]?.sequence;
    const value = await runner.request({
      ...input,
      messages,
      ...(follows !== undefined && { follows }),
    });

    if (value.type === 'published') {
      outcomes.push(...value.outcomes);
      copies = Math.min(copies, value.copies);
      refusal = value.outcomes.find(isRefusedForNow);
    } else if (value.type === 'refused' && outcomes.length > 0) {
      const { refused, detail } = value;
      refusal = detail === undefined ? { refused } : { refused, detail };
    } else {
      return value;
    }

    if (refusal !== undefined) {
      break;
    }
  }

  // The rest is refused too. Otherwise it would overtake the refused messages, which the sender may
  // repeat.
  while (outcomes.length < input.messages.length) {
    outcomes.push(refusal!);
  }
  return { type: 'published', outcomes, copies };
}

function partsOf(messages: readonly PublishMessage[]): PublishMessage[][] {
  const parts: PublishMessage[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const item of messages) {
    const size = item.message.payload?.length ?? 0;
    if (bytes + size > partBytesMax) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)!.push(item);
    bytes += size;
  }
  return parts;
}
