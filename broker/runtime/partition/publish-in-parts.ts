import type { InputOf, PublishMessage, PublishOutcome, ReplyValue } from '../../core/partition/partition-input.ts';
import type { QueueRunner, Requests } from './partition-runner.ts';

/** Most bytes in one write of a large publish, unless a single message has more. */
const partBytesMax = 1024 * 1024;

type Publish = Requests<InputOf<'publish'>>;

/**
 * Publishes a large batch in parts, each when the one before is answered, so that what others write comes in between. The
 * order stays, and a retry finds each message that was stored.
 */
export function publishInParts(runner: Pick<QueueRunner, 'request'>, input: Publish): Promise<ReplyValue> {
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
  for (const messages of parts) {
    const value = await runner.request({ ...input, messages });
    if (value.type === 'published') {
      outcomes.push(...value.outcomes);
      copies = Math.min(copies, value.copies);
    } else {
      if (value.type !== 'refused' || outcomes.length === 0) return value;
      // Nothing of the rest is handed in: a producer's later numbers would count as sent after a gap.
      const { refused, detail } = value;
      const refusal = detail === undefined ? { refused } : { refused, detail };
      while (outcomes.length < input.messages.length) outcomes.push(refusal);
      break;
    }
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
