import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { LeaseGrant } from '../../core/dispatch/leases/lease.ts';
import { memoryFor } from '../../core/dispatch/receive-memory-allocator.ts';
import type { InputOf } from '../../core/partition/input-and-effect-types.ts';
import type { Reservation } from '../../runtime/blocking-memory-budget.ts';
import type { RequestInputs } from '../../runtime/partition/partition-runner.ts';
import { type After, withinTime } from '../../runtime/time/clock.ts';
import type { BacklogWatch } from '../../runtime/waiting/backlog-watch.ts';
import type { WaitingReceive, WaitingReceives } from '../../runtime/waiting/waiting-receives.ts';
import type { RoutingTarget } from '../catalog-service.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import type { ReceiveRequest } from './message-types.ts';

export interface LeasedMessage {
  readonly partition: number;
  readonly grant: LeaseGrant;
}

interface Consumer extends ReceiveRequest {
  readonly user: string;
  /** The id of the service token, if the consumer uses one. */
  readonly token?: string | undefined;
  readonly hasReserved?: boolean;
}

interface RunningReceive {
  readonly signal: AbortSignal;
  /** A round-robin counter that selects the partition to ask for messages first. */
  readonly roundRobin: number;
  readonly after: After;
  /** A monotonic clock, in ms. */
  readonly steady: () => number;
  /** The memory reservation of the response. It grows by each message that is leased. */
  readonly reservation: Reservation;
  readonly backlogs: Pick<BacklogWatch, 'lineOf' | 'survey'>;
  /** The subscription's line at this node, if the receive may wait for several partitions. */
  readonly line?: WaitingReceives;
  /**
   * Releases messages for redelivery if a partition leased them after the receive request had
   * stopped waiting.
   */
  giveBack(granted: readonly LeasedMessage[]): void;
}

/**
 * A partition's response that it has messages, which need a reservation first. It is no `Error`,
 * because it needs no stack.
 */
class NeededMemory {
  readonly port: PartitionPort;
  readonly bytes: number;

  constructor(port: PartitionPort, bytes: number) {
    this.port = port;
    this.bytes = bytes;
  }
}

/**
 * How long a receive request that has messages waits for more partitions. Short, because their
 * leases are running.
 */
const graceMs = 200;
/**
 * How often a receive reserves memory although its wait is over, if other consumers take the
 * messages first.
 */
const triesAfterDeadline = 4;
/** The time that a notice may take. A shorter wait, or a younger line, does not rely on notices. */
const noticeMs = 1_000;

/**
 * Leases messages from the partitions of a queue or subscription round robin. If none is ready,
 * waits until a partition delivers. Several may deliver at once, so the caller must release
 * messages beyond `consumer.max`. If the node has no memory for the messages in time, a long poll
 * ends empty, and any other receive rejects.
 */
export function receiveMessages(
  target: RoutingTarget,
  consumer: Consumer,
  call: RunningReceive,
): Promise<LeasedMessage[]> {
  const until = call.steady() + consumer.waitMs;
  return receiveOnce(target, consumer, call).catch((error) =>
    receiveWithinBudget(target, consumer, call, until, error),
  );
}

/**
 * Waits for the memory that a partition has asked for, and asks again. If the messages are gone,
 * the poll goes on.
 */
async function receiveWithinBudget(
  target: RoutingTarget,
  consumer: Consumer,
  call: RunningReceive,
  until: number,
  first: unknown,
) {
  const leftMs = () => Math.max(0, Math.ceil(until - call.steady()));
  let need = first;
  let bytes = 0;

  for (let tries = 0; need instanceof NeededMemory; tries++) {
    if (tries >= triesAfterDeadline && leftMs() === 0) {
      return [];
    }

    // The first size may be an estimate. Keeping the largest one ends the asking.
    bytes = Math.max(bytes, need.bytes);
    using reserved = call.reservation.another();
    let admission: ReturnType<Reservation['wait']>;
    if (consumer.waitMs === 0) {
      admission = reserved.wait(bytes, call.signal);
    } else {
      const waitMs = Math.min(leftMs(), limits.waitMsMax);
      admission = reserved.wait(bytes, call.signal, waitMs).catch(() => false);
    }
    if (!(await admission)) {
      return [];
    }

    try {
      const asked = { ...consumer, waitMs: 0, hasReserved: true };
      const granted = await receiveIn(target, need.port, asked, call, reserved);
      if (granted.length > 0) {
        return granted;
      }
      return await receiveOnce(target, { ...consumer, waitMs: leftMs() }, call);
    } catch (error) {
      need = error;
    }
  }
  throw need;
}

