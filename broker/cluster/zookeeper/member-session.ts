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
  /** Unique id of this process. */
  readonly process: string;
  readonly session: Pick<SessionOptions, 'servers' | 'timeoutMs' | 'secret'>;
  readonly tell: (event: CoordinatorEvent) => void;
  /** Receives all errors, including `ZooKeeperUnreachable`. */
  readonly onFailure: (error: unknown) => void;
}

/** Interval of a full re-read. Watches are reliable, so this only guards against bugs in client or server. */
const reconcileMs = 30_000;

/**
 * Keeps a process registered across ZooKeeper sessions. In a new session it registers again before it emits other
 * events.
 */
export class MemberSession {
  readonly registration: NodeRegistration;
  readonly #options: MemberOptions;
  readonly watches: ClusterWatch;
  #session: ZooKeeperSession;
  #sessionNumber = 1;
  #registered: OwnRegistration | undefined;
  /** This process's incarnation in the current session. */
  #incarnation: string | undefined;
  /** Counts changes of the session state. Code compares it after an `await` to notice that its connection is gone. */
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
    // An answer always belongs to the current session, because an ended session rejects all its open requests.
    const outcome = await this.retry((session) => this.registration.register(session, own, this.#incarnationOf(own)));
    if (outcome.type === 'registered') {
      this.#registered = own;
      this.#incarnation = outcome.incarnation;
      this.watches.refresh();
    }
    return outcome;
  }

  /** Runs `work`, and runs it again after each lost connection until it succeeds. */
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

  /**
   * Starts a new session after the registration has vanished. Registering again shows whether this process may
   * continue.
   */
  #beginAgain(): void {
    this.#session.close();
    this.#heard('expired');
  }

  /**
   * Sets up a new connection: creates missing znodes, registers again if necessary, then resumes waiting calls and
   * watches.
   */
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

  /** Creates the znodes that every cluster needs. Other nodes may do so at the same time. */
  async #prepare(session: ZooKeeperSession): Promise<void> {
    const { folders, controllerEpoch, placement } = this.#options.paths;
    // Later reads must be at least as new as this connection.
    await session.catchUp();
    for (const path of [...folders, controllerEpoch, placement]) {
      if (await session.exists(path)) continue;
      const outcome = await session.change([{ type: 'create', path, data: nothing, isEphemeral: false }]);
      const isThere = outcome === 'done' || (await session.exists(path));
      if (!isThere) throw new ZooKeeperRefusal(`the znode ${path} cannot be made`);
    }
  }
}
