import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import zookeeper, { type Client, type Event, type Exception, type Stat } from 'node-zookeeper-client';
import { assert } from '../../core/assert.ts';
import { inOrder } from './in-order.ts';
import type { ServerAddress } from './parse-zookeeper-url.ts';
import { type Znode, type ZnodeChange, ZooKeeperRefusal, ZooKeeperUnreachable } from './znode.ts';

/** What the next connection needs to go on with a session. */
export interface SessionKey {
  readonly id: Buffer;
  readonly password: Buffer;
  /** The newest change that was seen: a server that is behind it is refused. */
  readonly zxid: Buffer;
}

export interface ConnectionOptions {
  readonly server: ServerAddress;
  readonly session: SessionKey | undefined;
  readonly timeoutMs: number;
  /** So long it may take until the server has answered for the first time. */
  readonly openMs: number;
  readonly secret: string;
  opened(): void;
  /** Once, whether it was opened or not; what was asked and not answered stays unknown. */
  lost(): void;
  /** The server knows the session no more; then it is lost as well. */
  expired(): void;
}

/** What must be reached inside node-zookeeper-client 1.1.3 to repair it; its version is exact in the lock file. */
interface ConnectionManager {
  xid: number;
  /** Of the newest change that this client has seen. */
  zxid: Buffer;
  /** Begun by `connect`, and left running when the socket closes. */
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
/** ZooKeeper takes 1 MiB, of which each change needs some for itself; a cluster of 1,000 partitions is made with half of it. */
const changesBytesMax = 768 * 1024;
/** Of an answer; ZooKeeper's own limit is 1 MiB. */
const answerBytesMax = 8 * 1024 * 1024;
/** So long the server may take to say that a session is closed. */
const closeMs = 1_000;

const { NO_NODE, NODE_EXISTS, BAD_VERSION, NOT_EMPTY, NO_AUTH } = zookeeper.Exception;
const { MARSHALLING_ERROR, UNIMPLEMENTED, BAD_ARGUMENTS, INVALID_ACL } = zookeeper.Exception;
/** Changes that were certainly not made. */
const refusals: readonly number[] = [NO_NODE, NODE_EXISTS, BAD_VERSION, NOT_EMPTY];
/** The same whenever it is asked. */
const faults: readonly number[] = [MARSHALLING_ERROR, UNIMPLEMENTED, BAD_ARGUMENTS, INVALID_ACL];

/**
 * One connection of one session: an object of node-zookeeper-client that is thrown away with it, and repaired so far that
 * it can be relied on (the numbers are those of reliability.md §3). A new object for each connection has nothing left over:
 * no half of an answer (4), no requests that are sent much too late (5), no watches that are set again in one packet (10).
 */
export class ZooKeeperConnection {
  readonly #options: ConnectionOptions;
  readonly #client: Client;
  readonly #manager: ConnectionManager;
  readonly #acl: zookeeper.ACL[];
  /** In the order in which they were sent, which is that of the answers. */
  readonly #requests = new Set<Request>();
  readonly #openTimer: NodeJS.Timeout;
  #isOpen = false;
  #isLost = false;
  /** When the newest request was sent that was answered: then the server knew the session to be alive. */
  #confirmedAt: number;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    const { secret, session, timeoutMs, openMs } = options;
    this.#acl = [new zookeeper.ACL(zookeeper.Permission.ALL, new zookeeper.Id('digest', digestOf(secret)))];
    // Where it connects to is said below.
    this.#client = zookeeper.createClient('server', {
      sessionTimeout: timeoutMs,
      spinDelay: 0,
      // A change that is sent again may have been made by then. (10)
      retries: 0,
      ...(session && { sessionId: session.id, sessionPassword: session.password }),
    } as zookeeper.Option);
    this.#client.addAuthInfo('digest', Buffer.from(`${user}:${secret}`));
    this.#manager = (this.#client as unknown as { connectionManager: ConnectionManager }).connectionManager;
    this.#confirmedAt = performance.now();
    this.#connect();
    // The client waits for the first answer for ever. (3)
    this.#openTimer = setTimeout(() => this.destroy(), openMs);
  }

  get isOpen(): boolean {
    return this.#isOpen && !this.#isLost;
  }

  get confirmedAt(): number {
    return this.#confirmedAt;
  }

  /** Of the request that waits longest. */
  get oldestSentAt(): number | undefined {
    return this.#requests.values().next().value?.sentAt;
  }

  /** As the server wants it. */
  get timeoutMs(): number {
    return this.#client.getSessionTimeout();
  }

  /** While it is open, and after. */
  get session(): SessionKey {
    const id = this.#client.getSessionId();
    return { id, password: this.#client.getSessionPassword(), zxid: this.#manager.zxid };
  }

  /**
   * `changed`: called once, in the socket's handler, when it is changed or removed; when it is made, if `exists` was asked;
   * when it has other children, if those were. The same function given twice for a path is called once.
   */
  read(path: string, changed?: () => void): Promise<Znode | undefined> {
    return this.#ask(path, (settle, fail) => {
      const answer = (error: Failure, data: Buffer | undefined, stat: Stat) => {
        if (error === null) settle({ data: data ?? Buffer.alloc(0), version: stat.version });
        else if (codeOf(error) === NO_NODE) settle(undefined);
        else fail(error);
      };
      if (changed === undefined) this.#client.getData(path, answer);
      else this.#client.getData(path, changed, answer);
    });
  }

  exists(path: string, changed?: () => void): Promise<boolean> {
    return this.#ask(path, (settle, fail) => {
      const answer = (error: Failure, stat: Stat | null) => (error === null ? settle(stat !== null) : fail(error));
      if (changed === undefined) this.#client.exists(path, answer);
      else this.#client.exists(path, changed as (event: Event) => void, answer);
    });
  }

  /** Names. Undefined: there is no such znode. */
  children(path: string, changed?: () => void): Promise<readonly string[] | undefined> {
    return this.#ask(path, (settle, fail) => {
      const answer = (error: Failure, children: string[]) => {
        if (error === null) settle(children);
        else if (codeOf(error) === NO_NODE) settle(undefined);
        else fail(error);
      };
      if (changed === undefined) this.#client.getChildren(path, answer);
      else this.#client.getChildren(path, changed, answer);
    });
  }

  /** All of them or none. `refused`: none, for certain. */
  change(changes: readonly ZnodeChange[]): Promise<'done' | 'refused'> {
    let bytes = 0;
    for (const change of changes) bytes += change.path.length + ('data' in change ? change.data.length : 0);
    assert(bytes <= changesBytesMax, `changes of ${bytes} bytes, more than ZooKeeper takes at once`);
    return this.#ask(changes.at(-1)!.path, (settle, fail) => {
      const transaction = this.#client.transaction();
      for (const change of changes) this.#add(transaction, change);
      transaction.commit((error) => {
        // It says undefined where the typings say null.
        if (!error) settle('done');
        else if (refusals.includes(codeOf(error) ?? 0)) settle('refused');
        else fail(error);
      });
    });
  }

  /** Ends the session, if the server can still hear it. */
  close(): void {
    if (!this.isOpen) {
      // The client would take the first answer for another one, and throw out of the socket's handler. (7)
      this.destroy();
      return;
    }
    this.#client.close();
    setTimeout(() => this.#manager.socket.destroy(), closeMs).unref();
    this.#lose();
  }

  /** The session may go on in another connection. */
  destroy(): void {
    this.#manager.socket.destroy();
    this.#lose();
  }

  #connect(): void {
    const manager = this.#manager;
    const { server, session } = this.#options;
    // The server counts a first request with the number 0 as one that is never answered. (9)
    manager.xid = 1;
    if (session !== undefined) manager.zxid = session.zxid;
    manager.findNextServer = (found) => found(server);
    const parse = manager.onSocketData;
    manager.onSocketData = (bytes) => {
      try {
        parse.call(manager, bytes);
        if ((manager.pendingBuffer?.length ?? 0) > answerBytesMax) this.destroy();
      } catch {
        // An error code or event that the client does not know, or nothing of ZooKeeper at all. (8)
        this.destroy();
      }
    };
    this.#client.once('connected', () => this.#open());
    this.#client.once('expired', () => inOrder(() => this.#options.expired()));
    this.#client.connect();
    // What follows a connection is decided by whoever has the session. (6)
    manager.connect = () => {};
    // Before the client's own listener, which gives an answer of its own to what is not answered.
    manager.socket.prependOnceListener('close', () => this.#lose());
  }

  #open(): void {
    clearTimeout(this.#openTimer);
    this.#isOpen = true;
    inOrder(() => this.#options.opened());
  }

  #lose(): void {
    if (this.#isLost) return;
    this.#isLost = true;
    clearTimeout(this.#openTimer);
    clearTimeout(this.#manager.connectTimeoutHandler ?? undefined);
    // Those that were sent are answered by the client when its socket closes; those that were not, never. (5)
    for (const { fail } of this.#requests) fail(new ZooKeeperUnreachable('the connection to ZooKeeper was lost'));
    inOrder(() => this.#options.lost());
  }

  /** `path`: what it is about, for whoever reads of its failure. */
  #ask<T>(
    path: string,
    send: (settle: (value: T) => void, fail: (error: NonNullable<Failure>) => void) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!this.isOpen || this.#requests.size >= requestsMax) {
        const why = this.isOpen ? 'too much was asked at once' : 'there is no connection to ZooKeeper';
        inOrder(() => reject(new ZooKeeperUnreachable(why)));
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

  /** What is wrong for now may be right in another connection; what is wrong for good is said to the one who asked. */
  #fail(request: Request, path: string, error: NonNullable<Failure>): void {
    const why = `${path}: ${(error as Error).message}`;
    const code = codeOf(error);
    if (code === NO_AUTH) {
      const reason = 'the secret is not that of the cluster, or the znode is not one of the cluster';
      request.fail(new ZooKeeperRefusal(`ZooKeeper does not let this node in (${reason}): ${why}`));
    } else if (code !== undefined && faults.includes(code)) {
      request.fail(new ZooKeeperRefusal(`ZooKeeper cannot do it: ${why}`));
    } else {
      request.fail(new ZooKeeperUnreachable(`ZooKeeper could not do it: ${why}`));
      this.destroy();
    }
  }

  /** Once, whoever is first. */
  #end(request: Request, settle: () => void): void {
    if (!this.#requests.delete(request)) return;
    if (!this.#isLost) this.#confirmedAt = Math.max(this.#confirmedAt, request.sentAt);
    inOrder(settle);
  }

  #add(transaction: zookeeper.Transaction, change: ZnodeChange): void {
    const { path } = change;
    if (change.type === 'create') {
      const { EPHEMERAL, PERSISTENT } = zookeeper.CreateMode;
      transaction.create(path, change.data, this.#acl, change.isEphemeral ? EPHEMERAL : PERSISTENT);
      return;
    }
    if (change.type === 'set') transaction.setData(path, change.data);
    else transaction[change.type](path);
    // Given to the client, 0 would mean "any". (1)
    const { ops } = transaction as unknown as { ops: { version: number }[] };
    if (change.version !== undefined) ops.at(-1)!.version = change.version;
  }
}

function digestOf(secret: string): string {
  const hash = createHash('sha1').update(`${user}:${secret}`).digest('base64');
  return `${user}:${hash}`;
}

function codeOf(error: NonNullable<Failure>): number | undefined {
  return 'getCode' in error ? error.getCode() : undefined;
}