function receiveOnce(
  target: RoutingTarget,
  consumer: Consumer,
  call: RunningReceive,
): Promise<LeasedMessage[]> {
  const { ports } = target;
  if (ports.length === 0 || call.signal.aborted) {
    return Promise.resolve([]);
  }
  return ports.length === 1
    ? receiveIn(target, ports[0]!, consumer, call)
    : receiveInAny(target, consumer, call);
}

async function receiveInAny(
  target: RoutingTarget,
  consumer: Consumer,
  call: RunningReceive,
): Promise<LeasedMessage[]> {
  if (consumer.waitMs === 0) {
    return takeReady(target, consumer, call);
  }

  const partitions = target.ports.map(({ partition }) => partition);
  const lineOf = () => call.backlogs.lineOf(target.record.id, partitions);
  const line = lineOf();
  const ready = await takeReady(target, consumer, { ...call, line });
  if (ready.length > 0 || call.signal.aborted) {
    // The responses may have shown more messages than the last notice.
    line.offerAll();
    return ready;
  }
  return new LongPoll(target, consumer, call, lineOf()).run();
}

async function takeReady(
  target: RoutingTarget,
  consumer: Consumer,
  call: RunningReceive,
): Promise<LeasedMessage[]> {
  const { isEmpty, ask } = askerOf(target, consumer, call);
  const granted: LeasedMessage[] = [];
  let isKnown = false;
  for (const port of portsRoundRobin(target, call.roundRobin % target.ports.length, granted)) {
    if (granted.length >= consumer.max) {
      break;
    }
    if (isEmpty(port)) {
      isKnown = true;
      continue;
    }

    const max = consumer.max - granted.length;
    try {
      const response = target.skipUnknown(ask(port, max));
      const more = await (granted.length === 0 ? response : withinGrace(response, call));
      isKnown ||= more !== undefined;
      granted.push(...(more ?? []));
    } catch (error) {
      if (granted.length === 0) {
        throw error;
      }
      break; // Deliver the messages that are already leased. The next call gets the error.
    }
  }

  if (!isKnown && granted.length === 0) {
    throw new BrokerError(`${target.record.kind}_not_found`);
  }
  return granted;
}

/** Returns functions that take the ready messages of a partition, and spare empty ones the call. */
function askerOf(target: RoutingTarget, consumer: Consumer, call: RunningReceive) {
  const { line } = call;
  const hasNotices = line && Math.min(consumer.waitMs, call.steady() - line.createdAt) >= noticeMs;
  const isSurveyedEmpty = hasNotices ? undefined : call.backlogs.survey(target.record.id);

  const isEmpty = (port: PartitionPort) =>
    (hasNotices && line.backlogIn(port.partition) === 0) || port.isEmpty(target.record.id);
  const ask = async (port: PartitionPort, max: number) => {
    if (!port.isLedHere && (await isSurveyedEmpty?.(port.partition))) {
      return [];
    }
    return receiveIn(target, port, { ...consumer, max, waitMs: 0 }, call);
  };
  return { isEmpty, ask };
}

/**
 * Yields the partitions to ask. One without a leader refuses the receive, so it comes only if
 * nothing is `granted`.
 */
function* portsRoundRobin(
  { ports }: RoutingTarget,
  first: number,
  granted: readonly LeasedMessage[],
): Generator<PartitionPort> {
  const leaderless: PartitionPort[] = [];
  for (const port of [...ports.slice(first), ...ports.slice(0, first)]) {
    if (port.lacksLeader) {
      leaderless.push(port);
    } else {
      yield port;
    }
  }
  if (granted.length === 0) {
    yield* leaderless;
  }
}

/** A receive that waits in its node's line, and in the partitions to which the line sends it. */
class LongPoll implements WaitingReceive {
  readonly worker: WaitingReceive['worker'];
  readonly kind: string;
  readonly #target: RoutingTarget;
  readonly #consumer: Consumer;
  readonly #call: RunningReceive;
  readonly #line: WaitingReceives;
  readonly #until: number;
  /** The pending waits by partition. */
  readonly #open = new Map<number, Promise<void>>();
  readonly #responded = new Set<number>();
  // `AbortSignal.any` would leak: a combined signal keeps its listeners and their closures in
  // memory.
  readonly #enough = new AbortController();
  readonly #ended = Promise.withResolvers<void>();
  readonly #granted: LeasedMessage[] = [];
  readonly #refusals: unknown[] = [];
  #isOver = false;

  constructor(
    target: RoutingTarget,
    consumer: Consumer,
    call: RunningReceive,
    line: WaitingReceives,
  ) {
    const { user, process, retries, readyOnly, hiddenRoutes } = consumer;
    this.worker = { user, consumer: consumer.consumer, process };
    this.kind = [retries, readyOnly, hiddenRoutes].join(' ');
    this.#target = target;
    this.#consumer = consumer;
    this.#call = call;
    this.#line = line;
    this.#until = call.steady() + consumer.waitMs;
  }

