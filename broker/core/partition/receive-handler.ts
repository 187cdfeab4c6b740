import { limits } from '../../../proto/limits.ts';
import type { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { WaitingConsumer } from '../dispatch/leases/lease.ts';
import { fixedReservation } from '../dispatch/receive-memory-allocator.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { Stager } from '../postpone/postponed-message-stager.ts';
import { endEmptyReceive, runDispatcher } from './dispatch-runner.ts';
import type { InputOf } from './input-and-effect-types.ts';
import type { LeaderContext } from './leader-context.ts';
import { LeaderPart } from './leader-part.ts';
import type { LeaseGracePeriod } from './leases/lease-grace-period.ts';

/**
 * The longest time for which a wait is extended while delivery reads past the matches of a rule of
 * postponement.
 */
const behindMatchesMs = 1_000;

/** The time by which a wait is extended while a running read may still bring messages. */
const waitExtensionMs = 64;

/** Registers, cancels and times out consumers' receive requests (long polls). */
export class ReceiveHandler extends LeaderPart {
  /** Consumers that wait on a new group that this partition does not know yet, by request id. */
  readonly #early = new Map<number, WaitingConsumer>();
  readonly #staging: Stager;
  readonly #grace: LeaseGracePeriod;

  constructor(leader: LeaderContext, staging: Stager, grace: LeaseGracePeriod) {
    super(leader);
    this.#staging = staging;
    this.#grace = grace;
  }

  override get next(): number {
    return Math.min(this.leader.waiterDeadlines.next, this.leader.rateLimits.waiting.next);
  }

  override clockSet(byMs: number): void {
    const { rateLimits, waiterDeadlines, now } = this.leader;
    rateLimits.clockSet(byMs, now);
    for (const waiter of waiterDeadlines.takeAll()) {
      waiter.deadline += byMs;
      waiterDeadlines.add(waiter, waiter.deadline);
    }
  }

  receive(input: InputOf<'receive'>): void {
    const group = this.leader.liveGroup(input.group);
    if (group === undefined) {
      this.#receiveEarly(input);
      return;
    }

    const dispatcher = this.leader.dispatcherOf(group);
    if (dispatcher.waiters.size >= limits.waitersPerGroupMax) {
      const detail = `The queue has ${limits.waitersPerGroupMax} waiting consumers.`;
      this.leader.refuse(input.id, 'limit_reached', detail);
      return;
    }

    const waiter = this.#waiterOf(input, this.#grace.endFor(dispatcher));
    this.leader.timings.of(group.id)?.recordContact(waiter, this.leader.now);
    this.leader.gates
      .get(group.id)
      ?.throughput.asked(waiter.max, dispatcher.waiters.size, this.leader.now);
    dispatcher.receiveMemoryAllocator.add(waiter);
    runDispatcher(this.leader, dispatcher);

    // A request without a wait gets a response at once, unless a read is running for it.
    if (waiter.deadline <= this.leader.now && !this.#mayDeliverSoon(dispatcher)) {
      endEmptyReceive(this.leader, dispatcher, waiter);
    }
  }

  cancel({ id, group }: InputOf<'cancelReceive'>): void {
    const early = this.#early.get(id);
    if (early) {
      this.#endEarly(early);
    }

    const dispatcher = this.leader.dispatchers.get(group);
    const waiter = dispatcher?.waiters.get(id);
    if (dispatcher && waiter) {
      endEmptyReceive(this.leader, dispatcher, waiter);
    }
  }

  /** Attaches consumers that were waiting for a new group, once this partition learns of it. */
  override onGroupDefined(group: DeliveryGroup): void {
    for (const waiter of this.#early.values()) {
      if (waiter.group !== group.id) {
        continue;
      }
      this.#early.delete(waiter.id);
      this.leader.dispatcherOf(group).waiters.set(waiter.id, waiter);
    }
  }

  override stepDown(): void {
    for (const id of this.#early.keys()) {
      this.leader.refuse(id, 'partition_unavailable');
    }
    this.#early.clear();

    for (const { waiters } of this.leader.dispatchers.values()) {
      for (const id of waiters.keys()) {
        this.leader.refuse(id, 'partition_unavailable');
      }
      waiters.clear();
    }
  }

  /** Handles a receive for an unknown group: lets it wait if the definition may still arrive. */
  #receiveEarly(input: InputOf<'receive'>): void {
    const mayBeDefinedSoon = !this.leader.state.hasRemoved(input.group);
    if (mayBeDefinedSoon && input.waitMs > 0 && this.#early.size < limits.waitersPerGroupMax) {
      this.#early.set(input.id, this.#waiterOf(input));
    } else {
      this.leader.refuse(input.id, 'queue_not_found');
    }
  }

  #endEarly(waiter: WaitingConsumer): void {
    this.#early.delete(waiter.id);
    this.leader.endReceive(waiter, { grants: [] });
  }

  /** Registers a wait. It lasts at least until `heldUntil`, also if the request has none. */
  #waiterOf(input: InputOf<'receive'>, heldUntil = this.leader.now): WaitingConsumer {
    const deadline = Math.max(this.leader.now + input.waitMs, heldUntil);
    const waiter = {
      id: input.id,
      group: input.group,
      max: input.max,
      leaseMs: input.leaseMs,
      deadline,
      consumer: input.consumer,
      user: input.user,
      token: input.token,
      outlivesNode: input.outlivesNode,
      ignoresMaxAttempts: input.ignoresMaxAttempts,
      hiddenRoutes: input.hiddenRoutes,
      process: input.process,
      retries: input.retries,
      readyOnly: input.readyOnly,
      room: input.bytesMax === undefined ? input.room : fixedReservation(input.bytesMax),
      hasReserved: input.hasReserved,
    };
    this.leader.waiterDeadlines.add(waiter, deadline);
    return waiter;
  }

  #mayDeliverSoon(dispatcher: GroupDispatcher): boolean {
    const { isReading, receiveMemoryAllocator, group } = dispatcher;
    return (
      isReading ||
      receiveMemoryAllocator.isKeeping(this.leader.now) ||
      this.#staging.isUnderWay(group.id)
    );
  }

  /**
   * Serves the consumers that a rate limit kept waiting, and sends an empty response to long polls
   * that timed out.
   */
  override tick(): void {
    const { rateLimits, dispatchers, waiterDeadlines, now } = this.leader;
    for (const group of rateLimits.waiting.takeDue(now)) {
      const dispatcher = dispatchers.get(group);
      if (dispatcher !== undefined) {
        runDispatcher(this.leader, dispatcher);
      }
    }

    for (const waiter of waiterDeadlines.takeDue(now)) {
      if (this.#early.has(waiter.id)) {
        this.#endEarly(waiter);
      }
      const dispatcher = dispatchers.get(waiter.group);
      if (dispatcher?.waiters.has(waiter.id)) {
        this.#timeOut(waiter, dispatcher);
      }
    }
  }

  /** Ends a wait whose time is up, unless the grace period or a read may still bring messages. */
  #timeOut(waiter: WaitingConsumer, dispatcher: GroupDispatcher): void {
    const { waiterDeadlines, now } = this.leader;
    const heldUntil = this.#grace.endFor(dispatcher);

    if (heldUntil !== undefined) {
      waiter.deadline = heldUntil;
      waiterDeadlines.add(waiter, heldUntil);
    } else if (this.#mayDeliverSoon(dispatcher) && !isStuckBehindMatches(waiter, dispatcher, now)) {
      waiterDeadlines.add(waiter, now + waitExtensionMs);
    } else {
      endEmptyReceive(this.leader, dispatcher, waiter);
    }
  }
}

/**
 * Whether a rule of postponement has extended a wait for too long. A consumer always gets the
 * result of one read, or a node whose reads are slow would respond to every receive with nothing.
 */
function isStuckBehindMatches(
  { deadline }: WaitingConsumer,
  dispatcher: GroupDispatcher,
  now: number,
): boolean {
  const { group, isReading, readAt } = dispatcher;
  const awaitsFirstRead = isReading && readAt < deadline;
  return group.postponeRule !== undefined && now > deadline + behindMatchesMs && !awaitsFirstRead;
}
