import { limits } from '../../../proto/limits.ts';
import { type WorkerIdentity, workerKey } from '../../../proto/shared/diagnosis/worker-name.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type BacklogNotice, unknownBacklog } from './backlog-watch-protocol.ts';

/** How long leaders still count a receive that has ended. So a renewed long poll is no news. */
const lingerMs = 1_000;

/** A receive that waits at this node. */
export interface WaitingReceive {
  readonly worker: WorkerIdentity;
  /** Receives of the same kind may take the same messages. */
  readonly kind: string;
  /** Whether the receive has an open long poll in this partition. */
  waitsIn(partition: number): boolean;
  /** Opens a long poll for at most `share` messages. Returns false if the receive cannot. */
  waitIn(partition: number, share: number): boolean;
}

export interface WaitingReceivesOwner {
  steady(): number;
  /** The partitions that send no notices, and are always asked. */
  polled(): ReadonlySet<number>;
  /** Called when `reportedWorkers` has changed. */
  workersChanged(): void;
}

/** The receives that wait at this node for one subscription, and the backlogs that it knows. */
export class WaitingReceives {
  readonly partitions = new Set<number>();
  readonly createdAt: number;
  usedAt: number;
  readonly #owner: WaitingReceivesOwner;
  /** The receives by kind. The one that is served next comes first. */
  readonly #kinds = new Map<string, Set<WaitingReceive>>();
  /** The receives that ended a moment ago, by worker, oldest first. */
  readonly #ended = new Map<string, { readonly worker: WorkerIdentity; readonly at: number }[]>();
  /** The backlogs by partition. Each notice makes a new object. */
  readonly #backlogs = new Map<number, { count: number }>();
  #size = 0;
  #rivals = 0;

  constructor(owner: WaitingReceivesOwner) {
    this.#owner = owner;
    this.createdAt = owner.steady();
    this.usedAt = this.createdAt;
  }

  get hasReceives(): boolean {
    return this.#size > 0;
  }

  get workers(): WorkerIdentity[] {
    return [...this.#kinds.values()].flatMap((line) => Array.from(line, ({ worker }) => worker));
  }

  /** The waiting workers as other nodes see them. */
  get reportedWorkers(): WorkerIdentity[] {
    const ended = [...this.#ended.values()].flat();
    return [...this.workers, ...ended.map(({ worker }) => worker)];
  }

  backlogIn(partition: number): number {
    if (this.#owner.polled().has(partition)) {
      return unknownBacklog;
    }
    return this.#backlogs.get(partition)?.count ?? 0;
  }

  join(receive: WaitingReceive): void {
    if (this.#size >= limits.waitersPerGroupMax) {
      const detail = `The subscription has ${limits.waitersPerGroupMax} waiting consumers.`;
      throw new BrokerError('limit_reached', { detail });
    }

    this.#kinds.getOrInsertComputed(receive.kind, () => new Set()).add(receive);
    this.#size += 1;

    const renewed = this.#ended.get(workerKey(receive.worker))?.pop();
    if (renewed === undefined) {
      this.#owner.workersChanged();
    }
    this.offerAll();
  }

  leave(receive: WaitingReceive): void {
    const { worker, kind } = receive;
    const line = this.#kinds.get(kind);
    if (!line?.delete(receive)) {
      return;
    }
    this.#size -= 1;
    if (line.size === 0) {
      this.#kinds.delete(kind);
    }

    const ended = this.#ended.get(workerKey(worker)) ?? [];
    ended.push({ worker, at: this.#owner.steady() });
    this.#ended.set(workerKey(worker), ended);
    this.offerAll();
  }

  notice({ partition, backlog, rivals }: BacklogNotice): void {
    this.#backlogs.set(partition, { count: backlog });
    this.#rivals = rivals;
    this.offer(partition);
  }

  /**
   * Records that a receive asks a partition. The result takes the backlog from the response. A
   * notice that arrives in between may be newer than the response, and so stays valid.
   */
  asking(partition: number): (backlog: number | undefined) => void {
    const known = this.#backlogs.get(partition);
    return (backlog) => {
      if (known !== undefined && backlog !== undefined) {
        known.count = backlog;
      }
    };
  }

  offerAll(): void {
    for (const partition of this.partitions) {
      this.offer(partition);
    }
  }

  /** Lets one receive of each kind wait in the partition for each message there. */
  offer(partition: number): void {
    const backlog = this.backlogIn(partition);
    if (backlog === 0) {
      return;
    }

    // The receives arrive one by one, so the partition cannot share a batch evenly.
    const takers = this.#size + this.#rivals;
    const share = takers > 1 ? Math.ceil(backlog / takers) : limits.receiveMax;

    for (const line of this.#kinds.values()) {
      const absent = [...line].filter((receive) => !receive.waitsIn(partition));
      let present = line.size - absent.length;
      for (const receive of absent) {
        if (present < backlog && receive.waitIn(partition, share)) {
          present += 1;
          line.delete(receive);
          line.add(receive);
        }
      }
    }
  }

  /** Forgets the ended receives that were not renewed. */
  sweep(now: number): void {
    if (this.#size > 0) {
      this.usedAt = now;
    }

    for (const [key, ended] of this.#ended) {
      const recent = ended.filter(({ at }) => now - at < lingerMs);
      if (recent.length < ended.length) {
        this.#owner.workersChanged();
      }
      if (recent.length === 0) {
        this.#ended.delete(key);
      } else {
        this.#ended.set(key, recent);
      }
    }
  }
}
