import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ListedMessage } from './broker-port.ts';
import { reduceDeadLetters } from './dead-letters.ts';
import { chosenRows } from './marks.ts';
import { jsonPayload } from './test/json-payload.ts';
import type { UiEvent } from './ui-event.ts';
import type { DeadLetters } from './ui-state.ts';

const of = { kind: 'queue', name: 'orders' } as const;

function letter(id: string, error: string): ListedMessage {
  return {
    id,
    reason: 'rejected',
    error,
    payload: jsonPayload(1),
    headers: {},
  } as unknown as ListedMessage;
}

const arrived = (...letters: readonly ListedMessage[]): UiEvent => ({
  type: 'dead-letters-arrived',
  of,
  letters,
  more: false,
});

function after(...events: readonly UiEvent[]): DeadLetters {
  const all: readonly UiEvent[] = [{ type: 'dead-letters-opened', of }, ...events];
  return all.reduce<DeadLetters | undefined>(reduceDeadLetters, undefined)!;
}

const ids = (letters: readonly ListedMessage[]): string => letters.map(({ id }) => id).join(' ');
const some = arrived(letter('1', 'late'), letter('2', 'bad'), letter('3', 'bad'), letter('4', 'bad'));

test('the causes are told with their numbers, the most frequent first after all', () => {
  const told = after(some).causes.map(({ count, text = 'all' }) => `${count} ${text}`);
  assert.equal(told, ['4 all', '3 rejected: bad', '1 rejected: late']);
});

test('a cause narrows them, and the ends of the causes are ends', () => {
  assert.is(ids(after(some, { type: 'cause-moved', by: 1 }).visible), '2 3 4');
  assert.is(ids(after(some, { type: 'cause-moved', by: 9 }).visible), '1');
  assert.is(ids(after(some, { type: 'cause-moved', by: -1 }).visible), '1 2 3 4');
});

test('while the node searches what was there stays and nothing can be done with it; a search that makes no sense finds nothing', () => {
  const searched: UiEvent = { type: 'dead-letters-searched', search: 'x:y' };
  const searching = after(some, searched);
  assert.equal([ids(searching.visible), searching.phase], ['1 2 3 4', 'loading']);
  const error = { code: 'invalid_search', sentence: 'At character 1: …' };
  const refused = after(some, searched, { type: 'dead-letters-failed', of, error });
  assert.equal([ids(refused.visible), refused.phase], ['', 'failed']);
});

test('what is done is done with what is marked and shown, else with the selected one', () => {
  const mark: UiEvent = { type: 'letters-marked', which: 'selected' };
  const down: UiEvent = { type: 'letter-moved', by: 1 };
  assert.is(ids(chosenRows(after(some, down))), '2');
  const marked = after(some, mark, down, mark, down);
  assert.is(ids(chosenRows(marked)), '1 2');
  const late = reduceDeadLetters(marked, { type: 'cause-moved', by: 2 })!;
  assert.is(ids(chosenRows(late)), '1');
});

test('all that are shown are marked at once, and once more none of them', () => {
  const all: UiEvent = { type: 'letters-marked', which: 'shown' };
  const bad = after(some, { type: 'cause-moved', by: 1 }, all);
  assert.equal([...bad.marked], ['2', '3', '4']);
  assert.is(reduceDeadLetters(bad, all)?.marked.size, 0);
});

test('what has gone takes its mark and an empty cause with it', () => {
  const mark: UiEvent = { type: 'letters-marked', which: 'shown' };
  const late = after(some, { type: 'cause-moved', by: 2 }, mark);
  const left = reduceDeadLetters(late, { type: 'messages-gone', group: of, ids: ['1'] })!;
  assert.equal([ids(left.visible), left.cause, left.marked.size, left.selected], ['2 3 4', undefined, 0, '2']);
});

test('an answer about another queue changes nothing', () => {
  const other: UiEvent = {
    type: 'dead-letters-arrived',
    of: { kind: 'queue', name: 'mail' },
    letters: [],
    more: false,
  };
  assert.is(ids(after(some, other).all), '1 2 3 4');
});

test.run();
