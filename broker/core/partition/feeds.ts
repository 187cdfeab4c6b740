import type { IEntry, IMessage } from '../../../proto/log/log-messages.ts';
import type { InputOf } from './partition-input.ts';
import { PartitionPart } from './partition-part.ts';

/** Reports committed messages to the live feeds that watch their queue, subscription or topic. */
export class Feeds extends PartitionPart {
  /** The ids of the watched queues and subscriptions. `addresses` stands for all topics. */
  readonly #watched = new Set<number | 'addresses'>();

  watch({ what, on }: InputOf<'watch'>): void {
    if (on) {
      this.#watched.add(what);
    } else {
      this.#watched.delete(what);
    }
  }

  override onPublished(offset: number, { address }: IMessage, entry: IEntry): void {
    if (this.#watched.size === 0) {
      return;
    }

    const groups: number[] = [];
    for (const { id } of this.leader.fold.reached) {
      if (this.#watched.has(id)) {
        groups.push(id);
      }
    }

    const isAddressed = this.#watched.has('addresses') && Boolean(address);
    if (groups.length > 0 || isAddressed) {
      this.leader.emit({ type: 'accepted', offset, entry, groups });
    }
  }

  override onGroupRemoved(group: number): void {
    if (this.#watched.delete(group)) {
      this.leader.emit({ type: 'watchEnded', group });
    }
  }
}
