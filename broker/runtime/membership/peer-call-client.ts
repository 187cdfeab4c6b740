import type { Propose } from '../../coordinator/controller-driver.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type {
  Proposal,
  ProposalOutcome,
} from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type { EventPosition } from '../events/event-log.ts';
import { type After, withinTime } from '../time/clock.ts';
import type { LeaderCache } from './leader-cache.ts';
import type { NodeDescription } from './node-description.ts';
import {
  type PeerCall,
  type PeerNetwork,
  type PeerResponse,
  PeerUnreachable,
} from './peer-network-types.ts';

/**
 * How long an outgoing leader gets to write its consumers' leases to the log for the next leader.
 */
const handOverMs = 1_000;
/** Timeout for a status request to another node. After it, that node counts as down. */
const describeMs = 1_000;
/** How long a stopping node waits for its peers to learn of the stop. */
const announceMs = 500;
/** How long a call waits for a partition to get a leader. */
const leaderWaitMs = 500;

const neverAborted = new AbortController().signal;

export interface PeerCallDependencies {
  /** This node's name. */
  readonly name: string;
  readonly leaders: LeaderCache;
  /** The transport for calls to other nodes. Undefined on a single node. */
  readonly network: PeerNetwork | undefined;
  readonly after: After;
  /** Whether this node leads the partition, and has begun to serve it. */
  isServing(partition: number): boolean;
  /** Handles a call that this node makes to itself. */
  answer(call: PeerCall, signal: AbortSignal): Promise<PeerResponse>;
}

/** Sends calls to a named node or to a partition's leader, which may be this node. */
export class PeerCalls {
  readonly #tools: PeerCallDependencies;

  constructor(tools: PeerCallDependencies) {
    this.#tools = tools;
  }

  /**
   * Calls the named node, which may be this one. Rejects with `PeerUnreachable`, or with that
   * node's `BrokerError`.
   */
  ask(node: string, call: PeerCall, signal?: AbortSignal): Promise<PeerResponse> {
    const { name, network, answer } = this.#tools;
    if (node === name) {
      return answer(call, signal ?? neverAborted);
    }
    if (network === undefined) {
      return Promise.reject(new PeerUnreachable(node, false));
    }
    return network.call(node, call, signal);
  }

  /**
   * Calls a partition's leader. Rejects with the leader's `BrokerError`, with
   * `partition_unavailable` if the call was not received, or with `outcome_unknown` if it may have
   * taken effect.
   */
  async askLeader(partition: number, call: PeerCall, signal?: AbortSignal): Promise<PeerResponse> {
    const { leaders } = this.#tools;
    const revivals = leaders.revivals(partition);
    const leader = await this.#leaderOf(partition);
    // The call may hold offsets of the lost log.
    if (leaders.revivals(partition) !== revivals) {
      throw new BrokerError('partition_unavailable');
    }
    try {
      return await this.ask(leader, call, signal);
    } catch (error) {
      const leadsNoMore = error instanceof BrokerError && error.code === 'partition_unavailable';
      if (leadsNoMore || error instanceof PeerUnreachable) {
        leaders.refresh(partition);
      }
      if (!(error instanceof PeerUnreachable)) {
        throw error;
      }
      throw new BrokerError(error.mayHaveArrived ? 'outcome_unknown' : 'partition_unavailable');
    }
  }

  /**
   * Makes a planned leader change. Asks the leader to write its leases to the log, and calls
   * `propose` when it has, or after a timeout. The leader pauses its deliveries for the change, so
   * it is notified at once if the proposal fails.
   */
  async handOver(
    leader: string,
    partition: number,
    proposal: Proposal,
    propose: Propose,
  ): Promise<ProposalOutcome> {
    const planned = { partition, change: proposal.record.nonce };
    const asked = this.ask(leader, { type: 'handOver', ...planned }).catch(() => undefined);
    await withinTime(this.#tools.after, handOverMs, asked);

    const outcome = await new Promise<ProposalOutcome>(propose);
    if (outcome !== 'done') {
      this.ask(leader, { type: 'cancelHandOver', ...planned }).catch(() => undefined);
    }
    return outcome;
  }

  /**
   * Notifies the other nodes that this one stops on purpose. Resolves when they have received that,
   * or after a timeout.
   */
  async announceStop(nodes: Iterable<string>): Promise<void> {
    const others = [...nodes].filter((node) => node !== this.#tools.name);
    const notified = Promise.allSettled(others.map((node) => this.ask(node, { type: 'stopping' })));
    await withinTime(this.#tools.after, announceMs, notified);
  }

  /**
   * Asks a node for its status, and for its operator events after position `events`. Undefined
   * after a timeout.
   */
  async describe(node: string, events?: EventPosition): Promise<NodeDescription | undefined> {
    const call: PeerCall = { type: 'describe', ...(events && { events }) };
    return (await this.askWithin(describeMs, node, call)) as NodeDescription | undefined;
  }

  /** Calls the named node. Resolves with undefined after an error or a timeout. */
  async askWithin(timeoutMs: number, node: string, call: PeerCall): Promise<PeerResponse> {
    const gone = new AbortController();
    const asked = this.ask(node, call, gone.signal).catch(() => undefined);
    const response = await withinTime(this.#tools.after, timeoutMs, asked);
    gone.abort();
    return response;
  }

  /**
   * Returns the partition's leader, after a short wait if necessary. Rejects with
   * `partition_unavailable` if there is none.
   */
  async #leaderOf(partition: number): Promise<string> {
    const { leaders } = this.#tools;
    if (this.#mayAsk(partition)) {
      return leaders.of(partition)!;
    }
    await withinTime<void>(this.#tools.after, leaderWaitMs, (resolve) => {
      const stopListening = leaders.onChange(partition, () => this.#mayAsk(partition) && resolve());
      leaders.refresh(partition);
      return stopListening;
    });
    if (!this.#mayAsk(partition)) {
      throw new BrokerError('partition_unavailable');
    }
    return leaders.of(partition)!;
  }

  /**
   * Whether the partition has a leader to call. This node counts only once it serves the partition.
   */
  #mayAsk(partition: number): boolean {
    const { name, leaders, isServing } = this.#tools;
    const leader = leaders.of(partition);
    return leader !== undefined && (leader !== name || isServing(partition));
  }
}