  async run(): Promise<LeasedMessage[]> {
    const { signal, after } = this.#call;
    this.#line.join(this);

    const stopTimer = after(this.#consumer.waitMs, this.#timeOut);
    signal.addEventListener('abort', this.#end);
    await this.#ended.promise;
    signal.removeEventListener('abort', this.#end);
    stopTimer();

    if (this.#open.size > 0) {
      await withinTime(after, graceMs, Promise.all(this.#open.values()));
    }
    this.#isOver = true;

    if (this.#refusals.length > 0 && this.#granted.length === 0) {
      throw this.#refusals[0];
    }
    return this.#granted;
  }

  waitsIn(partition: number): boolean {
    return this.#open.has(partition);
  }

  waitIn(partition: number, share: number): boolean {
    const port = this.#target.port(partition);
    if (port === undefined || this.#responded.has(partition)) {
      return false;
    }
    this.#open.set(partition, this.#wait(port, Math.min(share, this.#consumer.max)));
    return true;
  }

  async #wait(port: PartitionPort, max: number): Promise<void> {
    const target = this.#target;
    const { reservation, steady, giveBack } = this.#call;
    const waitMs = Math.max(0, Math.ceil(this.#until - steady()));
    const untilEnough = { signal: this.#enough.signal, reservation, line: this.#line };
    try {
      const response = receiveIn(target, port, { ...this.#consumer, max, waitMs }, untilEnough);
      const more = (await target.skipUnknown(response)) ?? [];
      if (this.#isOver) {
        giveBack(more);
      } else {
        this.#granted.push(...more);
      }
    } catch (error) {
      this.#refusals.push(error);
    }

    this.#open.delete(port.partition);
    this.#responded.add(port.partition);
    const hasResult = this.#granted.length > 0 || this.#refusals.length > 0;
    if (hasResult || this.#responded.size === target.ports.length) {
      this.#end();
    } else {
      this.#line.offer(port.partition);
    }
  }

  /** Lets the open waits end by themselves, because a running read may still bring messages. */
  readonly #timeOut = (): void => {
    this.#line.leave(this);
    void Promise.all(this.#open.values()).then(this.#end);
  };

  readonly #end = (): void => {
    if (this.#open.size > 0) {
      this.#enough.abort();
    }
    this.#line.leave(this);
    this.#ended.resolve();
  };
}

/**
 * Waits briefly for messages leased from a partition. On timeout, returns undefined and releases
 * them on arrival.
 */
async function withinGrace(
  response: Promise<LeasedMessage[] | undefined>,
  { after, giveBack }: RunningReceive,
) {
  if (await withinTime(after, graceMs, Promise.allSettled([response]))) {
    return response;
  }
  response.then((granted) => granted && giveBack(granted)).catch(() => undefined);
  return undefined;
}

/**
 * Asks one partition, and gives the memory `reserved` back. Rejects with `NeededMemory` if its
 * messages do not fit.
 */
async function receiveIn(
  { record }: RoutingTarget,
  port: PartitionPort,
  consumer: Consumer,
  { signal, reservation, line }: Pick<RunningReceive, 'signal' | 'reservation' | 'line'>,
  reserved = reservation.another(),
): Promise<LeasedMessage[]> {
  const input: RequestInputs<InputOf<'receive'>> = port.isLedHere
    ? { type: 'receive', group: record.id, room: reserved, ...consumer }
    : { type: 'receive', group: record.id, bytesMax: reserved.offer(), ...consumer };

  const recordBacklog = line?.asking(port.partition);
  let cancel = () => {};
  const value = await port.request(input, (cancelReceive) => {
    cancel = cancelReceive;
    if (signal.aborted) {
      cancel();
    } else {
      signal.addEventListener('abort', cancel, { once: true });
    }
  });
  signal.removeEventListener('abort', cancel);

  if (value.type === 'received') {
    reservation.resize(reservation.bytes + bytesOfGrants(value.grants));
    recordBacklog?.(value.backlog ?? port.backlogOf(record.id));
  }
  reserved[Symbol.dispose]();

  if (value.type === 'refused' && value.refused === 'shutting_down') {
    return [];
  }
  const { grants, neededBytes } = expectReply('received', value);
  if (neededBytes !== undefined) {
    throw new NeededMemory(port, neededBytes);
  }
  return grants.map((grant) => ({ partition: port.partition, grant }));
}

function bytesOfGrants(grants: readonly LeaseGrant[]): number {
  let bytes = 0;
  for (const { lease } of grants) {
    bytes += lease.size;
  }
  return memoryFor(bytes, grants.length);
}
