import type { ChosenMessage } from '../../groups/order/delivery-lane.ts';
import { isScheduled } from '../../postpone/postponed-state-lookups.ts';
import { takeFirst } from '../../take-first.ts';
import { type GroupWithLeases, keyCapacity, type LimitContext } from './delivery-limits.ts';
import type { BypassMessage, Hold } from './worker-requested-holds.ts';

/**
 * One pick among the messages that pass the holds of a group. They obey all other limits. In an
 * ordered group, the first message of a key is picked in place of a passing one behind it.
 */
export class HoldBypassPicker {
  readonly #limited: GroupWithLeases;
  readonly #context: LimitContext;
  readonly #wanted: number;
  readonly #skips: (offset: number) => boolean;
  /** The deliverable messages of the held keys that were asked for. */
  readonly #ofKeys = new Map<number, ChosenMessage[]>();

  /** Begins a pick of up to `wanted` messages. `skips` leaves out some, such as leased ones. */
  constructor(
    limited: GroupWithLeases,
    context: LimitContext,
    wanted: number,
    skips: (offset: number) => boolean,
  ) {
    this.#limited = limited;
    this.#context = context;
    this.#wanted = wanted;
    this.#skips = skips;
  }

  get #holds(): ReadonlyMap<number, Hold> {
    return this.#context.rateLimits.holds.byGroup.get(this.#limited.group.id)!;
  }

  /** Picks the messages for a group that is held as a whole. */
  ofWholeGroup(): ChosenMessage[] {
    const candidates = takeFirst(this.#deliverable(this.#holds.values()), this.#wanted);
    const choices = candidates.flatMap((candidate) => this.#choose(candidate) ?? []);

    // Messages without turns are read in the order in which they are picked.
    const haveTurns = choices.every(({ turn }) => turn !== undefined);
    return haveTurns ? choices : choices.sort((a, b) => a.offset - b.offset);
  }

  /** The number of messages that a key may get now. A held key gets only passing ones. */
  capacityOf(key: number): number {
    const hold = this.#holds.get(key);
    if (hold === undefined) {
      return keyCapacity(this.#limited, this.#context, key);
    }

    return this.#ofKeys.getOrInsertComputed(key, () =>
      takeFirst(this.#deliverable([hold]), this.#wanted),
    ).length;
  }

  /**
   * Gives the turns of held keys to their passing messages. `capacityOf` must have limited the
   * turns.
   */
  fillTurns(choices: readonly ChosenMessage[]): ChosenMessage[] {
    const passingOf = ({ turn }: ChosenMessage) => this.#ofKeys.get(turn!.key);
    for (const { offset } of choices.filter(passingOf)) {
      this.#limited.group.index!.order.putBack(offset);
    }

    return choices.flatMap((choice) => {
      const passing = passingOf(choice);
      if (passing === undefined) {
        return choice;
      }
      const chosen = this.#choose(passing.shift()!);
      return chosen ? { ...chosen, turn: choice.turn! } : [];
    });
  }

  /**
   * Yields the messages that can be delivered through these holds, as far as their keys have
   * capacity.
   */
  *#deliverable(holds: Iterable<Hold>): Generator<ChosenMessage> {
    const isOrdered = this.#limited.group.definition.ordered === 'key';
    const capacityLeft = new Map<number, number>();
    const yielded = new Set<number>();

    for (const message of this.#passingNow(holds)) {
      const { key } = message;
      const capacity =
        capacityLeft.get(key) ?? keyCapacity(this.#limited, this.#context, key, true);
      capacityLeft.set(key, capacity);
      if (capacity === 0 || !this.#isReady(message)) {
        continue;
      }

      const first = this.#firstInLine(message);
      if (this.#isReady(first) && !this.#skips(first.offset) && !yielded.has(first.offset)) {
        yielded.add(first.offset);
        capacityLeft.set(key, capacity - 1);
        yield first;
      }
      if (isOrdered && key !== 0) {
        capacityLeft.set(key, 0);
      }
    }
  }

  *#passingNow(holds: Iterable<Hold>): Generator<BypassMessage> {
    for (const { passing } of holds) {
      for (const message of passing) {
        if (message.passesAt <= this.#context.now) {
          yield message;
        }
      }
    }
  }

  /** Whether a message is ready or leased. A running seek may still find one that comes first. */
  #isReady({ offset }: ChosenMessage): boolean {
    const { group } = this.#limited;
    return !group.seek && group.attemptsOfLive(offset) !== undefined && !isScheduled(group, offset);
  }

  #firstInLine(message: BypassMessage): ChosenMessage {
    const { index } = this.#limited.group;
    const indexed = message.key === 0 ? undefined : index?.get(message.offset);
    const blocker = indexed && index!.order.blockerOf(indexed);
    return { ...message, offset: blocker ?? message.offset };
  }

  /** Takes a message out of its lane, if it has one. Undefined if it is chosen already. */
  #choose(choice: ChosenMessage): ChosenMessage | undefined {
    const { index, returned } = this.#limited.group;
    const { offset } = choice;
    if (!index?.orders(offset)) {
      return { ...choice, from: returned.has(offset) ? offset : choice.from, passesHolds: true };
    }

    const message = index.get(offset)!;
    const isChosen = index.order.main.chooseOne(message);
    return isChosen ? { ...choice, from: message.from, passesHolds: true } : undefined;
  }
}
