import type { BrowsePage } from '../../client/client.ts';
import type { CommandContext } from '../command.ts';
import { ProgressLine } from './progress-line.ts';
import { countText } from './units.ts';

type Page = Pick<BrowsePage, 'looked' | 'cursor'> & { readonly messages: readonly unknown[] };

/** The progress bar of a search that needs several calls. */
export class SearchProgress implements Disposable {
  readonly #line: ProgressLine;
  readonly #countAll: () => Promise<number>;
  #looked = 0;
  #total: number | undefined;

  /** Creates a search's progress bar. `countAll` fetches the number of messages to search, at most once. */
  constructor(context: CommandContext, countAll: () => Promise<number>) {
    this.#line = new ProgressLine(context);
    this.#countAll = countAll;
  }

  /** Updates the progress bar after a page of a message search. Erases it if the page has messages to print. */
  async answered({ looked, messages, cursor }: Page): Promise<void> {
    this.#looked += looked ?? 0;
    if (messages.length > 0) this.#line.clear();
    if (messages.length > 0 || cursor === undefined) return;
    this.#total ??= await this.#countAll();
    // New messages may have arrived since they were counted.
    const total = Math.max(this.#total, this.#looked);
    this.#line.show(this.#looked, total, `${countText(this.#looked, 'message')} looked at`);
  }

  [Symbol.dispose](): void {
    this.#line[Symbol.dispose]();
  }
}
