import type { CoordinatorEvent, RegistrationOutcome } from '../coordinator.ts';
import { nothing } from './cluster-changes.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { NodeRegistration, type OwnRegistration } from './node-registration.ts';
import { ZooKeeperRefusal, ZooKeeperUnreachable } from './znode.ts';
import type { ZnodePaths } from './znode-paths.ts';
import { type SessionNews, type SessionOptions, ZooKeeperSession } from './zookeeper-session.ts';

export interface MemberOptions {
  readonly paths: ZnodePaths;
  readonly node: string;
  /** A name that no other process has. */
  readonly process: string;
  readonly session: Pick<SessionOptions, 'servers' | 'timeoutMs' | 'secret'>;
  readonly tell: (event: CoordinatorEvent) => void;
  /** Hears of `ZooKeeperUnreachable` as well. */
  readonly onFailure: (error: unknown) => void;
}

/** Watches are reliable; what a bug or a strange server makes of them is put right now and then. */
const reconcileMs = 30_000;

/** One process in the cluster, session after session: what was registered is registered again before anything else is told. */
export class MemberSession {
  readonly registration: NodeRegistration;
  readonly #options: MemberOptions;
  readonly watches: ClusterWatch;
  #session: ZooKeeperSession;
  #sessionNumber = 1;
  #registered: OwnRegistration | undefined;
  /** Of the present session. */
  #incarnation: string | undefined;
  /** Counts what is heard of sessions: whoever waited may find that it is over. */
  #stateChanges = 0;
  #isReady = false;
  #isToldReachable = false;
  #isClosed = false;
  readonly #waiting = new Set<() => void>();
  readonly #reconcileTimer: NodeJS.Timeout;

  constructor(options: MemberOptions) {
    this.#options = options;
    const { paths, node, process } = options;
    this.registration = new NodeRegistration(paths, node, process);
    this.#session = this.#newSession();
    this.watches = new ClusterWatch({
      paths,
      node,
      session: () => this.#session,
      incarnation: () => this.#incarnation,
      tell: options.tell,
      unregistered: () => this.#beginAgain(),
      failed: options.onFailure,
    });
    this.#reconcileTimer = setInterval(() => {
      if (this.#isReady) this.watches.refresh();
    }, reconcileMs);
  }

  get session(): ZooKeeperSession {
    return this.#session;
  }

  close(): void {
    this.#isClosed = true;
    this.#stateChanges += 1;
    clearInterval(this.#reconcileTimer);
    this.#session.close();
  }

  async register(own: OwnRegistration): Promise<RegistrationOutcome> {
    // An answer that has come belongs to the present session: with one that is over all that was asked is given up.
    const outcome = await this.retry((session) => this.registration.register(session, own, this.#incarnationOf(own)));
    if (outcome.type === 'registered') {
      this.#registered = own;
      this.#incarnation = outcome.incarnation;
      this.watches.refresh();
    }
    return outcome;
  }

  /** Tries in each connection until it is done. */
  async retry<T>(work: (session: ZooKeeperSession) => Promise<T>): Promise<T> {
    for (;;) {
      if (!this.#isReady) await new Promise<void>((resolve) => this.#waiting.add(resolve));
      try {
        return await work(this.#session);
      } catch (error) {
        if (!(error instanceof ZooKeeperUnreachable)) throw error;
      }
    }
  }

  #incarnationOf({ store }: OwnRegistration): string {
    return `${store.storageId}-${store.bootSequence}-${this.#sessionNumber}`;
  }

  #newSession(): ZooKeeperSession {
    const session: ZooKeeperSession = new ZooKeeperSession({
      ...this.#options.session,
      heartbeatPath: this.#options.paths.base,
      hear: (news) => {
        if (session === this.#session && !this.#isClosed) this.#heard(news);
      },
    });
    return session;
  }

  #heard(news: SessionNews): void {
    this.#stateChanges += 1;
    this.#isReady = false;
    if (news === 'reachable') {
      this.#becomeReady(this.#stateChanges).catch(this.#options.onFailure);
      return;
    }
    if (news === 'expired') this.#beginSession();
    else if (this.#isToldReachable) this.#options.tell({ type: 'session', state: 'suspended' });
    this.#isToldReachable = false;
  }

  #beginSession(): void {
    this.#options.tell({ type: 'session', state: 'expired' });
    this.#incarnation = undefined;
    this.#sessionNumber += 1;
    this.#session = this.#newSession();
  }

  /** What this session registered is gone: another one finds out whether this process may go on. */
  #beginAgain(): void {
    this.#session.close();
    this.#heard('expired');
  }

  /** Everything that was told or asked before is behind it. */
  async #becomeReady(change: number): Promise<void> {
    const session = this.#session;
    await this.#prepare(session);
    const registered = this.#registered;
    if (registered !== undefined && this.#incarnation === undefined) {
      const incarnation = this.#incarnationOf(registered);
      const reason = await this.registration.registerAgain(session, registered, incarnation);
      if (change !== this.#stateChanges) return;
      if (reason !== undefined) {
        this.#options.tell({ type: 'superseded', reason });
        return;
      }
      this.#incarnation = incarnation;
      this.#options.tell({ type: 'registered', incarnation });
    }
    if (change !== this.#stateChanges) return;
    this.#isReady = true;
    this.#isToldReachable = true;
    this.#options.tell({ type: 'session', state: 'reachable' });
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
    this.watches.tellAll();
  }

  /** Makes what every cluster has. Others may do so at the same time. */
  async #prepare(session: ZooKeeperSession): Promise<void> {
    const { folders, controllerEpoch, placement } = this.#options.paths;
    // What is read from now on is not older than this connection.
    await session.catchUp();
    for (const path of [...folders, controllerEpoch, placement]) {
      if (await session.exists(path)) continue;
      const outcome = await session.change([{ type: 'create', path, data: nothing, isEphemeral: false }]);
      const isThere = outcome === 'done' || (await session.exists(path));
      if (!isThere) throw new ZooKeeperRefusal(`the znode ${path} cannot be made`);
    }
  }
}
