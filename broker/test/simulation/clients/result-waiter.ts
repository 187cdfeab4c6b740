import type { EndedMessage } from '../../../router/messages/job-result-types.ts';
import type { Delivery } from '../../../router/messages/message-types.ts';
import type { NaiveMessage, NaiveQueue } from '../models/naive-queue.ts';
import type { NaiveResult } from '../models/naive-results.ts';
import type { Random } from '../random.ts';
import type { Simulation } from '../simulation.ts';
import { attempt, sleepRandomly } from '../world.ts';

/** Two in three messages are acked with a result, which names the message and the delivery. */
const hasResult = (offset: number): boolean => offset % 3 !== 0;
export const resultOf = ({ id, lease }: Delivery) =>
  hasResult(Number(id.split('-')[1])) ? `${id} ${lease}` : undefined;

interface Asked {
  readonly partition: number;
  readonly queue: NaiveQueue;
  readonly message: NaiveMessage;
}

/** A client that waits for random messages, and compares each response with the committed log. */
export class ResultWaiter {
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #seen: Map<string, number>;
  /** All queues so far, also the deleted ones, with their partitions. */
  readonly #queues = new Map<NaiveQueue, number>();
  readonly #committedEnds = new Map<NaiveQueue, number>();

  constructor(simulation: Simulation, random: Random, seen: Map<string, number>) {
    this.#simulation = simulation;
    this.#random = random;
    this.#seen = seen;
  }

  async run(): Promise<void> {
    const { world } = this.#simulation;
    while (!world.isEnding) {
      const asked = this.#choose();
      const query = { ids: [...asked.keys()], waitMs: this.#random.between(0, 1_000) };
      if (asked.size > 0) {
        await attempt(world, `waits for ${query.ids}`, [], async (router) => {
          const { ends, refused } = await router.messageEnds(
            world.actor,
            query,
            new AbortController().signal,
          );
          for (const end of ends) {
            this.#record(end.id, this.#checkEnd(end, asked.get(end.id)!));
          }
          for (const { id, error } of refused) {
            this.#record(id, this.#checkRefusal(error.code, asked.get(id)!));
          }
        });
      }
      await sleepRandomly(world, this.#random, 300);
    }
  }

  /** Chooses messages of one queue: any, or only unfinished ones, for which the call must wait. */
  #choose(): Map<string, Asked> {
    for (const [partition, { queues }] of this.#simulation.models) {
      for (const queue of queues.values()) {
        if (queue.filter === '') {
          this.#queues.set(queue, partition);
        }
      }
    }
    if (this.#queues.size === 0) {
      return new Map();
    }
    const [queue, partition] = this.#random.pick([...this.#queues]);
    const takesAny = this.#random.chance(0.5);
    // The model knows a message as soon as it is on disk. A client learns its id only after the
    // commit.
    const applied = this.#simulation.stateOf(partition)?.groups.get(queue.id)?.nextMatchFrom ?? 0;
    const end = Math.max(applied, this.#committedEnds.get(queue) ?? 0);
    this.#committedEnds.set(queue, end);
    const committed = queue.messages.filter(({ offset }) => offset < end);
    const messages = committed.filter(
      ({ state }) => takesAny || state === 'waiting' || state === 'scheduled',
    );
    const chosen = messages.slice(0, 8).map(() => this.#random.pick(messages));
    return new Map(
      chosen.map((message) => [`${partition}-${message.offset}`, { partition, queue, message }]),
    );
  }

  #record(id: string, [kind, isCorrect]: readonly [kind: string, isRight: boolean]): void {
    this.#seen.set(kind, (this.#seen.get(kind) ?? 0) + 1);
    if (!isCorrect) {
      this.#simulation.ledger.report('miscounted', `the result for ${id} is wrong: ${kind}`);
    }
  }

  #checkEnd({ id, state, result }: EndedMessage, asked: Asked): [string, boolean] {
    const { partition, queue, message } = asked;
    const isDeleted = !this.#simulation.models.get(partition)!.queues.has(queue.id);
    if (state === 'dead') {
      return [state, message.deaths > 0];
    }
    if (state === 'dropped' && isDeleted) {
      return [state, message.state !== 'acked' && message.state !== 'expired'];
    }
    if (state !== 'acked') {
      return [state, message.state === state];
    }
    if (result === undefined) {
      return [state, message.state === state && !hasResult(message.offset)];
    }
    const text = Buffer.from(result.payload).toString();
    const kept = this.#keptResult(asked);
    const isOld = kept !== undefined && kept.ackOffset < this.#historyStart(partition);
    const kind = isOld ? 'result from before the history' : 'result';
    return [kind, text === kept?.text && text.startsWith(`"${id} `)];
  }

  /** A kept result must never be gone. Any other end may go with its message. */
  #checkRefusal(code: string, asked: Asked): [string, boolean] {
    const kept = this.#keptResult(asked);
    if (kept !== undefined) {
      const isDropped = kept.droppedFor !== undefined;
      const cause = kept.droppedFor === 'time' ? 'after its time' : 'at a limit';
      return isDropped
        ? [`${code} ${cause}`, code === 'result_gone']
        : [`${code} too early`, false];
    }

    const isLive = ['waiting', 'scheduled'].includes(asked.message.state);
    const isDeleted = !this.#simulation.models.get(asked.partition)!.queues.has(asked.queue.id);
    const isOld = asked.message.offset < this.#historyStart(asked.partition);
    return [code, code === 'result_gone' && (!isLive || isDeleted) && isOld];
  }

  #historyStart(partition: number): number {
    return Math.max(
      this.#simulation.models.get(partition)!.trimmed,
      this.#simulation.movedAt.get(partition) ?? 0,
    );
  }

  #keptResult({ partition, message }: Asked): NaiveResult | undefined {
    return this.#simulation.models.get(partition)!.results.all.get(message.offset);
  }
}
