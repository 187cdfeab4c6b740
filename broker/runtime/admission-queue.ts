// How a node stays useful when clients ask for more than it can do.
//
// The problem. Node.js reads every socket that has input, before it does anything else. Under a
// flood, one tick of the event loop then lasts seconds. Each ack and each heartbeat waits for a
// tick, and only one new connection is accepted in each. So workers slow down, clients take the
// node for dead, and their retries add to the flood.
//
// A limit of calls per second would not help, because the right number depends on the machine and
// on the messages. So the calls that begin new work get a share of each tick instead. When they
// have used it up, further ones wait in a queue, while the node takes acks and new connections, and
// finishes what it has begun. Each kind of call has a queue, and the users in a queue take turns.
//
// The wait is often cure enough: the SDK's next batch grows meanwhile, and a large batch costs
// little more than a small one. But one large batch in each tick could still crowd out the workers.
// Extra time that a send takes therefore counts as a debt, while sends are late and workers
// receive. The next send waits until other work or idle time has paid that debt. A send that has
// waited too long is refused, well before its client would give up. The SDK's sends wait unparsed,
// so that a refusal costs almost nothing.
import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers';
import { limits } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import { yieldToNewConnections } from './yield-to-new-connections.ts';

/** The time that the calls of a queue may always take in one tick of the event loop. */
const sliceMsMin = 2;
/**
 * In a long tick, they may take this share of the time that all other work took. It is small,
 * because reading, committing and responding to the calls count as other work.
 */
const share = 0.1;
/** Calls are late once the oldest has waited this long. A shorter wait is only a burst. */
const lateMs = 50;
/** The largest debt, so that one frozen moment does not stop the sends for seconds. */
const debtMsMax = 100;
/** A queue counts as active for this long after a call. */
const activeMs = 500;
/** An overload begins with a refusal. It ends when no call has had a long wait for this long. */
const overloadedMs = 15_000;
/** A wait is long from this share of its limit on. */
const longWaitShare = 1 / 3;

interface WaitingCall {
  readonly since: number;
  readonly memory: Disposable | undefined;
  start(): void;
  refuse(error: BrokerError): void;
}

interface EventLoop {
  /** A monotonic clock, in ms. */
  now(): number;
  /** Calls back when the event loop has read its input, and accepted the waiting connections. */
  afterInput(callback: () => void): void;
  /** Calls back a little later, so that the event loop may be idle meanwhile. */
  afterRest(callback: () => void): void;
  /** The total time in which the event loop had nothing to do, in ms. */
  idleMs(): number;
}

/** The real event loop, even if a test in this process replaces the timers later. */
const realLoop: EventLoop = {
  now: performance.now.bind(performance),
  afterInput: yieldToNewConnections,
  afterRest: (callback) => setTimeout(callback, 1),
  idleMs: () => performance.nodeTiming.idleTime,
};

/** The admission queues of a node. All its listeners share them. */
export class AdmissionQueues {
  readonly receives = new AdmissionQueue(Number.POSITIVE_INFINITY);
  readonly sends = new AdmissionQueue(limits.sendWaitMsMax, this.receives);
}

/** The calls of one kind that wait for the node's time. */
export class AdmissionQueue {
  readonly #waitMsMax: number;
  readonly #preferred: Pick<AdmissionQueue, 'isActive'> | undefined;
  readonly #loop: EventLoop;
  /** The calls of each user, oldest first. The first user is next. */
  readonly #waiting = new Map<string, Set<WaitingCall>>();
  #leftMs = sliceMsMin;
  #isRunning = false;
  /** When the calls had used up their time. Undefined while they have some. */
  #pausedAt: number | undefined;
  #idleMsAtPause = 0;
  #ranAt = Number.NEGATIVE_INFINITY;
  #overloadedAt = Number.NEGATIVE_INFINITY;

  /** Late calls give way to the queue `preferred`. */
  constructor(waitMsMax: number, preferred?: Pick<AdmissionQueue, 'isActive'>, loop = realLoop) {
    this.#preferred = preferred;
    this.#waitMsMax = waitMsMax;
    this.#loop = loop;
  }

