import type { GroupMessages } from './group-messages.ts';
import { Settler, type SettlerOptions } from './settler.ts';

/** One `Settler` per queue or subscription, created on first use. */
export class Settlers {
  readonly #messages: GroupMessages;
  readonly #options: SettlerOptions;
  readonly #settlers = new Map<string, Settler>();

  constructor(messages: GroupMessages, options: SettlerOptions) {
    this.#messages = messages;
    this.#options = options;
  }

  of(group: string): Settler {
    let settler = this.#settlers.get(group);
    if (settler === undefined) {
      settler = new Settler(group, this.#messages, this.#options);
      this.#settlers.set(group, settler);
    }
    return settler;
  }

  /** Resolves when no settlement is pending. */
  async idle(): Promise<void> {
    await Promise.all([...this.#settlers.values()].map((settler) => settler.idle()));
  }
}
