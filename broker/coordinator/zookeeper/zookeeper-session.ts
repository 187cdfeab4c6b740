import type { ServerAddress } from './parse-zookeeper-url.ts';
import { RoundRobinServers } from './round-robin-servers.ts';
import { deferInOrder, type Znode, type ZnodeChange } from './znode-types-and-errors.ts';
import { type SessionKey, ZooKeeperConnection } from './zookeeper-connection.ts';

/**
 * A new state of the ZooKeeper session. `reachable` comes after each reconnect: earlier requests
 * may have got no response, and watched znodes must be read again. `suspended`: no connection, or
 * no response for a third of the timeout. `expired` is final.
 */
export type SessionChange = 'reachable' | 'suspended' | 'expired';

export interface SessionOptions {
  readonly servers: readonly ServerAddress[];
  /** The requested ZooKeeper session timeout. The server may grant another one. */
  readonly timeoutMs: number;
  readonly secret: string;
  /** A second secret to log in with, while the znodes pass from it to `secret`. */
  readonly oldSecret?: string;
  /** The znode that is polled to check that ZooKeeper still responds. */
  readonly heartbeatPath: string;
  onChange(change: SessionChange): void;
}

/**
 * Fractions of the ZooKeeper session timeout. `heartbeat`: the ping interval. `suspended`: time
 * without a response until the session is in doubt. `check`: how often the responses are checked.
 * `stall`: a longer time between two checks means that this process stood still.
 */
const shares = { heartbeat: 1 / 6, suspended: 1 / 3, check: 1 / 24, stall: 1 / 8 };
/**
 * The time without a response until a reconnect, as fractions of the session timeout. A server of
 * an ensemble is left early: its machine may be lost, together with a node whose partitions now
 * wait for an election.
 */
const silentShares = { onlyServer: 2 / 3, ensemble: 1 / 4 };
/**
 * Handshake timeouts for a new ZooKeeper session (`first`) and a resumed one (`again`), as
 * fractions of the session timeout. Resuming gets less time, because the session is running out.
 */
const openShares = { first: 1 / 2, again: 1 / 6 };

/**
 * One ZooKeeper session, across any number of connections. It expires when the server says so, or
 * after a whole timeout without a response. We measure that ourselves, because the client never
 * notices a link that drops all packets. Requests on a lost connection reject with
 * `ZooKeeperUnreachable` and are not retried.
 */
