import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import zookeeper, {
  type Client,
  type Event,
  type Exception,
  type Stat,
} from 'node-zookeeper-client';
import { assert } from '../../core/assert.ts';
import type { ServerAddress } from './parse-zookeeper-url.ts';
import {
  deferInOrder,
  type Znode,
  type ZnodeChange,
  ZooKeeperRefusal,
  ZooKeeperUnreachable,
} from './znode-types-and-errors.ts';

/** The credentials that resume a ZooKeeper session on a new connection. */
export interface SessionKey {
  readonly id: Buffer;
  readonly password: Buffer;
  /**
   * The id of the newest ZooKeeper transaction that the session has seen. A server behind it cannot
   * be used.
   */
  readonly zxid: Buffer;
}

export interface ConnectionOptions {
  readonly server: ServerAddress;
  readonly session: SessionKey | undefined;
  readonly timeoutMs: number;
  /** Timeout for the server's handshake. */
  readonly openMs: number;
  readonly secret: string;
  readonly oldSecret?: string | undefined;
  opened(): void;
  /**
   * Called once when the connection ends or fails to open. The outcome of open requests stays
   * unknown.
   */
  lost(): void;
  /** Called when ZooKeeper has expired the session. The `lost` callback is called too. */
  expired(): void;
}

/**
 * Private fields of node-zookeeper-client 1.2.1, used to work around its bugs. This is why its
 * version is pinned.
 */
interface ConnectionManager {
  xid: number;
  /** The id of the newest ZooKeeper transaction that the client has seen. */
  zxid: Buffer;
  /**
   * The ZooKeeper library's connect timer. We clear it when the socket closes, because the library
   * does not.
   */
  connectTimeoutHandler: NodeJS.Timeout | null;
  pendingBuffer: Buffer | null;
  socket: Socket;
  connect(): void;
  findNextServer(found: (server: ServerAddress) => void): void;
  onSocketData(bytes: Buffer): void;
}

interface Request {
  readonly sentAt: number;
  fail(error: Error): void;
}

type Failure = Error | Exception | null;

const user = 'chasqui';
const requestsMax = 10_000;
/**
 * Size limit of a ZooKeeper transaction. The server allows 1 MiB including overhead. Creating 1,000
 * partitions takes about half of that.
 */
const changesBytesMax = 768 * 1024;
/** Size limit of a response from ZooKeeper, well above the server's own limit of 1 MiB. */
const responseBytesMax = 8 * 1024 * 1024;
/** How long to wait for ZooKeeper to confirm that a session is closed. */
const closeMs = 1_000;

const { NO_NODE, NODE_EXISTS, BAD_VERSION, NOT_EMPTY, NO_AUTH } = zookeeper.Exception;
const { MARSHALLING_ERROR, UNIMPLEMENTED, BAD_ARGUMENTS, INVALID_ACL } = zookeeper.Exception;
/** ZooKeeper error codes which mean that a transaction was certainly not applied. */
const refusals: readonly number[] = [NO_NODE, NODE_EXISTS, BAD_VERSION, NOT_EMPTY];
/** ZooKeeper error codes for which a retry cannot help. */
const permanentErrors: readonly number[] = [
  MARSHALLING_ERROR,
  UNIMPLEMENTED,
  BAD_ARGUMENTS,
  INVALID_ACL,
];

/**
 * One TCP connection of a ZooKeeper session. It wraps node-zookeeper-client and works around its
 * defects. The client has no TLS, so the network must be trusted.
 *
 * Each connection gets a new client object, because the client's own reconnect is broken. It keeps
 * half-read responses, sends queued requests much too late, and restores all watches in one packet
 * that can exceed the size limit.
 */
