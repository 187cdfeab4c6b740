// Turns committed entries into events for the parts of a partition's leader.
//
// A part declares the events that it needs by overriding their methods of `CommitListener`. It gets
// each event right after the state machine has applied the entry, in the order of `createParts`.
import type {
  IEntry,
  IFilledMessage,
  IMessage,
  IReturned,
  IReturnedMessage,
  ISettled,
} from '../../../proto/log/protobuf-types.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { LeaderContext } from './leader-context.ts';

/** The events of committed entries. */
export abstract class CommitListener {
  /** A message was sent to a queue or a topic. `onArrived` follows for each group that gets it. */
  onPublished?(offset: number, message: IMessage, entry: IEntry): void;
  /** A new message has reached a group. It is ready, unless it has a `dueAt`. */
  onArrived?(group: DeliveryGroup, offset: number, message: IMessage, publishedAt: number): void;
  /** A backfill or a seek has given a subscription older messages of its topic. */
  onFilled?(group: DeliveryGroup, messages: readonly IFilledMessage[]): void;
  /** Messages were acked or dropped, have expired, or have become dead letters. */
  onSettled?(group: number, settled: ISettled): void;
  /** Messages were returned or postponed. `onRequeued` follows for those without a `dueAt`. */
  onReturned?(group: number, messages: readonly IReturnedMessage[]): void;
  /** Messages were requeued or staged, so delivery may pick them. */
  onOffered?(group: DeliveryGroup, offsets: readonly number[]): void;
  /** Messages are ready after a failure, a delay or a redrive. `onOffered` comes first. */
  onRequeued?(group: DeliveryGroup, offsets: readonly number[]): void;
  /**
   * The state machine has ignored an entry that settles or returns messages
   * (`miscounted-group-rules.ts`).
   */
  onIgnored?(group: DeliveryGroup): void;
  /** A group's rule of postponement was set or ended. */
  onRuleChanged?(group: number): void;
  /** A group was created, or its options have changed. */
  onGroupDefined?(group: DeliveryGroup): void;
  onGroupRemoved?(group: number): void;
  onTopicRemoved?(topic: number): void;
}

type EventName = keyof CommitListener;
type EventArguments = { [Name in EventName]: Parameters<Required<CommitListener>[Name]> };
type Handlers = { [Name in EventName]: readonly ((...args: EventArguments[Name]) => void)[] };
type GroupId = number | null | undefined;

export class CommitEvents {
  readonly #leader: LeaderContext;
  readonly #listeners: readonly CommitListener[];
  /** The bound methods for each event that has occurred. A lookup for each message is slower. */
  readonly #handlers: Partial<Handlers> = {};

  constructor(leader: LeaderContext, listeners: readonly CommitListener[]) {
    this.#leader = leader;
    this.#listeners = listeners;
  }

  /** Emits the events of an entry that the state machine has just applied. */
  committed(offset: number, entry: IEntry): void {
    if (entry.message) {
      this.#published(offset, entry.message, entry);
      return;
    }

    const returned = entry.returned ?? entry.postponed;
    this.#checkIgnored(offset, entry.settled ?? returned);

    if (entry.settled) {
      this.#emit('onSettled', entry.settled.group ?? 0, entry.settled);
    } else if (returned) {
      this.#returned(returned);
    } else if (entry.due?.isStaged) {
      this.#emit('onOffered', this.#group(entry.due.group)!, entry.due.offsets ?? []);
    } else if (entry.due) {
      this.#requeued(entry.due.group, entry.due.offsets);
    } else {
      this.#rareCommitted(entry);
    }
  }

  #rareCommitted(entry: IEntry): void {
    if (entry.redriven) {
      this.#requeued(entry.redriven.group, entry.redriven.offsets);
    } else if (entry.postponeRule) {
      this.#emit('onRuleChanged', entry.postponeRule.group ?? 0);
    } else if (entry.groupDefined) {
      this.#groupDefined(entry.groupDefined.id);
    } else if (entry.filled) {
      this.#filled(entry.filled.group, entry.filled.messages);
    } else if (entry.sought) {
      this.#filled(entry.sought.group, entry.sought.again);
    } else if (entry.groupRemoved) {
      this.#emit('onGroupRemoved', entry.groupRemoved.id!);
    } else if (entry.topicRemoved) {
      this.#emit('onTopicRemoved', entry.topicRemoved.id!);
    }
  }

  #published(offset: number, message: IMessage, entry: IEntry): void {
    for (const handle of this.#handlers.onPublished ?? this.#bind('onPublished')) {
      handle(offset, message, entry);
    }

    const publishedAt = entry.timestamp ?? 0;
    for (const group of this.#leader.state.reached) {
      for (const handle of this.#handlers.onArrived ?? this.#bind('onArrived')) {
        handle(group, offset, message, publishedAt);
      }
    }
  }

  #checkIgnored(offset: number, ending: ISettled | IReturned | null | undefined): void {
    const group = ending ? this.#group(ending.group) : undefined;
    if (group?.miscountedAt === offset) {
      this.#emit('onIgnored', group);
    }
  }

  #returned({ group, messages }: IReturned): void {
    this.#emit('onReturned', group ?? 0, messages ?? []);

    const ready = messages?.filter(({ dueAt }) => !dueAt).map(({ offset }) => offset ?? 0);
    this.#requeued(group, ready);
  }

  #requeued(id: GroupId, offsets: readonly number[] | null | undefined): void {
    const group = this.#group(id);
    if (group) {
      this.#emit('onOffered', group, offsets ?? []);
      this.#emit('onRequeued', group, offsets ?? []);
    }
  }

  #filled(id: GroupId, messages: readonly IFilledMessage[] | null | undefined): void {
    const group = this.#group(id);
    if (group) {
      this.#emit('onFilled', group, messages ?? []);
    }
  }

  #groupDefined(id: GroupId): void {
    const group = this.#group(id);
    if (group) {
      this.#emit('onGroupDefined', group);
    }
  }

  #group(id: GroupId): DeliveryGroup | undefined {
    return this.#leader.state.groups.get(id ?? 0);
  }

  #emit<Name extends EventName>(name: Name, ...args: EventArguments[Name]): void {
    const handlers: Handlers[Name] = this.#handlers[name] ?? this.#bind(name);
    for (const handle of handlers) {
      handle(...args);
    }
  }

  #bind<Name extends EventName>(name: Name): Handlers[Name] {
    const bound: unknown = this.#listeners.flatMap(
      (listener) => listener[name]?.bind(listener) ?? [],
    );
    this.#handlers[name] = bound as Handlers[Name];
    return bound as Handlers[Name];
  }
}
