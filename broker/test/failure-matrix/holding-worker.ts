import type {
  QueueClient,
  ReceivedMessage,
  SubscriptionClient,
} from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { Cell } from './cell.ts';
import { leaseMs, type Payload, roundSize } from './clients.ts';

interface Options {
  /** The number of jobs that the worker holds. Default: all old messages. */
  readonly concurrency?: number;
  /** Whether a job's payload is its result. */
  readonly results?: boolean;
  readonly onDone?: (message: ReceivedMessage<Payload>) => void;
}

/**
 * Starts an SDK worker whose first jobs last until after the mishap. They fill all its slots, so
 * new messages wait.
 */
export function startHoldingWorker(
  cell: Cell,
  group: QueueClient<Payload> | SubscriptionClient<Payload>,
  { concurrency = roundSize, results = false, onDone }: Options = {},
) {
  const gate = Promise.withResolvers<void>();
  const held: Promise<void>[] = [];
  const done = (message: ReceivedMessage<Payload>) => {
    cell.arrived(message.json());
    onDone?.(message);
  };
  const finishLate = async (message: ReceivedMessage<Payload>) => {
    await gate.promise;
    if (await cell.settleOld(message.ack(results ? { result: message.json() } : {}))) {
      done(message);
    }
  };
  const handle = async (message: ReceivedMessage<Payload>) => {
    if (held.length === concurrency) {
      done(message);
    } else {
      held.push(finishLate(message));
      await held.at(-1)!.catch(() => {}); // `letGo` reports the error.
    }
    return message.json();
  };
  const onError = (error: unknown) => cell.inBackground(Promise.reject(error));
  cell.inBackground(group.work(handle, { concurrency, leaseMs, results, onError }));
  cell.cleanup.defer(gate.resolve);
  const seen = async () => ({ held: held.length, ...(await group.info()).counts });
  return {
    hold: () => waitUntil('the worker holds its jobs', () => held.length === concurrency, { seen }),
    /**
     * Acks the old jobs while a second consumer holds half of the waiting messages. That consumer
     * then gives them back.
     */
    async letGo() {
      const taken = await group.receiveBatch({ max: concurrency / 2, leaseMs });
      gate.resolve();
      await Promise.all(held);
      await Promise.all(taken.map((message) => message.release()));
    },
  };
}
