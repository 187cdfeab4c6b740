import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PublishMessage, ReplyValue } from '../../core/partition/partition-input.ts';
import { publishInParts } from './publish-in-parts.ts';

const messages = Array.from({ length: 8 }, (_, sequence): PublishMessage => {
  return { message: { stream: 1, payload: new Uint8Array(500_000) }, sequence };
});

/** Publishes to a partition that gives these answers, one per part. Returns the parts and the reply. */
async function publish(...answers: ((part: readonly PublishMessage[]) => ReplyValue)[]) {
  const asked: number[][] = [];
  const request = async (input: object) => {
    const part = (input as { messages: readonly PublishMessage[] }).messages;
    asked.push(part.map(({ sequence }) => sequence));
    return answers[asked.length - 1]!(part);
  };
  const value = await publishInParts({ request }, { type: 'publish', messages, producer: undefined });
  return { asked, value };
}

const accept = (part: readonly PublishMessage[]): ReplyValue => {
  const outcomes = part.map(({ sequence }) => ({ offset: sequence, duplicate: false }));
  return { type: 'published', outcomes, copies: 1 };
};
const refuse = (): ReplyValue => ({ type: 'refused', refused: 'queue_not_found' });

test('a large batch is published in parts, with one outcome a message in order', async () => {
  const { asked, value } = await publish(accept, accept, accept, accept);
  assert.equal(asked, [
    [0, 1],
    [2, 3],
    [4, 5],
    [6, 7],
  ]);
  assert.equal(value, accept(messages));
});

test('when a part is refused nothing that follows is published', async () => {
  const { asked, value } = await publish(accept, refuse);
  assert.equal(asked, [
    [0, 1],
    [2, 3],
  ]);
  assert.ok(value.type === 'published');
  assert.is(value.outcomes.filter((outcome) => 'refused' in outcome).length, 6);
  assert.equal((await publish(refuse)).value, refuse());
});

test.run();
