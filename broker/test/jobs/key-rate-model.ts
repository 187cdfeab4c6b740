import { parseRate } from '../../../proto/shared/text/parse-rate.ts';

/** The rule of `ratePerKey`, with a list of all deliveries. It is exact for counts up to ten. */
export class KeyRateModel {
  #option: string | undefined;
  #deliveries: { readonly key: string; readonly at: number }[] = [];

  /** Follows the option. Removing it forgets the deliveries. */
  setOption(option: string | undefined): void {
    this.#option = option;
    if (option === undefined) {
      this.forget();
    }
  }

  delivered(key: string, at: number): void {
    if (key && this.#option !== undefined) {
      this.#deliveries.push({ key, at });
    }
  }

  isExhausted(key: string, now: number): boolean {
    const rate = parseRate(this.#option ?? '');
    if (rate === undefined) {
      return false;
    }
    const recent = this.#deliveries.filter(
      (one) => one.key === key && now < one.at + rate.periodMs,
    );
    return recent.length >= rate.count;
  }

  forget(): void {
    this.#deliveries = [];
  }
}
