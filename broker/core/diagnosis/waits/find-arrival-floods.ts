// Finds the traits that explain a rise of the arrivals.
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { termsOf } from '../../../../proto/shared/text/search/search-term.ts';
import { failuresMin } from '../traits/significance.ts';
import {
  correlatedTermsOf,
  coverageMin,
  findingsMax,
  findSuspectTraits,
  isBeyondChance,
} from '../traits/suspect-traits.ts';
import {
  hasTrait,
  lacksTrait,
  type MessageTerms,
  shareHaving,
  valueIn,
} from '../traits/trait-predicates.ts';
import type { SampledSet, WaitQuestion } from './waiting-and-running-sample.ts';

export interface Flood {
  readonly term: string;
  readonly twins: readonly string[];
  readonly earlierShare: number;
  readonly goesOn: boolean;
  readonly sender: string | undefined;
}

/**
 * `replaced` is a trait that took the place of the earlier messages, so that they are nothing to
 * compare with.
 */
export type ArrivalVerdict =
  | { readonly kind: 'flood'; readonly floods: readonly Flood[] }
  | { readonly kind: 'replaced'; readonly term: string }
  | { readonly kind: 'alike' | 'spread' | 'uncompared' };

/**
 * The arrivals of a culprit must have risen this many times as much as those of the other messages.
 */
const contrastMin = 3;
/**
 * If arrivals exceed the earlier ones by a smaller part, on average since the rise, chance decides
 * the shares of it.
 */
const riseMin = 0.2;
/** A rise may be gradual if its second half has this share of the sample, and so many messages. */
const gradual = { shareMin: 0.55, lengthMin: 100 };
/** The last part of the time before a rise is left out, because the rise is dated only roughly. */
const marginPart = 0.1;
/**
 * A flood goes on if it has kept a `share` of its rate in the last `part` of its time, or at least
 * in `ms`.
 */
const lately = { share: 0.25, part: 0.1, ms: 5_000 };
/**
 * The other messages have stopped if the sample should have had `expectedMin` of them, and has less
 * than a `share`.
 */
const stopped = { expectedMin: 8, share: 0.25 };

/** The rate around a sampled message is measured over so many others on each side. */
const neighbours = 3;

type Rise = NonNullable<WaitQuestion['arrivals']> & { readonly now: number };

const isStrong = (share: number, earlierShare: number): boolean =>
  share > earlierShare && share * (1 - earlierShare) >= contrastMin * earlierShare * (1 - share);

/**
 * Compares the messages that have arrived since a rise with the earlier ones. A gradual rise hardly
 * shows in its first half, so the second half is then compared alone.
 */
export function* compareArrivals(
  sampledEarlier: readonly MessageTerms[],
  arrived: SampledSet<MessageTerms>,
  rise: Rise,
): Steps<ArrivalVerdict> {
  const earlier = withoutMargin(sampledEarlier, rise);
  const verdict = yield* judge(new Rates(earlier, arrived, rise), rise);

  const roseAt = (rise.roseAt + rise.now) / 2;
  const messages = arrived.messages.filter(({ sentAt }) => sentAt >= roseAt);
  const share = messages.length / arrived.messages.length;
  const hasNobody = verdict.kind === 'alike' || verdict.kind === 'spread';
  if (!hasNobody || share < gradual.shareMin || messages.length < gradual.lengthMin) {
    return verdict;
  }
  const half = { messages, total: share * arrived.total };
  const ofHalf = yield* judge(new Rates(earlier, half, { ...rise, roseAt }), rise);
  return ofHalf.kind === 'flood' ? ofHalf : verdict;
}

/**
 * Leaves an earlier flood out of the earlier messages, if they are far more than the rate of before
 * explains. Its culprit would look usual, and so not be named when it floods again.
 */
export function withoutEarlierFlood(
  earlier: SampledSet<MessageTerms>,
  rise: Rise,
): SampledSet<MessageTerms> {
  const sorted = earlier.messages.toSorted((a, b) => a.sentAt - b.sentAt);
  const weight = earlier.total / sorted.length;
  const usualIn = (ms: number) => (rise.before * ms) / 1_000;
  if (
    sorted.length === 0 ||
    earlier.total <= contrastMin * usualIn(rise.roseAt - sorted[0]!.sentAt)
  ) {
    return earlier;
  }

  const isInFlood = (index: number) => {
    const around = sorted.slice(Math.max(0, index - neighbours), index + neighbours + 1);
    const ms = around.at(-1)!.sentAt - around[0]!.sentAt;
    return (around.length - 1) * weight > contrastMin * usualIn(ms);
  };
  const messages = sorted.filter((_, index) => !isInFlood(index));
  return messages.length < failuresMin ? earlier : { messages, total: weight * messages.length };
}

/**
 * Looks for a flood among the messages that a rule does not postpone. The postponed ones delay
 * nobody, but would outweigh it. A search counts only as far as its terms are traits.
 */
export function* floodBesideRule(
  earlier: SampledSet<MessageTerms>,
  arrived: SampledSet<MessageTerms>,
  rise: Rise,
  searches: readonly string[],
): Steps<ArrivalVerdict | undefined> {
  if (searches.length === 0) {
    return undefined;
  }
  const tests = searches.map((search) => termsOf(search).map(({ text }) => hasTrait(text)));
  const isOther = (message: MessageTerms) => !tests.some((all) => all.every((has) => has(message)));
  const othersIn = ({ messages: all, total }: SampledSet<MessageTerms>) => {
    const messages = all.filter(isOther);
    return { messages, total: (total * messages.length) / all.length };
  };

  const others = othersIn(earlier);
  const earlierMs = rise.roseAt - Math.min(...earlier.messages.map(({ sentAt }) => sentAt));
  const before = (1_000 * others.total) / earlierMs;
  const verdict = yield* compareArrivals(others.messages, othersIn(arrived), { ...rise, before });
  return verdict.kind === 'flood' ? verdict : undefined;
}

