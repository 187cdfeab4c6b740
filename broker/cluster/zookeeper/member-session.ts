import type { CoordinatorEvent, RegistrationOutcome } from '../coordinator.ts';
import { nothing, seatChanges, seatRemoval } from './cluster-changes.ts';
import { readNodes, readOrAwait, registeredNodes, versionedRecord } from './cluster-reads.ts';
import { NodeRegistration, type OwnRegistration } from './node-registration.ts';
import { Watched } from './watched.ts';
import { ZooKeeperRefusal, ZooKeeperUnreachable } from './znode.ts';
import { decodeSeat } from './znode-contents.ts';
import type { ZnodePaths } from './znode-paths.ts';
import { type SessionNews, type SessionOptions, ZooKeeperSession } from './zookeeper-session.ts';

export interface MemberOptions {
  readonly paths: ZnodePaths;
  readonly node: string;
  readonly session: Pick<SessionOptions, 'servers' | 'timeoutMs' | 'secret'>;
  readonly tell: (event: CoordinatorEvent) => void;
  /** Receives every error of the ZooKeeper session's background work, including `ZooKeeperUnreachable`. */
  readonly onFailure: (error: unknown) => void;
}

/** Interval at which all watched znodes are read again. This only guards against bugs in ZooKeeper or its client. */
const reconcileMs = 30_000;

/**
 * Keeps a process registered across ZooKeeper sessions. In a new session it registers again before it emits other
 * events. It watches nodes, controller, placement and partition records, and emits an event when one has changed.
 */
export class MemberSession {
  readonly registration: NodeRegistration;
  readonly #options: MemberOptions;
  /** The ZooKeeper watches, by subject: for example the node list or one partition. */
  readonly #watches = new Map<string, Watched>();
  /** The last reported value of each ZooKeeper watch, so that an unchanged value causes no second event. */
  readonly #told = new Map<string, string | number>();
  #session: ZooKeeperSession;
  #sessionNumber = 1;
  #registered: OwnRegistration | undefined;
  /** The id under which this process is registered in the current ZooKeeper session. */
  #incarnation: string | undefined;
  /** Counts ZooKeeper session state changes, so that code can notice a disconnect that happened during an `await`. */
  #stateChanges = 0;
  #isReady = false;
  #isToldReachable = false;
  #isClosed = false;
  readonly #waiting = new Set<() => void>();
  readonly #reconcileTimer: NodeJS.Timeout;

  constructor(options: MemberOptions) {
    this.#options = options;
    const { paths, node, onFailure } = options;
    this.registration = new NodeRegistration(paths, node);
    this.#session = this.#newSession();
    this.#watches.set('nodes', new Watched((changed) => this.#readNodes(changed), onFailure));
    this.#watches.set('controller', new Watched((changed) => this.#readSeat(changed), onFailure));
    this.#watches.set('placement', new Watched((changed) => this.#readPlacement(changed), onFailure));
    this.#reconcileTimer = setInterval(() => {
      if (this.#isReady) this.#refreshWatches();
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
      this.#refreshWatches();
    }
    return outcome;
  }

  /** Runs `work` once ZooKeeper is connected, and runs it again whenever a lost connection makes it fail. */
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

  watch(partition: number): void {
    if (this.#watches.has(`record ${partition}`)) return;
    const watched = new Watched((changed) => this.#readRecord(partition, changed), this.#options.onFailure);
    this.#watches.set(`record ${partition}`, watched);
    watched.refresh();
  }

  /** Tries to make this node the cluster controller in place of the one elected in `controllerEpoch`. */
  async replaceController(controllerEpoch: number): Promise<void> {
    const { paths, node } = this.#options;
    if (this.#incarnation === undefined) return;
    const seat = { node, incarnation: this.#incarnation, controllerEpoch: controllerEpoch + 1 };
    await this.#session.change([...seatRemoval(paths, controllerEpoch), ...seatChanges(paths, seat)]);
  }

  #refreshWatches(): void {
    for (const watched of this.#watches.values()) watched.refresh();
  }

  async #readNodes(changed: () => void): Promise<void> {
    const { paths, node } = this.#options;
    const own = this.#incarnation;
    const readings = await readNodes(this.#session, paths, changed);
    const nodes = registeredNodes(readings);
    this.#tellIfNew('nodes', JSON.stringify([...nodes]), { type: 'nodes', nodes });
    // A read that began before this process registered proves nothing.
    if (own === undefined || own !== this.#incarnation || readings.get(node)?.live.has(own)) return;
    // Another process replaced the registration, or an operator deleted it. Registering again in a new session shows
    // whether this process may continue.
    this.#session.close();
    this.#heard('expired');
  }

  /**
   * Reads from ZooKeeper which node is the controller, and tries to become it if there is none. `changed` is called
   * when the controller changes.
   */
  async #readSeat(changed: () => void): Promise<void> {
    const { paths, node } = this.#options;
    const znode = await readOrAwait(this.#session, paths.seat, changed);
    const seat = znode && decodeSeat(paths.seat, znode.data);
    this.#tellIfNew('controller', JSON.stringify(seat ?? null), { type: 'controller', seat });
    const incarnation = this.#incarnation;
    if (seat !== undefined || incarnation === undefined) return;
    const epoch = await this.#session.read(paths.controllerEpoch);
    if (epoch === undefined) return;
    await this.#session.change(seatChanges(paths, { node, incarnation, controllerEpoch: epoch.version + 1 }));
  }

  async #readPlacement(changed: () => void): Promise<void> {
    const znode = await readOrAwait(this.#session, this.#options.paths.placement, changed);
    if (znode !== undefined) this.#tellIfNew('placement', znode.version, { type: 'placement' });
  }

  async #readRecord(partition: number, changed: () => void): Promise<void> {
    const path = this.#options.paths.partition(partition);
    const znode = await readOrAwait(this.#session, path, changed);
    if (znode === undefined) return;
    const versioned = versionedRecord(path, znode);
    this.#tellIfNew(`record ${partition}`, versioned.version, { type: 'record', partition, versioned });
  }

  #tellIfNew(subject: string, value: string | number, event: CoordinatorEvent): void {
    if (this.#told.get(subject) === value) return;
    this.#told.set(subject, value);
    this.#options.tell(event);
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
   * Sets up a new ZooKeeper connection: creates missing znodes, registers this node again if needed, and resumes calls
   * and watches. Gives up if the count of session state changes no longer equals `change`.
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
    // After a reconnect, all events are emitted again, also for unchanged values.
    this.#told.clear();
    this.#refreshWatches();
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
