import type { IEntry } from '../../../proto/log-messages.ts';
import type { LeaderState } from './leader-state.ts';
import type { InputOf } from './partition-input.ts';

/** Reports committed messages to feeds, for watched groups or for all topics. This state is never logged. */
export class Watching {
  readonly #leader: LeaderState;
  readonly #groups = new Set<number>();
  #addresses = false;

  constructor(leader: LeaderState) {
    this.#leader = leader;
  }

  watch({ what, on }: InputOf<'watch'>): void {
    if (what === 'addresses') this.#addresses = on;
    else if (on) this.#groups.add(what);
    else this.#groups.delete(what);
  }

  /** Reports the message that the fold has just applied, if it is watched. */
  accepted(offset: number, entry: IEntry): void {
    const groups: number[] = [];
    for (const { id } of this.#leader.fold.reached) if (this.#groups.has(id)) groups.push(id);
    const isAddressed = this.#addresses && Boolean(entry.message?.address);
    if (groups.length > 0 || isAddressed) this.#leader.emit({ type: 'accepted', offset, entry, groups });
  }

  groupRemoved(group: number): void {
    if (!this.#groups.delete(group)) return;
    this.#leader.emit({ type: 'watchEnded', group });
  }

  /** False most of the time. Then this check is all that feeds cost a message. */
  get isWatched(): boolean {
    return this.#addresses || this.#groups.size > 0;
  }
}
