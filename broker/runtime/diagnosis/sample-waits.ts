import type { WorkerIdentity } from '../../../proto/shared/diagnosis/worker-name.ts';
import { spreadIndexes } from '../../core/diagnosis/failures/failure-sample-types.ts';
import {
  asksForRuns,
  chooseFinished,
  earlierFrom,
  finishedRuns,
  mergeSets,
  type SampledRun,
  type SampledSet,
  setLengthMax,
  spreadOver,
  type WaitQuestion,
  type WaitSample,
} from '../../core/diagnosis/waits/waiting-and-running-sample.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { readyCount } from '../../core/postpone/postponed-state-lookups.ts';
import { candidatesIn } from '../messages/scan-group-history.ts';
import type { QueryOf } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { offsetsFrom } from '../store/stored-offsets.ts';
import { MessageSampler, type ReadMessage } from './message-sampler.ts';

/**
 * The sets of a sample, which divide its limits: ready, earlier, arrived, due, running, and two of
 * finished jobs.
 */
const setCount = 7;
/**
 * A subscription may have only a few of its topic's messages, so this many more are read in search
 * of them.
 */
const subscriptionFactor = 10;
const nothing = { messages: [], total: 0 };

/**
 * Reads a bounded sample of a group's waiting and running messages, and of the earlier ones to
 * compare them with.
 */
export async function sampleWaits(
  source: QuerySource,
  query: QueryOf<'waitSample'>,
): Promise<WaitSample> {
  const { question, share } = query;
  const group = groupIn(source, query.group);
  const sets = new WaitSets(source, group, share);
  const { arrivals, shortage } = question;
  const needsRuns = asksForRuns(question) || shortage !== undefined;
  // The leases change fastest, so they are taken first.
  const running = needsRuns ? await sets.running() : nothing;
  return {
    usesPriorities: Boolean(group.index?.order.byPriority.count),
    running,
    finished: needsRuns ? await sets.finished(question) : [],
    ready: arrivals || shortage ? await sets.ready() : nothing,
    earlier: arrivals ? await sets.sent(earlierFrom(arrivals), arrivals.roseAt) : nothing,
    arrived: arrivals
      ? mergeSets([
          await sets.sent(arrivals.roseAt, source.now + 1),
          await sets.cameDue(arrivals.roseAt),
        ])
      : nothing,
  };
}

const identityOf = ({ user, consumer, process }: WorkerIdentity): WorkerIdentity => ({
  user,
  consumer,
  process,
});

class WaitSets {
  readonly #source: QuerySource;
  readonly #group: DeliveryGroup;
  readonly #share: number;
  readonly #lengthMax: number;

  constructor(source: QuerySource, group: DeliveryGroup, share: number) {
    this.#source = source;
    this.#group = group;
    this.#share = share;
    this.#lengthMax = Math.ceil(share * setLengthMax);
  }

