// The payloads that a login has sent, for the send form. They are never written to disk.
import { sumOf } from '../../../proto/shared/sum.ts';
import { addToHistory } from '../lists/search-and-prompt.ts';

const bytesMax = 8 * 1024 * 1024;

/** Creates the history of one login, for `screen.keep`. The newest payload comes first. */
export const payloadHistory = (): string[] => [];

/** Adds a payload to a history, and drops the oldest ones beyond its limits. */
export function rememberPayload(history: string[], payload: string): void {
  addToHistory(history, payload);
  while (sumOf(history, (each) => Buffer.byteLength(each)) > bytesMax) {
    history.pop();
  }
}

/** One form's position in the history. It keeps typed and edited text while the user browses. */
export class PayloadHistoryCursor {
  /** The form's own text, then the earlier payloads. */
  readonly #texts: string[];
  #position = 0;

  constructor(history: readonly string[]) {
    this.#texts = ['', ...history];
  }

  canMove(by: number): boolean {
    return this.#texts[this.#position + by] !== undefined;
  }

  /** Leaves the `shown` text, and returns the one that is `by` steps older. */
  move(by: number, shown: string): string {
    this.#texts[this.#position] = shown;
    this.#position += by;
    return this.#texts[this.#position]!;
  }
}
