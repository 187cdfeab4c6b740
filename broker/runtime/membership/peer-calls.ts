import { type PeerAnswer, type PeerCall, type PeerNetwork, PeerUnreachable } from '../../cluster/peer-network.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { EventPosition } from '../events/event-log.ts';
import { type After, withinTime } from '../time/within-time.ts';
import type { Leaders } from './leaders.ts';
import type { NodeDescription } from './node-description.ts';

/** A leader that is to hand its leases over is not waited for any longer. */
const handOverMs = 1_000;
/** A node that does not describe itself in this time is said not to live. */
const describeMs = 1_000;
/** How long a caller waits to hear who leads a partition. */
const leaderWaitMs = 500;

const neverAborted = new AbortController().signal;

export interface PeerCallTools {
  /** Of this node. */
  readonly name: string;
  readonly leaders: Leaders;
  /** Undefined: there are no others. */
  readonly network: PeerNetwork | undefined;
  readonly after: After;
  /** Whether this node leads the partition, and has begun to serve it. */
  isServing(partition: number): boolean;
  /** What this node answers when others ask it. */
  answer(call: PeerCall, signal: AbortSignal): Promise<PeerAnswer>;
}

/** What a node asks of the others, and whom. */
export class PeerCalls {
  readonly #tools: PeerCallTools;

  constructor(tools: PeerCallTools) {
    this.#tools = tools;
  }

  /** Rejects with `PeerUnreachable`, or with the `BrokerError` of the other node. */
  ask(node: string, call: PeerCall, signal?: AbortSignal): Promise<PeerAnswer> {
    const { name, network, answer } = this.#tools;
    if (node === name) return answer(call, signal ?? neverAborted);
    if (network === undefined) return Promise.reject(new PeerUnreachable(node, false));
    return network.call(node, call, signal);
  }

  /**
   * Asks the node that leads a partition. Rejects with a `BrokerError`: its own, `partition_unavailable` when it was not
   * asked, `outcome_unknown` when it may have done what it was asked.
   */
  async askLeader(partition: number, call: PeerCall, signal?: AbortSignal): Promise<PeerAnswer> {
    const leader = await this.#leaderOf(partition);
    try {
      return await this.ask(leader, call, signal);
    } catch (error) {
      const leadsNoMore = error instanceof BrokerError && error.code === 'partition_unavailable';
      if (leadsNoMore || error instanceof PeerUnreachable) this.#tools.leaders.refresh(partition);
      if (!(error instanceof PeerUnreachable)) throw error;
      throw new BrokerError(error.wasHeard ? 'outcome_unknown' : 'partition_unavailable');
    }
  }

  /** Resolves when the leader has written its leases down, or does not in time. */
  async handOver(leader: string, partition: number): Promise<void> {
    const asked = this.ask(leader, { type: 'handOver', partition });
    await withinTime(this.#tools.after, handOverMs, (answer) => asked.then(answer, answer));
  }

  /** Asks a node for its description and its events after `events`; undefined if it does not answer in time. */
  async describe(node: string, events?: EventPosition): Promise<NodeDescription | undefined> {
    const gone = new AbortController();
    const asked = this.ask(node, { type: 'describe', ...(events && { events }) }, gone.signal).catch(() => undefined);
    const description = await withinTime<PeerAnswer>(this.#tools.after, describeMs, (answer) => asked.then(answer));
    gone.abort();
    return description as NodeDescription | undefined;
  }

  /** Rejects with `partition_unavailable` when nobody leads it, nor will soon. */
  async #leaderOf(partition: number): Promise<string> {
    const { leaders } = this.#tools;
    if (this.#mayAsk(partition)) return leaders.of(partition)!;
    let stopListening = () => {};
    await withinTime<void>(this.#tools.after, leaderWaitMs, (hear) => {
      stopListening = leaders.onChange(partition, () => this.#mayAsk(partition) && hear());
      leaders.refresh(partition);
    });
    stopListening();
    if (!this.#mayAsk(partition)) throw new BrokerError('partition_unavailable');
    return leaders.of(partition)!;
  }

  /** Somebody leads it; this node, which has just been elected, when it knows all that was committed. */
  #mayAsk(partition: number): boolean {
    const { name, leaders, isServing } = this.#tools;
    const leader = leaders.of(partition);
    return leader !== undefined && (leader !== name || isServing(partition));
  }
}