  /**
   * The ready messages: those in the order of the log, and those that were delayed or have
   * returned.
   */
  async ready(): Promise<SampledSet> {
    const source = this.#source;
    const group = this.#group;
    const leases = this.#leases;
    const sampler = this.#sampler();
    const inOrder = await sampler.search(group.cursor, group.nextMatchFrom, async (from, until) => {
      const offsets: number[] = [];
      for (let next = from; next < until;) {
        const run = (await offsetsFrom(source, group.id, next, until - next))?.offsets ?? [until];
        offsets.push(...run.filter((offset) => offset < until));
        next = run.at(-1)! + 1;
      }
      return offsets.filter((offset) => group.isWaitingInOrder(offset) && !leases?.has(offset));
    });
    const total = readyCount(group, leases);
    const requeued = group.returned.unpostponed;
    const requeuedMax = Math.ceil(
      (this.#lengthMax * requeued) / Math.max(1, requeued + inOrder.total),
    );
    const again = spreadRequeued(group, requeuedMax).filter((offset) => !leases?.has(offset));
    const offsets = [...again, ...spreadOver(inOrder.offsets, this.#lengthMax - again.length)];
    const read = await sampler.readFairly(offsets, () => true);
    const messages = [...read.values()].filter((message) => message !== undefined);
    // The group has changed during the search. If nothing was left out, the messages that were read
    // are all.
    const isAll = offsets.length < this.#lengthMax && inOrder.total === inOrder.offsets.length;
    return { messages, total: isAll ? offsets.length : Math.max(total, messages.length + 1) };
  }

  /**
   * The messages that were sent and became ready in a period, in any state, as far as the history
   * has them.
   */
  async sent(fromTime: number, untilTime: number): Promise<SampledSet> {
    const sampler = this.#sampler();
    const from = await sampler.offsetAt(fromTime);
    const until = await sampler.offsetAt(untilTime, from);
    const found = await sampler.search(from, until, (start, end) =>
      candidatesIn(this.#source, this.#group, start, end),
    );
    const readMax = this.#lengthMax * (this.#group.isSubscription ? subscriptionFactor : 1);
    const read = await sampler.readFairly(spreadOver(found.offsets, readMax));
    return this.#setOf([...read.values()], found.total, ({ dueAt }) => dueAt < untilTime);
  }

  /**
   * The ready messages that were sent with a delay before `time`, and have come due since. They
   * count as arrivals.
   */
  async cameDue(time: number): Promise<SampledSet> {
    const { returned } = this.#group;
    const count = returned.unpostponed;
    const offsets = spreadRequeued(this.#group, this.#lengthMax);
    const read = await this.#sampler().readFairly(offsets, () => true);
    return this.#setOf(
      [...read.values()],
      count,
      ({ sentAt, dueAt }) => sentAt < time && dueAt >= time,
    );
  }

  /**
   * The set of the wanted messages among `read`, which stand for `total` messages. Each is dated by
   * when it was ready.
   */
  #setOf(
    read: readonly (ReadMessage | undefined)[],
    total: number,
    isWanted: (message: ReadMessage) => boolean,
  ) {
    const own = read.filter((message) => message !== undefined).filter(isWanted);
    const messages = spreadOver(own, this.#lengthMax).map((one) => ({
      ...one,
      sentAt: Math.max(one.sentAt, one.dueAt),
    }));
    return { messages, total: (total * own.length) / Math.max(1, read.length) };
  }

  async running(): Promise<WaitSample['running']> {
    const { leader, now } = this.#source;
    const leases = [...(this.#leases?.values() ?? [])];
    const runs = spreadOver(leases, this.#lengthMax).map((lease) => {
      const startedAt = Math.max(leader!.activity.since, lease.grantedAt ?? 0);
      return {
        offset: lease.offset,
        worker: lease,
        startedAt,
        ms: now - startedAt,
        outcome: 'running' as const,
      };
    });
    return { messages: await this.#withTraits(runs, 1), total: leases.length };
  }

  finished(question: WaitQuestion): Promise<WaitSample['finished']> {
    const runs = finishedRuns(this.#source.leader?.attempts.of(this.#group.id) ?? []);
    return this.#withTraits(chooseFinished(runs, question, this.#lengthMax), 2);
  }

  async #withTraits(runs: readonly (SampledRun & { readonly offset: number })[], sets: number) {
    const offsets = runs.map(({ offset }) => offset);
    const read = await this.#sampler(sets).readFairly(offsets, () => true);
    return runs.flatMap(({ offset, worker, ...run }) => {
      const message = read.get(offset);
      return message ? [{ ...message, ...run, worker: identityOf(worker) }] : [];
    });
  }

  get #leases() {
    return this.#source.leader?.dispatcher(this.#group.id)?.leases;
  }

  #sampler(sets = 1): MessageSampler {
    return new MessageSampler(this.#source, this.#group, (this.#share * sets) / setCount);
  }
}

/** The offsets of about `max` requeued messages that are not postponed, evenly spread. */
function spreadRequeued({ returned }: DeliveryGroup, max: number): number[] {
  const share = returned.unpostponed / returned.count;
  const indexes = share > 0 ? spreadIndexes(returned.count, Math.ceil(max / share)) : [];
  const messages = indexes.map((index) => returned.at(index));
  return messages.flatMap(({ offset, isPostponed }) => (isPostponed ? [] : offset)).slice(0, max);
}
