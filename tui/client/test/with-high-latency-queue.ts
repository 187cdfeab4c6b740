import { mock } from 'node:test';
import { GroupMessages } from '../resources/receive-settle-browse-calls.ts';
import { nextTick, sleep } from '../transport/timers.ts';
import type { ScriptedRequest } from './scripted-node.ts';
import type { ScriptedQueue } from './scripted-queue.ts';
import type { AdvanceClock } from './with-clock.ts';
import { type WorkerRig, withWorker } from './with-worker.ts';

export const roundTripMs = 60;

/** How often an open poll looks for messages. */
const checkIntervalMs = 10;

/** The ticks of the event loop between the end of a job and the start of the next. */
const ticksPerJob = 3;

export interface HighLatencyRig extends WorkerRig {
  /** Adds this many messages. Their payloads count up from 0. */
  fill(count: number): void;
  /** Stands for a handler's work. Resolves once `pass` has advanced the virtual clock by `ms`. */
  takeTime(ms: number, signal?: AbortSignal): Promise<void>;
  /** Resolves when a worker has made its first receive. Until then, its calls need a socket. */
  readonly polled: Promise<void>;
}

type Receive = typeof GroupMessages.receiveRaw;
type Settle = GroupMessages['settleBatch'];

/**
 * Works like `withWorker`, but receives and settlements take `roundTripMs` of virtual time. They
 * use no socket, so every run has the same counts.
 */
export function withHighLatencyQueue(
  action: (rig: HighLatencyRig) => Promise<void>,
): Promise<void> {
  return withWorker(async (rig) => {
    const { queue, stop } = rig;
    const first = Promise.withResolvers<void>();
    const receive: Receive = (...call) => {
      first.resolve();
      return receiveFrom(queue)(...call);
    };
    const mocks = [
      mock.method(GroupMessages, 'receiveRaw', receive),
      mock.method(GroupMessages.prototype, 'settleBatch', settleAt(queue)),
      mock.method(GroupMessages.prototype, 'sendHeartbeat', settleAt(queue)),
    ];

    let next = 0;
    const fill = (count: number) => queue.push(...Array.from({ length: count }, () => next++));
    try {
      await action({
        ...rig,
        pass: inSmallSteps(rig.pass),
        fill,
        takeTime: sleep,
        polled: first.promise,
      });
    } finally {
      stop();
      await rig.pass(5 * roundTripMs);
      for (const one of mocks) {
        one.mock.restore();
      }
    }
  });
}

/** Advances the clock by single milliseconds, so that a worker's own ticks take no time. */
function inSmallSteps(pass: AdvanceClock): AdvanceClock {
  return async (ms) => {
    for (let step = 0; step < ms; step++) {
      await pass(1);
      for (let tick = 0; tick < ticksPerJob; tick++) {
        await nextTick();
      }
    }
  };
}

function receiveFrom(queue: ScriptedQueue): Receive {
  return async (_from, _group, request, { signal }) => {
    await sleep(roundTripMs / 2, signal);
    const until = performance.now() + request.waitMs!;
    while (queue.waiting === 0 && performance.now() < until) {
      await sleep(checkIntervalMs, signal);
    }

    const { body } = await queue.receive({ body: { ...request, waitMs: 0 } } as ScriptedRequest);
    await sleep(roundTripMs / 2);
    return { ...(body as Awaited<ReturnType<Receive>>), repeated: false };
  };
}

function settleAt(queue: ScriptedQueue): Settle {
  return async (_group, request, { onSent }) => {
    onSent?.();
    await sleep(roundTripMs / 2);
    const { body } = queue.settle({ body: request } as ScriptedRequest);
    await sleep(roundTripMs / 2);
    return { ...(body as Awaited<ReturnType<Settle>>), repeated: false };
  };
}
