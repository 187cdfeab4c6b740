import type { IEntry, IMessage } from '../../../proto/log/protobuf-types.ts';
import type { InputOf } from './input-and-effect-types.ts';
import { LeaderPart } from './leader-part.ts';

/** Reports committed messages to the live feeds that watch their queue, subscription or topic. */
export class FeedNotifier extends LeaderPart {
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
    for (const { id } of this.leader.state.reached) {
      if (this.#watched.has(id)) {
        groups.push(id);
      }
    }

    const isAddressed = this.#watched.has('addresses') && Boolean(address);
    if (groups.length > 0 || isAddressed) {
      this.leader.emit({ type: 'accepted', offset, entry, groups });
    }
  }

  /** Reports a gap for the uncommitted messages. The next leader commits them without any event. */
  override stepDown(): void {
    const { log, state } = this.leader;
    const uncommitted = this.#watched.size === 0 ? [] : log.suffix();
    const messages = uncommitted.flatMap(({ entry }) => entry.message ?? []);
    if (messages.length === 0) {
      return;
    }

    const addresses = [...new Set(messages.flatMap(({ address }) => address || []))];
    const queues = messages.flatMap(({ address, stream }) => (address ? [] : (stream ?? 0)));
    const subscriptions = addresses.flatMap((address) => state.subscriptionsOf(address));
    const groups = new Set([...queues, ...subscriptions.map(({ id }) => id)]);
    this.leader.emit({ type: 'feedGap', groups: [...groups], addresses });
  }

  override onGroupRemoved(group: number): void {
    if (this.#watched.delete(group)) {
      this.leader.emit({ type: 'watchEnded', group });
    }
  }
}
