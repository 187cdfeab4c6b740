import { parseRate } from '../../../../proto/shared/text/parse-rate.ts';
import type { NaiveQueue } from '../models/naive-queue.ts';

/** A delivery, which happened between a receive's call and its response. */
export interface Granted {
  readonly askedAt: number;
  readonly now: number;
}

/** Checks that no leader gives a key more messages in one period than `ratePerKey` allows. */
export class KeyRateCheck {
  /** The deliveries by queue, leader and key. */
  readonly #granted = new Map<string, Granted[]>();

  /** Records a delivery of the leader `term`. Returns the violation, if it is certain to be one. */
  delivered(queue: NaiveQueue, term: unknown, key: string, granted: Granted): string | undefined {
    const rate = parseRate(queue.ratePerKey);
    if (rate === undefined || key === '') {
      return undefined;
    }

    const all = this.#granted.getOrInsert(`${queue.id} ${term} ${key}`, []);
    all.push(granted);
    const inPeriod = all.filter(({ askedAt }) => granted.now - askedAt < rate.periodMs);
    if (inPeriod.length <= rate.count) {
      return undefined;
    }
    return `${key} of ${queue.name} got ${inPeriod.length} messages under ${queue.ratePerKey}`;
  }
}
