// The marked messages of a list, and the rule that a key acts on all of them or says that it
// cannot.
//
// A key may be bound by the list, by its page or by the screen, and a refused action falls through
// to the next one. So the rule is applied once, to all actions of a page. An action passes only if
// its `targets` contain every mark, and one that names no targets is refused.
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import { type KeyMeaning, keysOf } from '../key-bindings.ts';
import type { ActionGuard, ScreenAction } from '../page.ts';
import { keyLabel } from '../terminal/input-events.ts';

/** The keys that act on existing messages, whichever pane has the focus. */
const keysOnMessages: readonly KeyMeaning[] = [
  'ack',
  'nack',
  'reject',
  'extend',
  'release',
  'retry',
  'postpone',
  'undoPostpone',
  'redrive',
  'redriveAll',
  'deleteMatches',
  'resend',
  'save',
  'saveAll',
  'pager',
  'pipe',
];
/** The keys that act on the row of the focused pane, which may be a queue. */
const keysOnRows: readonly KeyMeaning[] = ['copy', 'delete'];

export class MarkedRows implements ActionGuard {
  readonly #ids = new Set<string>();
  /** The marked messages that the user's last action may remove from the list. */
  #handled = new Set<string>();
  #lost = 0;

  get size(): number {
    return this.#ids.size;
  }

  /** The number of marked messages that have left the list without an action on them. */
  get lost(): number {
    return this.#lost;
  }

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  clear(): void {
    this.#ids.clear();
    this.#lost = 0;
  }

  /** Marks the messages, or unmarks them if all are marked. */
  toggle(ids: readonly string[]): void {
    const wasEmpty = this.size === 0;
    const change = ids.every((id) => this.has(id)) ? 'delete' : 'add';
    for (const id of ids) {
      this.#ids[change](id);
      this.#handled.delete(id);
    }

    if (wasEmpty || this.size === 0) {
      this.#lost = 0;
    }
  }

  /** Unmarks the messages that have left the list. */
  keepListed(isListed: (id: string) => boolean): void {
    for (const id of this.#ids) {
      if (!isListed(id)) {
        this.#ids.delete(id);
        this.#lost += Number(!this.#handled.has(id));
      }
    }
  }

  guard(action: ScreenAction, hasFocus: boolean): ScreenAction {
    if (this.size + this.#lost === 0 || action.refusal || !actsOnMessages(action, hasFocus)) {
      return action;
    }
    if (this.size === 0) {
      return { ...action, run: () => this.#reportLoss() };
    }

    const covered = action.targets?.filter((id) => this.has(id)).length ?? 0;
    if (covered < this.size) {
      return { ...action, refusal: this.#refusalOf(action, covered) };
    }
    return { ...action, run: (signal) => this.#run(action, signal) };
  }

  #run(action: ScreenAction, signal: AbortSignal): unknown {
    this.#handled = new Set(action.changes ? this.#ids : []);
    if (action.changes) {
      this.#lost = 0;
    }
    return action.run(signal);
  }

  /** Stops a key that was meant for the lost marks, and would now hit other messages. */
  #reportLoss(): never {
    const lost = commaCountText(this.#lost, 'marked message');
    this.clear();
    throw new Error(`${lost} left the list, so nothing was done. No message is marked now.`);
  }

  #refusalOf({ key }: ScreenAction, covered: number): string {
    const name = keyLabel(keysOf(key)[0]!);
    const marked = commaCountText(this.size, 'marked message');
    const limit = covered === 0 ? '' : `, only on ${thousandsText(covered)}`;
    return `${name} cannot act on the ${marked} here${limit}. In the list, Space unmarks one, and * marks or unmarks all.`;
  }
}

const actsOnMessages = ({ key }: ScreenAction, hasFocus: boolean): boolean =>
  key !== undefined && (keysOnMessages.includes(key) || (hasFocus && keysOnRows.includes(key)));