export class ZooKeeperConnection {
  readonly #options: ConnectionOptions;
  readonly #client: Client;
  readonly #manager: ConnectionManager;
  readonly #acl: zookeeper.ACL[];
  /** Pending ZooKeeper requests in the order of sending. Responses come in the same order. */
  readonly #requests = new Set<Request>();
  readonly #openTimer: NodeJS.Timeout;
  #isOpen = false;
  #isLost = false;
  /**
   * Send time of the newest request that got a response. The ZooKeeper session was certainly alive
   * then.
   */
  #confirmedAt: number;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    const { secret, oldSecret, session, timeoutMs, openMs } = options;
    this.#acl = [
      new zookeeper.ACL(zookeeper.Permission.ALL, new zookeeper.Id('digest', digestOf(secret))),
    ];
    // The address is a placeholder: `#connect` sets the real one.
    this.#client = zookeeper.createClient('server', {
      sessionTimeout: timeoutMs,
      spinDelay: 0,
      // A retry could repeat a write that has already happened.
      retries: 0,
      ...(session && { sessionId: session.id, sessionPassword: session.password }),
    } as zookeeper.Option);
    for (const one of [secret, oldSecret]) {
      if (one) {
        this.#client.addAuthInfo('digest', Buffer.from(`${user}:${one}`));
      }
    }
    this.#manager = (
      this.#client as unknown as { connectionManager: ConnectionManager }
    ).connectionManager;
    this.#confirmedAt = performance.now();
    this.#connect();
    // The client has no timeout for the handshake.
    this.#openTimer = setTimeout(() => this.destroy(), openMs);
  }

  get isOpen(): boolean {
    return this.#isOpen && !this.#isLost;
  }

  get confirmedAt(): number {
    return this.#confirmedAt;
  }

  /** Send time of the oldest pending ZooKeeper request, to detect a dead connection. */
  get oldestSentAt(): number | undefined {
    return this.#requests.values().next().value?.sentAt;
  }

  /** The session timeout that the ZooKeeper server granted. */
  get timeoutMs(): number {
    return this.#client.getSessionTimeout();
  }

  /**
   * The credentials for resuming the ZooKeeper session. They stay available after the connection is
   * lost.
   */
  get session(): SessionKey {
    const id = this.#client.getSessionId();
    return { id, password: this.#client.getSessionPassword(), zxid: this.#manager.zxid };
  }

  /**
   * Reads a znode; undefined if it does not exist. `changed` is called once, inside the socket's
   * handler, when the znode is changed or removed. Passing the same function twice sets one watch.
   */
  read(path: string, changed?: () => void): Promise<Znode | undefined> {
    return this.#ask(path, (settle, fail) => {
      const callback = (error: Failure, data: Buffer | undefined, stat: Stat) => {
        if (error === null) {
          settle({ data: data ?? Buffer.alloc(0), version: stat.version });
        } else if (codeOf(error) === NO_NODE) {
          settle(undefined);
        } else {
          fail(error);
        }
      };
      if (changed === undefined) {
        this.#client.getData(path, callback);
      } else {
        this.#client.getData(path, changed, callback);
      }
    });
  }

  exists(path: string, changed?: () => void): Promise<boolean> {
    return this.#ask(path, (settle, fail) => {
      const callback = (error: Failure, stat: Stat | null) =>
        error === null ? settle(stat !== null) : fail(error);
      if (changed === undefined) {
        this.#client.exists(path, callback);
      } else {
        this.#client.exists(path, changed as (event: Event) => void, callback);
      }
    });
  }

  /** Lists the names of a znode's children; undefined if the znode does not exist. */
  children(path: string, changed?: () => void): Promise<readonly string[] | undefined> {
    return this.#ask(path, (settle, fail) => {
      const callback = (error: Failure, children: string[]) => {
        if (error === null) {
          settle(children);
        } else if (codeOf(error) === NO_NODE) {
          settle(undefined);
        } else {
          fail(error);
        }
      };
      if (changed === undefined) {
        this.#client.getChildren(path, callback);
      } else {
        this.#client.getChildren(path, changed, callback);
      }
    });
  }

  /** Applies the changes in one transaction. `refused` means that certainly none was applied. */
  change(changes: readonly ZnodeChange[]): Promise<'done' | 'refused'> {
    let bytes = 0;
    for (const change of changes) {
      bytes += change.path.length + ('data' in change ? change.data.length : 0);
    }
    assert(
      bytes <= changesBytesMax,
      `changes of ${bytes} bytes, more than ZooKeeper takes at once`,
    );
    return this.#ask(changes.at(-1)!.path, (settle, fail) => {
      const transaction = this.#client.transaction();
      for (const change of changes) {
        this.#add(transaction, change);
      }
      transaction.commit((error) => {
        // On success the client passes undefined, although its types say null.
        if (!error) {
          settle('done');
        } else if (refusals.includes(codeOf(error) ?? 0)) {
          settle('refused');
        } else {
          fail(error);
        }
      });
    });
  }

  /**
   * Makes the connection's secret the only one that opens a znode. Does nothing if the znode is
   * gone.
   */
  protect(path: string): Promise<void> {
    return this.#ask(path, (settle, fail) => {
      this.#client.setACL(path, this.#acl, -1, (error) =>
        !error || codeOf(error) === NO_NODE ? settle() : fail(error),
      );
    });
  }

  /** Closes the connection, and ends the ZooKeeper session if the server is reachable. */
  close(): void {
    if (!this.isOpen) {
      // If it is closed while connecting, the client misreads the handshake and throws out of the
      // socket's handler.
      this.destroy();
      return;
    }
    this.#client.close();
    setTimeout(() => this.#manager.socket.destroy(), closeMs).unref();
    this.#lose();
  }

  /** Drops the connection. The ZooKeeper session can continue on another one. */
  destroy(): void {
    this.#manager.socket.destroy();
    this.#lose();
  }

  #connect(): void {
    const manager = this.#manager;
    const { server, session } = this.#options;
    // The server would count a request with number 0 as open for ever, and could throttle the
    // session.
    manager.xid = 1;
    if (session !== undefined) {
      manager.zxid = session.zxid;
    }
    manager.findNextServer = (found) => found(server);
    const parse = manager.onSocketData;
    manager.onSocketData = (bytes) => {
      try {
        parse.call(manager, bytes);
        if ((manager.pendingBuffer?.length ?? 0) > responseBytesMax) {
          this.destroy();
        }
      } catch {
        // The client throws at unknown error codes, unknown events and data that is not from
        // ZooKeeper.
        this.destroy();
      }
    };
    this.#client.once('connected', () => this.#open());
    this.#client.once('expired', () => deferInOrder(() => this.#options.expired()));
    this.#client.connect();
    // Disables the client's own reconnect. `ZooKeeperSession` decides what follows a lost
    // connection.
    manager.connect = () => {};
    // Must run before the client's listener, which makes up responses for open requests.
    manager.socket.prependOnceListener('close', () => this.#lose());
  }

  #open(): void {
    clearTimeout(this.#openTimer);
    this.#isOpen = true;
    deferInOrder(() => this.#options.opened());
  }

  #lose(): void {
    if (this.#isLost) {
      return;
    }
    this.#isLost = true;
    clearTimeout(this.#openTimer);
    clearTimeout(this.#manager.connectTimeoutHandler ?? undefined);
    // The client would never call back for requests that it has queued but not sent.
    for (const { fail } of this.#requests) {
      fail(new ZooKeeperUnreachable('the connection to ZooKeeper was lost'));
    }
    deferInOrder(() => this.#options.lost());
  }

  /**
   * Sends a ZooKeeper request and tracks it until it gets a response. `path` is only for error
   * messages.
   */
  #ask<T>(
    path: string,
    send: (settle: (value: T) => void, fail: (error: NonNullable<Failure>) => void) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.isOpen || this.#requests.size >= requestsMax) {
        const why = this.isOpen
          ? 'too many open requests to ZooKeeper'
          : 'there is no connection to ZooKeeper';
        deferInOrder(() => reject(new ZooKeeperUnreachable(why)));
        return;
      }
      const request: Request = {
        sentAt: performance.now(),
        fail: (error) => this.#end(request, () => reject(error)),
      };
      this.#requests.add(request);
      send(
        (value) => this.#end(request, () => resolve(value)),
        (error) => this.#fail(request, path, error),
      );
    });
  }

  /**
   * Rejects a request. A permanent error becomes `ZooKeeperRefusal`. Any other drops the
   * connection, because a new one may work.
   */
  #fail(request: Request, path: string, error: NonNullable<Failure>): void {
    const why = `${path}: ${(error as Error).message}`;
    const code = codeOf(error);
    if (code === NO_AUTH) {
      const reason =
        'the secret is not that of the cluster, or the znode is not one of the cluster';
      request.fail(new ZooKeeperRefusal(`ZooKeeper does not let this node in (${reason}): ${why}`));
    } else if (code !== undefined && permanentErrors.includes(code)) {
      request.fail(new ZooKeeperRefusal(`ZooKeeper cannot do it: ${why}`));
    } else {
      request.fail(new ZooKeeperUnreachable(`ZooKeeper could not do it: ${why}`));
      this.destroy();
    }
  }

  /**
   * Resolves or rejects a ZooKeeper request by calling `settle`, unless the request has finished
   * already.
   */
  #end(request: Request, settle: () => void): void {
    if (!this.#requests.delete(request)) {
      return;
    }
    if (!this.#isLost) {
      this.#confirmedAt = Math.max(this.#confirmedAt, request.sentAt);
    }
    deferInOrder(settle);
  }

  #add(transaction: zookeeper.Transaction, change: ZnodeChange): void {
    const { path } = change;
    if (change.type === 'create') {
      const { EPHEMERAL, PERSISTENT } = zookeeper.CreateMode;
      transaction.create(path, change.data, this.#acl, change.isEphemeral ? EPHEMERAL : PERSISTENT);
      return;
    }
    if (change.type === 'set') {
      transaction.setData(path, change.data);
    } else {
      transaction[change.type](path);
    }
    // The client turns version 0 into "any version", so the version is set directly on the
    // operation.
    const { ops } = transaction as unknown as { ops: { version: number }[] };
    if (change.version !== undefined) {
      ops.at(-1)!.version = change.version;
    }
  }
}

function digestOf(secret: string): string {
  const hash = createHash('sha1').update(`${user}:${secret}`).digest('base64');
  return `${user}:${hash}`;
}

function codeOf(error: NonNullable<Failure>): number | undefined {
  return 'getCode' in error ? error.getCode() : undefined;
}
