import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PublishMessage, ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import { publishInParts } from './publish-in-parts.ts';

const messages = Array.from({ length: 8 }, (_, sequence): PublishMessage => {
  return { message: { stream: 1, payload: new Uint8Array(500_000) }, sequence };
});

/**
 * Publishes to a partition that gives these responses, one per part. Returns the parts and the
 * reply.
 */
async function publish(...responses: ((part: readonly PublishMessage[]) => ReplyValue)[]) {
  const asked: number[][] = [];
  const request = async (input: object) => {
    const part = (input as { messages: readonly PublishMessage[] }).messages;
    asked.push(part.map(({ sequence }) => sequence));
    return responses[asked.length - 1]!(part);
  };
  const value = await publishInParts(
    { request },
    { type: 'publish', messages, producer: undefined },
  );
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

/**
 * Publishes one part per sequence number to a real leader. A part that has to wait fails the test.
 */
async function publishTo(
  leader: OneQueueLeader,
  sequences: number[],
  decidedBelow?: number,
  afterPart = () => {},
) {
  const request = async (input: object) => {
    const response = leader.responses[leader.request(input as never)];
    assert.ok(response, 'the part waits');
    afterPart();
    return response;
  };
  const value = await publishInParts(
    { request },
    {
      type: 'publish',
      messages: sequences.map((sequence) => ({
        message: { stream: 1, payload: new Uint8Array(600_000) },
        sequence,
      })),
      producer: {
        id: 'p',
        oneShot: false,
        fingerprint: 0,
        ...(decidedBelow !== undefined && { decidedBelow }),
      },
    },
  );
  assert.ok(value.type === 'published');
  return value.outcomes.map((outcome) => ('refused' in outcome ? outcome.refused : 'stored'));
}

test('a part does not wait for numbers that its request leaves out', async () => {
  assert.equal(await publishTo(new OneQueueLeader(), [0, 2, 5], 0), ['stored', 'stored', 'stored']);
});

test('the parts after a temporary refusal get the same refusal, so they neither wait nor overtake', async () => {
  for (const decidedBelow of [0, undefined]) {
    const leader = new OneQueueLeader();
    let parts = 0;
    const lackReplicasOnce = () =>
      void leader.input({ type: 'replicas', areEnough: ++parts !== 1 });
    const outcomes = await publishTo(leader, [0, 1, 2], decidedBelow, lackReplicasOnce);
    assert.equal(outcomes, ['stored', 'not_enough_replicas', 'not_enough_replicas']);
  }
});

test.run();