export class ZooKeeperSession {
  readonly #options: SessionOptions;
  readonly #roundRobin: RoundRobinServers;
  /** The newest TCP connection to ZooKeeper. It rejects requests while it is not open. */
  #connection!: ZooKeeperConnection;
  /** The credentials with which the next connection resumes the ZooKeeper session. */
  #key: SessionKey | undefined;
  #timeoutMs: number;
  #confirmedAt = 0;
  #askedAt = 0;
  #checkedAt = 0;
  /** The end of this process's last stall. The silence before it is not ZooKeeper's fault. */
  #resumedAt = 0;
  #isReachable = false;
  #isOver = false;
  readonly #checkTimer: NodeJS.Timeout;
  #nextTimer: NodeJS.Timeout | undefined;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#timeoutMs = options.timeoutMs;
    this.#roundRobin = new RoundRobinServers(options.servers);
    this.#connect();
    this.#checkTimer = setInterval(
      () => this.#check(),
      Math.max(5, options.timeoutMs * shares.check),
    );
  }

  get isReachable(): boolean {
    return this.#isReachable;
  }

  /** The ZooKeeper session id; undefined before the first connection. */
  get id(): Buffer | undefined {
    return this.#key?.id;
  }

  get password(): Buffer | undefined {
    return this.#key?.password;
  }

  read(path: string, changed?: () => void): Promise<Znode | undefined> {
    return this.#connection.read(path, changed);
  }

  /** Checks whether a znode exists. `changed` also fires when the znode is created. */
  exists(path: string, changed?: () => void): Promise<boolean> {
    return this.#connection.exists(path, changed);
  }

  children(path: string, changed?: () => void): Promise<readonly string[] | undefined> {
    return this.#connection.children(path, changed);
  }

  change(changes: readonly ZnodeChange[]): Promise<'done' | 'refused'> {
    return this.#connection.change(changes);
  }

  /** Makes the session's secret the only one that opens a znode. */
  protect(path: string): Promise<void> {
    return this.#connection.protect(path);
  }

  /**
   * Makes later reads on this ZooKeeper connection see all writes committed so far. They need not
   * await it.
   */
  catchUp(): Promise<void> {
    // Every transaction is ordered with all writes, even one that only checks or fails. The client
    // has no `sync`, which would not help either: it needs no quorum, so a deposed ZooKeeper leader
    // can respond to it.
    return this.change([{ type: 'check', path: this.#options.heartbeatPath }]).then(
      () => undefined,
    );
  }

  /**
   * Ends the ZooKeeper session, also at the server if it is reachable. No state change is reported
   * afterwards.
   */
  close(): void {
    if (this.#isOver) {
      return;
    }
    this.#stop();
    this.#connection.close();
  }

  #connect(): void {
    const { timeoutMs, secret, oldSecret } = this.#options;
    const share = this.#key === undefined ? openShares.first : openShares.again;
    const connection = new ZooKeeperConnection({
      server: this.#roundRobin.next(),
      session: this.#key,
      timeoutMs,
      openMs: this.#timeoutMs * share,
      secret,
      oldSecret,
      opened: () => this.#opened(connection),
      lost: () => this.#lost(connection),
      expired: () => this.#expire(),
    });
    this.#connection = connection;
  }

  #opened(connection: ZooKeeperConnection): void {
    if (this.#isOver || !connection.isOpen) {
      return;
    }
    this.#roundRobin.succeeded();
    this.#timeoutMs = connection.timeoutMs;
    this.#key = connection.session;
    this.#confirmedAt = connection.confirmedAt;
    this.#setReachable(true);
  }

  #lost(connection: ZooKeeperConnection): void {
    if (this.#isOver) {
      return;
    }
    // There is no session to resume before the first handshake.
    if (this.#key !== undefined) {
      this.#key = newerKey(this.#key, connection.session);
    }
    this.#setReachable(false);
    this.#nextTimer = setTimeout(() => this.#connect(), this.#roundRobin.delayMs());
  }

  /**
   * Marks the ZooKeeper session as reachable, suspended or expired, by the age of the last request
   * that got a response.
   */
  #check(): void {
    // Time is measured rather than counted in ticks, because timers can be late.
    const connection = this.#connection;
    const now = performance.now();
    if (now - this.#checkedAt > this.#options.timeoutMs * shares.stall) {
      this.#resumedAt = now;
    }
    this.#checkedAt = now;

    if (connection.isOpen) {
      this.#watchOver(connection, now);
    }
    if (this.#key === undefined) {
      return;
    }
    const silentMs = now - this.#confirmedAt;
    const doubtMs = this.#timeoutMs * shares.suspended;
    if (silentMs >= this.#timeoutMs) {
      this.#expire();
    } else if (Math.min(silentMs, now - this.#resumedAt) > doubtMs) {
      this.#setReachable(false);
    } else if (connection.isOpen && silentMs <= doubtMs) {
      this.#setReachable(true);
    }
  }

  #watchOver(connection: ZooKeeperConnection, now: number): void {
    this.#confirmedAt = Math.max(this.#confirmedAt, connection.confirmedAt);
    const silentShare =
      this.#options.servers.length > 1 ? silentShares.ensemble : silentShares.onlyServer;
    const waitsSince = Math.max(connection.oldestSentAt ?? now, this.#resumedAt);
    if (now - waitsSince > this.#timeoutMs * silentShare) {
      connection.destroy();
      return;
    }
    if (now - this.#askedAt < this.#timeoutMs * shares.heartbeat) {
      return;
    }
    this.#askedAt = now;
    connection.exists(this.#options.heartbeatPath).catch(() => {});
  }

  #setReachable(isReachable: boolean): void {
    if (this.#isReachable === isReachable) {
      return;
    }
    this.#isReachable = isReachable;
    deferInOrder(() => {
      if (!this.#isOver) {
        this.#options.onChange(isReachable ? 'reachable' : 'suspended');
      }
    });
  }

  #expire(): void {
    if (this.#isOver) {
      return;
    }
    this.#stop();
    this.#connection.destroy();
    this.#isReachable = false;
    deferInOrder(() => this.#options.onChange('expired'));
  }

  #stop(): void {
    this.#isOver = true;
    clearInterval(this.#checkTimer);
    clearTimeout(this.#nextTimer);
  }
}

/**
 * Returns the ZooKeeper session credentials `known`, with the last seen transaction id of `other`
 * if it is newer.
 */
function newerKey(known: SessionKey, other: SessionKey): SessionKey {
  // A connection that failed to open has seen no transaction.
  const isNewer = other.zxid.readBigInt64BE() > known.zxid.readBigInt64BE();
  return isNewer ? { ...known, zxid: other.zxid } : known;
}