  /** Whether a new call would have to wait. */
  get isPaused(): boolean {
    return this.#pausedAt !== undefined;
  }

  get isActive(): boolean {
    return this.#loop.now() - this.#ranAt < activeMs;
  }

  get isOverloaded(): boolean {
    return this.#loop.now() - this.#overloadedAt < overloadedMs;
  }

  /**
   * Runs `call`, now or when the user is next. Rejects with `too_many_requests` if the wait is too
   * long. `memory` is disposed of when a wait ends.
   */
  run<T>(user: string, call: () => Promise<T>, memory?: Disposable): Promise<T> {
    if (!this.isPaused) {
      return this.#timed(call);
    }

    return new Promise((resolve, refuse) => {
      const start = () => resolve(this.#timed(call));
      const calls = this.#waiting.getOrInsertComputed(user, () => new Set());
      calls.add({ since: this.#loop.now(), memory, start, refuse });
    });
  }

  /**
   * Runs a later step of a call that has been admitted. The step never waits, but its time counts.
   */
  proceed<T>(step: () => Promise<T>): Promise<T> {
    return this.#isRunning ? step() : this.#timed(step);
  }

  /** Starts a call, and counts the time until it first waits. */
  #timed<T>(call: () => Promise<T>): Promise<T> {
    const begun = this.#loop.now();
    this.#isRunning = true;
    try {
      return call();
    } catch (error) {
      return Promise.reject(error);
    } finally {
      this.#isRunning = false;
      this.#spendSince(begun);
    }
  }

  #spendSince(begun: number): void {
    const now = this.#loop.now();
    this.#ranAt = now;
    this.#leftMs = Math.max(this.#leftMs - (now - begun), -debtMsMax);
    if (this.#leftMs <= 0 && !this.isPaused) {
      this.#pause(now);
      this.#loop.afterInput(this.#resume);
    }
  }

  #pause(now: number): void {
    this.#pausedAt = now;
    this.#idleMsAtPause = this.#loop.idleMs();
  }

  readonly #resume = (): void => {
    const now = this.#loop.now();
    this.#refuseOverdue(now);
    if (this.isOverloaded && this.#hasCallBefore(now - longWaitShare * this.#waitMsMax)) {
      this.#overloadedAt = now;
    }

    const idleMs = this.#loop.idleMs() - this.#idleMsAtPause;
    const earnedMs = idleMs + share * (now - this.#pausedAt! - idleMs);
    const givesWay = this.#preferred?.isActive && this.#hasCallBefore(now - lateMs);
    this.#leftMs = givesWay ? this.#leftMs + earnedMs : Math.max(sliceMsMin, earnedMs);

    if (this.#leftMs > 0) {
      this.#pausedAt = undefined;
      this.#startWaiting();
    } else {
      this.#pause(now);
      this.#loop.afterRest(this.#resume);
    }
  };

  #hasCallBefore(time: number): boolean {
    return [...this.#waiting.values()].some(([oldest]) => oldest && oldest.since < time);
  }

  #startWaiting(): void {
    // A user who is set again goes to the end of the map, and the loop reaches that too.
    for (const [user, calls] of this.#waiting) {
      if (this.isPaused) {
        return;
      }

      const [oldest] = calls;
      this.#waiting.delete(user);
      if (oldest !== undefined) {
        this.#waiting.set(user, calls);
        leave(calls, oldest);
        oldest.start();
      }
    }
  }

  #refuseOverdue(now: number): void {
    let error: BrokerError | undefined;
    for (const calls of this.#waiting.values()) {
      for (const call of calls) {
        if (now - call.since <= this.#waitMsMax) {
          break;
        }

        this.#overloadedAt = now;
        error ??= overloaded();
        leave(calls, call);
        call.refuse(error);
      }
    }
  }
}

function leave(calls: Set<WaitingCall>, call: WaitingCall): void {
  calls.delete(call);
  call.memory?.[Symbol.dispose]();
}

function overloaded(): BrokerError {
  const detail = 'The node is overloaded. Send less, send in batches, or give the node more CPU.';
  return new BrokerError('too_many_requests', { detail, retryAfterMs: 1_000 });
}
