import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { PublishOutcome } from '../partition/input-and-effect-types.ts';
import { OneQueueLeader } from '../partition/test/one-queue-leader.ts';
import { copyKeyPrefix } from './keep-id-across-moves.ts';

const unique = { dedupUntil: 'end' } as const;

/** Asks the leader to store copies of the letters with these numbers. All have the job id `a`. */
function copy(leader: OneQueueLeader, ...letters: number[]) {
  const job = { queue: leader.group.definition.name, dedupId: 'a', owner: 'ann' };
  const messages = letters.map((letter) => {
    const keys = { dedupId: `moved-${letter}`, producer: `${copyKeyPrefix}${letter}` };
    return { message: { stream: 1, ...keys, oneShot: true, job }, sequence: 0 };
  });
  return leader.request({ type: 'publish', messages, producer: undefined });
}

function outcomesOf(leader: OneQueueLeader, request: number): string[] {
  const reply = leader.responses[request];
  assert.ok(reply?.type === 'published');
  const wordOf = (outcome: PublishOutcome) => {
    assert.ok('offset' in outcome);
    return outcome.duplicate ? 'duplicate' : outcome.withoutId ? 'without id' : 'with id';
  };
  return reply.outcomes.map(wordOf);
}

test('of two returning jobs with one id, the first takes it, and a repeat stores neither', () => {
  const leader = new OneQueueLeader(unique);
  assert.equal(outcomesOf(leader, copy(leader, 1, 2)), ['with id', 'without id']);

  leader.settle(leader.receive(2), { kind: 'ack' });
  leader.checkpoint();
  leader.restart();
  assert.equal(outcomesOf(leader, copy(leader, 1, 2)), ['duplicate', 'duplicate']);
});

test('a returning job waits for the commit of a cancel that frees its id', () => {
  const leader = new OneQueueLeader(unique);
  leader.send({ dedupId: 'a' });
  leader.slowDown();
  leader.request({ type: 'cancel', group: 1, dedupId: 'a', by: 'u', ownFrom: undefined });
  const request = copy(leader, 1);
  leader.store();
  leader.store();

  assert.equal(outcomesOf(leader, request), ['with id']);
});

test('a job that still waits is not stored again after a long move has pushed out its key', () => {
  const leader = new OneQueueLeader(unique);
  copy(leader, 0);
  for (let first = 1; first <= limits.oneShotKeysMax + 500; first += 500) {
    copy(leader, ...Array.from({ length: 500 }, (_, at) => first + at));
  }
  assert.is(leader.state.senders.moveKeys.get(`${copyKeyPrefix}0`), undefined);

  leader.restart();
  assert.equal(outcomesOf(leader, copy(leader, 0, 1)), ['duplicate', 'duplicate']);
});

test.run();
