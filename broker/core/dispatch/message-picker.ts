import { limits } from '../../../proto/limits.ts';
import type { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { isSeekStalled } from '../groups/group-seek.ts';
import type { OffsetIndex } from '../groups/offset-index.ts';
import type { ChosenMessage } from '../groups/order/delivery-lane.ts';
import type { DeliveryOrder } from '../groups/order/delivery-order.ts';
import { isStaged } from '../postpone/postponed-state-lookups.ts';
import type { AdmissionGate } from '../postpone/staged-delivery-gate.ts';
import { BacklogReader } from './backlog-reader.ts';
import type { ActionSink, DispatchContext } from './dispatch-context.ts';
import type { PickedMessage } from './leases/grant-lease.ts';
import type { WaitingConsumer } from './leases/lease.ts';
import { type GroupWithLeases, groupCapacity, keyCapacity } from './limits/delivery-limits.ts';
import { HoldBypassPicker } from './limits/hold-bypass-picker.ts';
import { wholeGroup } from './limits/worker-requested-holds.ts';
import type { DeliveryCandidate } from './next-offsets-buffer.ts';
import type { ReceiveMemoryAllocator } from './receive-memory-allocator.ts';
import { type Audience, Audiences } from './shared-subscription-audiences.ts';

/** A group with its consumers, as its dispatcher keeps them. */
interface Served extends GroupWithLeases {
  readonly waiters: HighChurnMap<number, WaitingConsumer>;
  readonly receiveMemoryAllocator: ReceiveMemoryAllocator;
  /** Whether a message is leased, or is about to end. */
  isTaken(offset: number): boolean;
}

/** The result of a pick: messages to read, or a backlog whose offsets must be read first. */
export type PickResult =
  | { readonly type: 'messages'; readonly choices: ChosenMessage[]; readonly inOrder: boolean }
  | { readonly type: 'scan'; readonly backlog: BacklogReader };

type PassesOver = (offset: number) => boolean;

const inAnyOrder = (choices: ChosenMessage[]): PickResult | undefined =>
  choices.length > 0 ? { type: 'messages', choices, inOrder: false } : undefined;

/**
 * Picks the messages of a group that its waiting consumers get next. Each pick narrows the choice
 * in four stages: to one audience of a `$share` group, to the postponed messages that their rules
 * admit, to the retries that the consumers want, and then by priority, key and age. A picked
 * message is not picked again, unless it is put back.
 */
export class MessagePicker {
  readonly #served: Served;
  readonly #group: DeliveryGroup;
  readonly #offsetIndex: OffsetIndex;
  readonly #act: ActionSink;
  /**
   * Reads the messages that are delivered oldest first: all that are not delivered by key or
   * priority.
   */
  #backlog: BacklogReader;
  /** The gate that has admitted matches to the last pick, if one has. */
  #gate: AdmissionGate | undefined;
  /** Set once a `$share` group has routes. */
  #audiences: Audiences | undefined;
  /** The consumers for whom messages were picked last. Undefined stands for all. */
  #audience: Audience | undefined;

  constructor(served: Served, offsetIndex: OffsetIndex, act: ActionSink) {
    this.#served = served;
    this.#group = served.group;
    this.#offsetIndex = offsetIndex;
    this.#act = act;
    this.#backlog = this.#restart();
  }

  /** Whether messages were put back, which a new picker would have to search for. */
  get hasReleased(): boolean {
    return this.#backlog.hasReleased;
  }

  /**
   * Whether a new picker would have to walk past many messages again: those with a priority, or
   * those that an audience may not read.
   */
  get hasWalkedPast(): boolean {
    const { index, live } = this.#group;
    return Boolean(index?.order.byPriority.count || (live > 0 && this.#audiences?.readers.length));
  }

  /** Whether the last pick was for an audience that reads past the messages of others. */
  get readsAhead(): boolean {
    return this.#audience?.backlog !== undefined;
  }

  /**
   * Yields the waiting audiences of a `$share` group round robin. Each is then the one to pick for.
   */
  *audiencesRoundRobin(now: number): Generator<Audience> {
    this.#audiences ??= new Audiences(this.#group, () =>
      this.#backlogWithout((offset) => this.isKept(offset)),
    );
    for (const audience of this.#audiences.roundRobin(this.#served.waiters.values(), now)) {
      this.#audience = audience;
      yield audience;
    }
  }

  /** The waiting consumers of the present audience. */
  consumers(now: number): WaitingConsumer[] {
    const all = this.#served.receiveMemoryAllocator.served(now);
    const audience = this.#audience;
    return audience
      ? all.filter(({ hiddenRoutes }) => hiddenRoutes === audience.hiddenRoutes)
      : all;
  }

  /** The consumers that accept the messages of the last pick. */
  receivers(now: number): WaitingConsumer[] {
    const consumers = this.consumers(now);
    return this.#gate ? consumers.filter(({ readyOnly }) => !readyOnly) : consumers;
  }

  /** Picks as many messages as the consumers want and the limits allow. */
  pick(context: DispatchContext): PickResult | undefined {
    context.rateLimits.keys.resumeOpened(this.#group, context.now);
    const isHeld = context.rateLimits.holds.has(this.#group.id, wholeGroup, context.now);
    const wanted = Math.min(
      this.#demand(context.now),
      groupCapacity(this.#served, context, isHeld),
    );
    if (wanted === 0) {
      return undefined;
    }

    this.#gate = undefined;
    if (isHeld) {
      return this.#pickAsWished(context, (passesOver) =>
        inAnyOrder(this.#passingPick(wanted, context, passesOver).ofWholeGroup()),
      );
    }

    const gate = context.gates.get(this.#group.id);
    return gate?.rules.length
      ? this.#pickUnderRules(gate, wanted, context)
      : this.#pickReady(wanted, context);
  }

  #demand(now: number): number {
    const { waiters, receiveMemoryAllocator } = this.#served;
    const areAllServed = this.#audience === undefined && !receiveMemoryAllocator.isKeeping(now);

    let demand = 0;
    for (const waiter of areAllServed ? waiters.values() : this.consumers(now)) {
      demand += waiter.max;
    }
    return Math.min(demand, limits.receiveMax);
  }

  #passingPick(
    wanted: number,
    context: DispatchContext,
    passesOver?: PassesOver,
  ): HoldBypassPicker {
    const skips = (offset: number) => this.#isWithheld(offset) || Boolean(passesOver?.(offset));
    return new HoldBypassPicker(this.#served, context, wanted, skips);
  }

  #pickReady(wanted: number, context: DispatchContext): PickResult | undefined {
    return this.#pickAsWished(context, (passesOver) => this.#pickNext(wanted, context, passesOver));
  }

  /** Picks messages, and among them as many staged ones as their rules allow. */
  #pickUnderRules(
    gate: AdmissionGate,
    wanted: number,
    context: DispatchContext,
  ): PickResult | undefined {
    const consumers = this.consumers(context.now);
    const hasReadyOnly = consumers.some(({ readyOnly }) => readyOnly);
    const ready = hasReadyOnly ? this.#pickReady(wanted, context) : undefined;
    if (ready !== undefined || consumers.every(({ readyOnly }) => readyOnly)) {
      return ready;
    }

    // The second pick happens only if no other message can be delivered.
    this.#gate = gate;
    for (const isIdle of [false, true]) {
      const picked = this.#pickAsWished(context, (passesOver) =>
        this.#pickAdmitted(isIdle, wanted, context, passesOver),
      );
      if (picked !== undefined) {
        return picked;
      }
    }

    for (const at of gate.rules.flatMap((conditions) => conditions.nextSlotAt(context.now) ?? [])) {
      this.#act({ type: 'pumpAt', at });
    }
    return undefined;
  }

  #pickAdmitted(
    isIdle: boolean,
    wanted: number,
    context: DispatchContext,
    passesOver?: PassesOver,
  ): PickResult | undefined {
    const hidden = this.#audience?.hiddenMatches;
    const admitted = this.#gate!.admit({
      wanted,
      isIdle,
      leases: this.#served.leases,
      now: context.now,
      capacityOf: (key) => keyCapacity(this.#served, context, key),
      isTaken: (offset) => this.#isWithheld(offset),
      passesOver: (offset) => Boolean(hidden?.has(offset) || passesOver?.(offset)),
    });
    for (const offset of admitted) {
      this.returned(offset);
    }

    const picked = this.#pickNext(wanted, context, passesOver);
    this.#gate!.endPick();
    return picked;
  }

  /** Lets `pick` choose messages, with the retries where the consumers want them. */
  #pickAsWished(
    context: DispatchContext,
    pick: (passesOver?: PassesOver) => PickResult | undefined,
  ): PickResult | undefined {
    const retries = this.#retriesWanted();
    if (retries === 'first') {
      return pick();
    }

    const untried = pick((offset) => this.#isRetry(offset, context));
    return retries === 'never' ? untried : (untried ?? pick());
  }

  /**
   * The position of retries among the next messages. If the waiting consumers disagree, retries
   * come first, as usual.
   */
  #retriesWanted(): 'first' | 'last' | 'never' {
    let wish: WaitingConsumer['retries'];
    for (const { retries } of this.#served.waiters.values()) {
      if (retries === undefined || (wish !== undefined && retries !== wish)) {
        return 'first';
      }
      wish = retries;
    }
    return wish ?? 'first';
  }

  /**
   * Whether a delivery of this ready message has failed. Only this leader remembers failures that
   * cost no attempt.
   */
  #isRetry(offset: number, { failureStreaks }: DispatchContext): boolean {
    const returned = this.#group.returned.get(offset);
    if (returned === undefined) {
      return false;
    }
    return (
      returned.attempts > 0 || failureStreaks.wasTemporaryNack({ group: this.#group.id, offset })
    );
  }

  #pickNext(
    wanted: number,
    context: DispatchContext,
    passesOver?: PassesOver,
  ): PickResult | undefined {
    const audience = this.#audience;
    if (audience?.backlog) {
      return this.#pickOldest(Math.max(wanted, audience.lookAhead), audience.backlog);
    }

    const order = this.#group.index?.order;
    return order?.live
      ? this.#pickByOrder(order, wanted, context, passesOver)
      : this.#pickOldest(wanted, this.#backlog, passesOver);
  }

  /** Picks up to `wanted` of the oldest messages, requeued ones first. */
  #pickOldest(
    wanted: number,
    backlog: BacklogReader,
    passesOver?: PassesOver,
  ): PickResult | undefined {
    const choices: DeliveryCandidate[] = [];
    if (passesOver) {
      backlog.pickReturnedExcept(passesOver, choices, wanted);
    } else {
      backlog.pickReturned(choices, wanted);
    }

    const inOrder = choices.length === 0;
    const rest = this.#pickInOrder(choices, wanted, backlog);

    if (choices.length > 0) {
      return { type: 'messages', choices, inOrder };
    }
    return rest === 'stored' ? { type: 'scan', backlog } : undefined;
  }

  #pickInOrder(
    picked: DeliveryCandidate[],
    wanted: number,
    backlog: BacklogReader,
  ): 'stored' | undefined {
    const { group, leases } = this.#served;
    if (group.seek !== undefined) {
      return undefined;
    }

    // Each new lease may be requeued, and the number of requeued messages is limited.
    const capacity = Math.max(0, limits.returnedMax - group.returned.count - leases.size);
    return backlog.pickInOrder(picked, Math.min(wanted, picked.length + capacity));
  }

  /** Picks up to `wanted` messages by priority, per-key order and round robin among keys. */
  #pickByOrder(
    order: DeliveryOrder,
    wanted: number,
    context: DispatchContext,
    passesOver?: PassesOver,
  ): PickResult | undefined {
    const { seek, live } = this.#group;
    // A seek may still find messages that must come first.
    if (seek !== undefined && !isSeekStalled(this.#group)) {
      return undefined;
    }

    // `plain` has the next message of the ordinary backlog, whose priority is 0.
    const plain: DeliveryCandidate[] = [];
    const lookAhead = () => {
      if (live === order.live) {
        return undefined;
      }
      if (!passesOver) {
        this.#backlog.pickReturned(plain, 1);
      }
      return this.#pickInOrder(plain, 1, this.#backlog);
    };
    if (lookAhead() === 'stored') {
      return { type: 'scan', backlog: this.#backlog };
    }

    const hasHolds = context.rateLimits.holds.byGroup.has(this.#group.id);
    const passing = hasHolds ? this.#passingPick(wanted, context, passesOver) : undefined;
    const choices = order.main.choose(wanted, {
      below: seek?.next ?? Number.POSITIVE_INFINITY,
      isTaken: (offset) => this.#isWithheld(offset),
      passesOver,
      capacityOf: (key) => passing?.capacityOf(key) ?? keyCapacity(this.#served, context, key),
      hasPlain: () => plain.length > 0,
      takePlain: () => {
        const next = plain.pop()!;
        lookAhead();
        return next;
      },
    });

    for (const candidate of plain) {
      this.#backlog.putBack(candidate);
    }
    return inAnyOrder(passing?.fillTurns(choices) ?? choices);
  }

  /** Leaves out the messages that the present audience may not read. */
  readable(taken: readonly PickedMessage[]): readonly PickedMessage[] {
    const audience = this.#audience;
    const readable = audience?.select(taken) ?? taken;

    if (this.#gate && readable.length < taken.length) {
      const hidden = taken.filter((one) => !readable.includes(one));
      const offsets = hidden.map(({ candidate }) => candidate.offset);
      this.#audiences!.hideMatches(audience!, offsets);
    }
    return readable;
  }

  /** Counts the first `count` messages of the last pick, which consumers have got. */
  delivered(taken: readonly PickedMessage[], count: number, now: number): void {
    if (this.#gate) {
      const choices = taken.slice(0, count).map(({ candidate }) => candidate);
      this.#gate.delivered(choices, now);
    }
  }

  /** Whether a picked message may still be delivered. */
  isDeliverable(offset: number): boolean {
    if (this.#served.leases.awaitsCancelledRun(offset)) {
      return false;
    }
    if (this.#isOrdered(offset) && !this.readsAhead) {
      return this.#group.index!.order.isChosen(offset) && !this.#served.isTaken(offset);
    }
    return this.isFree(offset);
  }

  /** Whether a message is ready, and neither a lease nor a running seek claims it. */
  isFree(offset: number): boolean {
    if (this.#served.isTaken(offset)) {
      return false;
    }

    const { seek, returned } = this.#group;
    if (seek !== undefined) {
      return offset < seek.next && returned.has(offset);
    }
    return this.#group.isWaitingInOrder(offset) || returned.has(offset);
  }

  /**
   * Whether delivery must pass over a message, because it is withheld or its rule keeps it back.
   */
  isKept(offset: number): boolean {
    return (
      this.#isWithheld(offset) || (isStaged(this.#group, offset) && !this.#gate?.admits(offset))
    );
  }

  /**
   * Whether a message is taken, or waits for its own cancelled run. Delivery forgets such a
   * message, so the code that ends this state must put it back.
   */
  #isWithheld(offset: number): boolean {
    return this.#served.isTaken(offset) || this.#served.leases.awaitsCancelledRun(offset);
  }

  /** Whether a message is delivered by key or priority, instead of oldest first. */
  #isOrdered(offset: number): boolean {
    return this.#group.index?.orders(offset) === true;
  }

  /**
   * Makes a message that was leased or picked available again. `beingRead` are the messages of the
   * running read for delivery.
   */
  putBack(candidate: DeliveryCandidate, beingRead: readonly ChosenMessage[] | undefined): void {
    const { offset } = candidate;
    this.#audiences?.putBack(candidate);

    // A token of an earlier leader may release a message that is being read. That needs no action.
    if (!this.readsAhead && beingRead?.some((one) => one.offset === offset)) {
      return;
    }

    if (this.#isOrdered(offset)) {
      this.#group.index!.order.putBack(offset);
    } else {
      this.#backlog.putBack(candidate);
    }
  }

  /** Rewinds the search for requeued messages, so that the one at this offset is picked. */
  returned(offset: number): void {
    if (!this.#isOrdered(offset)) {
      this.#backlog.returned(offset);
    }
    this.#audiences?.returned(offset);
  }

  /** Forgets which messages were picked, and starts again at the group's cursor. */
  reset(): void {
    this.#backlog = this.#restart();
    this.#audiences?.clear();
  }

  #restart(): BacklogReader {
    this.#group.index?.order.putBackAll();
    return this.#backlogWithout((offset) => this.#isOrdered(offset) || this.isKept(offset));
  }

  #backlogWithout(skips: PassesOver): BacklogReader {
    return new BacklogReader(this.#group, this.#offsetIndex, skips);
  }
}
