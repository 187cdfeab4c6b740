// Finds the traits that the failed messages of one cause share, and the successes of the same time do not.
import { chanceOf, contrastMin, failuresMin, falseAlarmChance, type Round, type Steps } from './chance.ts';

export type FailedState = 'dead' | 'retrying';

/** One message of a sample. A message occurs once, however often it was tried. */
export interface ComparedMessage {
  /** `other` is a message that still waits, was dropped, or failed with an error that was not read. */
  readonly state: FailedState | 'acked' | 'other';
  /** The id of a failed message's cause. */
  readonly cause: string | undefined;
  readonly terms: ReadonlySet<string>;
  readonly unread: readonly string[];
}

const roundLength = 6;
/** A trait must cover this share of the failed messages that no earlier finding covers. */
const coverageMin = 0.2;
const findingsMax = 3;
const testedMax = 8;

/** Whether a message matches a term. `!json.id:*` stands for a missing field. */
export const hasTrait = ({ terms }: ComparedMessage, term: string): boolean =>
  term.startsWith('!') ? !terms.has(term.slice(1)) : terms.has(term);

/** The messages from the first failure of a cause to its last. `messages` must be in the order of their sends. */
export function periodOf(messages: readonly ComparedMessage[], cause: string): ComparedMessage[] {
  const isOfCause = (message: ComparedMessage) => message.cause === cause;
  return messages.slice(messages.findIndex(isOfCause), messages.findLastIndex(isOfCause) + 1);
}

/**
 * The search terms that set the failures of `cause` apart within its period, the strongest first. `causeCount` is the
 * number of causes that are compared, because each is another chance for a false alarm.
 */
export function* sharedTraits(period: readonly ComparedMessage[], cause: string, causeCount: number): Steps<string[]> {
  const found: string[] = [];
  let left = period;
  while (found.length < findingsMax) {
    const term = yield* strongestTrait(left, cause, falseAlarmChance / causeCount);
    if (term === undefined) break;
    found.push(term);
    left = left.filter((message) => !hasTrait(message, term));
  }
  return found;
}

function* strongestTrait(all: readonly ComparedMessage[], cause: string, chanceMax: number): Steps<string | undefined> {
  const compared = all.filter((message) => message.cause === cause || message.state === 'acked');
  const failed = compared.filter((message) => message.cause === cause).length;
  const acked = compared.length - failed;
  if (failed < failuresMin || acked === 0) return undefined;
  const counts = yield* countTraits(compared, failed);
  // Each trait that is common enough to be named is another chance for a false alarm.
  const common = [...counts].filter(([, count]) => count.failed + count.acked >= failuresMin);
  const suspects = common
    .filter(([, count]) => count.failed >= Math.max(failuresMin, coverageMin * failed))
    .filter(([, count]) => count.failed / failed >= (contrastMin * count.acked) / acked)
    .map(([term, count]) => ({ term, lead: count.failed / failed - count.acked / acked, rank: rankOf(term) }))
    .sort((a, b) => b.lead - a.lead || a.rank - b.rank);
  for (const { term } of suspects.slice(0, testedMax)) {
    yield;
    if (compared.some((message) => isUnknown(message, term))) continue;
    if (chanceOf(roundsOf(compared, cause, term)) > chanceMax / common.length) continue;
    // A value that always fails with another error is missing from the successes, but says nothing about this cause.
    if (chanceOf(roundsOf(all, cause, term)) <= chanceMax) return term;
  }
  return undefined;
}

type TraitCounts = Map<string, { failed: number; acked: number }>;

function* countTraits(compared: readonly ComparedMessage[], failed: number): Steps<TraitCounts> {
  const counts: TraitCounts = new Map();
  for (const [index, { state, terms }] of compared.entries()) {
    if (index % 100 === 0) yield;
    for (const term of terms) {
      const count = counts.get(term) ?? { failed: 0, acked: 0 };
      counts.set(term, count);
      count[state === 'acked' ? 'acked' : 'failed'] += 1;
    }
  }
  const acked = compared.length - failed;
  const fields = [...counts].filter(([term, count]) => isField(term) && count.acked >= failuresMin);
  for (const [term, count] of fields)
    counts.set(`!${term}`, { failed: failed - count.failed, acked: acked - count.acked });
  return counts;
}

/** Whether a term asks only for the presence or the absence of a field. */
export const isField = (term: string): boolean => term.indexOf(':') === term.length - 2 && term.endsWith('*');

const fieldOf = (term: string): string => term.slice(term.startsWith('!') ? 1 : 0, term.indexOf(':'));

const fieldOrder = ['name', 'address', 'json', 'header', 'sender', 'key'];

/** Orders traits that fit equally well: a value before a missing field and a present one, and outer fields first. */
function rankOf(term: string): number {
  const path = fieldOf(term).split('.');
  const kind = !isField(term) ? 0 : term.startsWith('!') ? 1 : 2;
  return 100 * kind + 10 * fieldOrder.indexOf(path[0]!) + path.length;
}

/** Whether the unread part of a message may match the term. */
function isUnknown({ terms, unread }: ComparedMessage, term: string): boolean {
  if (unread.length === 0 || terms.has(term)) return false;
  const field = fieldOf(term);
  const isRead = terms.has(`${field}:*`) && (isField(term) || !field.includes('*'));
  return !isRead && unread.some((outer) => `${field}.`.startsWith(`${outer}.`));
}

function roundsOf(messages: readonly ComparedMessage[], cause: string, term: string): Round[] {
  const rounds: Round[] = [];
  for (let from = 0; from < messages.length; from += roundLength) {
    const round = messages.slice(from, from + roundLength);
    const suspects = round.filter((message) => hasTrait(message, term));
    rounds.push({
      outcomes: round.length,
      failures: round.filter((message) => message.cause === cause).length,
      suspects: suspects.length,
      failedSuspects: suspects.filter((message) => message.cause === cause).length,
    });
  }
  return rounds;
}
