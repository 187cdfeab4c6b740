import * as assert from 'uvu/assert';
import { withZooKeeper, type ZooKeeperEnsemble } from '../../../test/rig/cluster/with-zookeeper.ts';
import { SharedServer } from '../../../test/rig/databases/shared-server.ts';
import { UnreliableLink } from '../../../test/rig/network/unreliable-link.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';
import { ZooKeeperConnection } from '../zookeeper-connection.ts';
import { type SessionChange, ZooKeeperSession } from '../zookeeper-session.ts';

/**
 * All tests share one server. A new JVM responds to its first requests too slowly for short
 * sessions.
 */
export const zookeeper = new SharedServer<ZooKeeperEnsemble>((body) => withZooKeeper({}, body));

/** Sessions with one server that is reached over two links, as if it were two. */
export class SessionRig {
  readonly ensemble: ZooKeeperEnsemble;
  readonly links: readonly UnreliableLink[];
  /** State changes of the newest session. */
  news: SessionChange[] = [];
  /** Timeout of new sessions. Tests that wait for it set a shorter one. */
  timeoutMs = 10_000;
  readonly #sessions: ZooKeeperSession[] = [];

  constructor(ensemble: ZooKeeperEnsemble, links: readonly UnreliableLink[]) {
    this.ensemble = ensemble;
    this.links = links;
  }

  start(): ZooKeeperSession {
    const news: SessionChange[] = [];
    this.news = news;
    const session = new ZooKeeperSession({
      servers: this.links.map(({ port }) => ({ host: '127.0.0.1', port })),
      timeoutMs: this.timeoutMs,
      secret: 'of a test',
      heartbeatPath: '/test',
      onChange: (each) => news.push(each),
    });
    this.#sessions.push(session);
    return session;
  }

  /** Starts a session, and creates the znode `/test`. */
  async reachable(): Promise<ZooKeeperSession> {
    const session = this.start();
    await this.until('it is reachable', () => session.isReachable);
    await session.change([{ type: 'remove', path: '/test' }]);
    await session.change([
      { type: 'create', path: '/test', data: Buffer.from('0'), isEphemeral: false },
    ]);
    return session;
  }

  /** Breaks the connection with `by`, and waits until the session has reconnected. */
  async loseConnection(by: () => Promise<void> | void): Promise<void> {
    const stateCount = this.news.length;
    await by();
    await this.until('it is reachable again', () => this.news.length >= stateCount + 2);
    assert.equal(this.news.slice(stateCount), ['suspended', 'reachable']);
  }

  /** Resumes the session from a second client and closes it there. */
  async endElsewhere({ id, password }: ZooKeeperSession): Promise<void> {
    const zxid = Buffer.alloc(8);
    const { promise, resolve } = Promise.withResolvers<void>();
    const thief = new ZooKeeperConnection({
      server: { host: '127.0.0.1', port: this.ensemble.servers[0]!.clientPort },
      session: { id: id!, password: password!, zxid },
      timeoutMs: this.timeoutMs,
      openMs: this.timeoutMs,
      secret: 'of a test',
      opened: () => thief.close(),
      lost: resolve,
      expired: () => {},
    });
    await promise;
  }

  setLinks(state: UnreliableLink['state']): void {
    for (const link of this.links) {
      link.state = state;
    }
  }

  cutAll(): void {
    for (const link of this.links) {
      link.cutAll();
    }
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    await waitUntil(what, condition, { everyMs: 5 });
  }

  /** The link over which there is a connection. */
  get usedLink(): UnreliableLink {
    return this.links.find(({ openSockets }) => openSockets > 0)!;
  }

  close(): void {
    for (const session of this.#sessions) {
      session.close();
    }
  }
}

/**
 * Runs `body` with a rig. Also fails at an uncaught exception, which the ZooKeeper client can
 * cause.
 */
export async function withSessionRig(body: (rig: SessionRig) => Promise<void>): Promise<void> {
  const thrown: Error[] = [];
  const remember = (error: Error) => thrown.push(error);
  process.on('uncaughtException', remember);
  try {
    const ensemble = await zookeeper.get();
    const { clientPort } = ensemble.servers[0]!;
    const links = [new UnreliableLink(clientPort), new UnreliableLink(clientPort)];
    await Promise.all(links.map((link) => link.listen()));
    const rig = new SessionRig(ensemble, links);
    try {
      await body(rig);
    } finally {
      rig.close();
      await Promise.all(links.map((link) => link.close()));
    }
  } finally {
    process.off('uncaughtException', remember);
  }
  for (const error of thrown) {
    throw error;
  }
}