function* judge(rates: Rates, rise: Rise): Steps<ArrivalVerdict> {
  let { earlier, arrived } = rates;
  if (earlier.length < failuresMin || arrived.length < failuresMin) {
    return { kind: 'uncompared' };
  }
  const wholeRise = rates.riseOf(earlier, arrived);
  if (1_000 * wholeRise < riseMin * rise.before) {
    return { kind: 'alike' };
  }
  const floods: Flood[] = [];
  let replacing: string | undefined;
  let hasShifted = false;
  while (floods.length < findingsMax && earlier.length > 0) {
    const suspects = (yield* findSuspectTraits(arrived, earlier, {
      countMin: failuresMin,
      isStrong,
    })).filter((suspect) => isBeyondChance(suspect, arrived, earlier));
    const riseOf = (term: string) =>
      rates.riseOf(earlier.filter(hasTrait(term)), arrived.filter(hasTrait(term)));
    const large = suspects.filter(({ term }) => riseOf(term) >= coverageMin * wholeRise);
    const adding = large.filter(({ term }) => !rates.haveOthersStopped(term));
    hasShifted ||= large.length > 0;
    replacing ??= large.find((suspect) => !adding.includes(suspect))?.term;
    const [first] = adding;
    if (first === undefined) {
      break;
    }
    const { term } = first;
    const having = arrived.filter(hasTrait(term));
    const earlierShare = shareHaving(rates.earlier, term);
    const twins = correlatedTermsOf(first, adding, having);
    floods.push({
      term,
      twins,
      earlierShare,
      goesOn: rates.goesOn(term),
      sender: senderOf(having),
    });
    earlier = earlier.filter(lacksTrait(term));
    arrived = arrived.filter(lacksTrait(term));
  }
  if (floods.length > 0 && rates.riseOf(earlier, arrived) < wholeRise / 2) {
    return { kind: 'flood', floods };
  }
  if (replacing !== undefined) {
    return { kind: 'replaced', term: replacing };
  }
  return { kind: hasShifted ? 'spread' : 'alike' };
}

function withoutMargin(earlier: readonly MessageTerms[], { roseAt }: Rise): MessageTerms[] {
  const first = Math.min(...earlier.map(({ sentAt }) => sentAt));
  return earlier.filter(({ sentAt }) => sentAt <= roseAt - marginPart * (roseAt - first));
}

/** The user who sent most of the messages. */
function senderOf(messages: readonly MessageTerms[]): string | undefined {
  const senders = Map.groupBy(messages, ({ terms }) =>
    [...terms].find((term) => term.startsWith('sender:')),
  );
  const [term] = [...senders].find(([, own]) => 2 * own.length > messages.length) ?? [];
  const value = term && valueIn(term);
  return value?.startsWith('"') ? JSON.parse(value) : value;
}

/** Turns parts of the two samples into messages per ms. */
class Rates {
  readonly earlier: readonly MessageTerms[];
  readonly arrived: readonly MessageTerms[];
  readonly #rise: Rise;
  /** The number of messages that each of `arrived` stands for. */
  readonly #weight: number;

  constructor(
    earlier: readonly MessageTerms[],
    { messages, total }: SampledSet<MessageTerms>,
    rise: Rise,
  ) {
    this.earlier = earlier;
    this.arrived = messages;
    this.#rise = rise;
    this.#weight = total / messages.length;
  }

  riseOf(
    earlier: readonly MessageTerms[],
    arrived: readonly MessageTerms[],
    forMs = this.#sinceMs,
  ): number {
    return (arrived.length * this.#weight) / forMs - this.#rateOf(earlier);
  }

  goesOn(term: string): boolean {
    const earlier = this.earlier.filter(hasTrait(term));
    const arrived = this.arrived.filter(hasTrait(term));
    const latelyMs = Math.min(this.#sinceMs, Math.max(lately.ms, lately.part * this.#sinceMs));
    const latest = arrived.filter(({ sentAt }) => sentAt >= this.#rise.now - latelyMs);
    return this.riseOf(earlier, latest, latelyMs) >= lately.share * this.riseOf(earlier, arrived);
  }

  /**
   * Whether the messages without a trait stopped while those with it arrived. A new format of all
   * messages looks so.
   */
  haveOthersStopped(term: string): boolean {
    const times = this.arrived.filter(hasTrait(term)).map(({ sentAt }) => sentAt);
    const from = Math.min(...times);
    const until = Math.max(...times);
    const expected =
      (this.#rateOf(this.earlier.filter(lacksTrait(term))) * (until - from)) / this.#weight;
    const others = this.arrived
      .filter(lacksTrait(term))
      .filter(({ sentAt }) => sentAt >= from && sentAt <= until);
    return expected >= stopped.expectedMin && others.length < stopped.share * expected;
  }

  get #sinceMs(): number {
    return Math.max(1, this.#rise.now - this.#rise.roseAt);
  }

  #rateOf(earlier: readonly MessageTerms[]): number {
    return (this.#rise.before * earlier.length) / this.earlier.length / 1_000;
  }
}
