import { assert } from '../../core/assert.ts';
import type { PartitionRecord, VersionedRecord } from '../../core/replica/partition-record.ts';
import type { Proposal, ProposalOutcome } from '../../core/replica/replica-input.ts';
import type { StoreIdentity } from '../../core/replica/store-identity.ts';
import type { ClusterRecord, Coordinator, CoordinatorEvent, OnOutcome, RegistrationOutcome } from '../coordinator.ts';
import { clusterChanges, proposalChanges, writeChange } from './cluster-changes.ts';
import { readRecords, versionedRecord } from './cluster-reads.ts';
import { MemberSession } from './member-session.ts';
import type { ZooKeeperPlace } from './parse-zookeeper-url.ts';
import { inOrder, ZooKeeperUnreachable } from './znode.ts';
import { decodeCluster } from './znode-contents.ts';
import { isSegment, levelFence, type ZnodePaths, znodePaths } from './znode-paths.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

export interface ZooKeeperOptions extends ZooKeeperPlace {
  readonly node: string;
  /** The secret that all nodes share. Without it, the znodes can be neither read nor changed. */
  readonly secret: string;
  readonly sessionTimeoutMs?: number;
  /** Called at a permanent error, such as a wrong secret or a znode with foreign content. */
  readonly onFailure: (error: Error) => void;
}

/** Default ZooKeeper session timeout, far above the longest pause of the event loop. */
const sessionTimeoutMs = 10_000;

/** The cluster coordinator on ZooKeeper. Reads may be stale, so only conditional writes guarantee consistency. */
export class ZooKeeperCoordinator implements Coordinator {
  readonly #options: ZooKeeperOptions;
  readonly #paths: ZnodePaths;
  #hear: ((event: CoordinatorEvent) => void) | undefined;
  #member: MemberSession | undefined;
  /** Each partition's leader and replicas as last seen, to detect whether a proposed change moves replicas. */
  readonly #known = new Map<number, VersionedRecord>();

  constructor(options: ZooKeeperOptions) {
    assert(isSegment(options.node), `a node is called "${options.node}"`);
    assert(options.secret !== '', 'there is no secret for ZooKeeper');
    this.#options = options;
    this.#paths = znodePaths(options.path);
  }

  open(hear: (event: CoordinatorEvent) => void): void {
    assert(this.#member === undefined, 'the coordinator is opened twice');
    this.#hear = hear;
    const { servers, node, secret, sessionTimeoutMs: timeoutMs = sessionTimeoutMs } = this.#options;
    const session = { servers, secret, timeoutMs };
    this.#member = new MemberSession({ paths: this.#paths, node, session, tell: this.#told, onFailure: this.#failed });
  }

  close(): void {
    this.#hear = undefined;
    this.#member?.close();
  }

  register(store: StoreIdentity, address: string, answer: (outcome: RegistrationOutcome) => void): void {
    this.#answer(this.#opened.register({ store, address }), answer);
  }

  poison(storageId: string, answer: () => void): void {
    const poisoned = this.#opened.retry((session) => this.#opened.registration.poison(session, storageId));
    this.#answer(poisoned, answer);
  }

  setDraining(node: string, isDraining: boolean, answer: OnOutcome): void {
    this.#attempt(async (session) => {
      if (!isSegment(node)) return 'refused';
      await this.#opened.registration.setDraining(session, node, isDraining);
      return 'done';
    }, answer);
  }

  fenceOlderNodes(level: number, answer: OnOutcome): void {
    const path = this.#paths.node(levelFence);
    const data = Buffer.from(String(level));
    this.#attempt(async (session) => {
      // A change is refused when another node has written the fence meanwhile.
      for (let tries = 0; tries < 2; tries++) {
        const fence = await this.#readCurrent(session, path);
        if (Number(fence?.data.toString()) >= level) return 'done';
        if ((await session.change([writeChange(path, data, fence?.version)])) === 'done') return 'done';
      }
      return 'refused';
    }, answer);
  }

  readCluster(answer: (cluster: ClusterRecord | undefined) => void): void {
    const path = this.#paths.cluster;
    const read = this.#opened.retry(async (session) => {
      const znode = await this.#readCurrent(session, path);
      return znode && decodeCluster(path, znode.data);
    });
    this.#answer(read, answer);
  }

  createCluster(cluster: ClusterRecord, records: ReadonlyMap<number, PartitionRecord>, answer: OnOutcome): void {
    this.#attempt((session) => session.change(clusterChanges(this.#paths, cluster, records)), answer);
  }

  replaceController(controllerEpoch: number): void {
    this.#opened.replaceController(controllerEpoch).catch(this.#failed);
  }

  watch(partition: number): void {
    this.#opened.watch(partition);
  }

  read(partition: number, isCurrent: boolean, answer: (versioned: VersionedRecord | undefined) => void): void {
    const path = this.#paths.partition(partition);
    const { session } = this.#opened;
    const read = isCurrent ? this.#readCurrent(session, path) : session.read(path);
    const versioned = read.then((znode) => znode && this.#learn(partition, versionedRecord(path, znode)));
    this.#answer(versioned, answer);
  }

  readAll(answer: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    const read = readRecords(this.#opened.session, this.#paths).then((records) => {
      for (const [partition, versioned] of records) this.#learn(partition, versioned);
      return records;
    });
    this.#answer(read, answer);
  }

  propose(partition: number, proposal: Proposal, answer: OnOutcome, controllerEpoch?: number): void {
    const { version, record } = proposal;
    const known = this.#known.get(partition);
    const before = known?.version === version ? known.record : undefined;
    const changes = proposalChanges(this.#paths, partition, proposal, before, controllerEpoch);
    this.#attempt(async (session) => {
      const outcome = await session.change(changes);
      if (outcome === 'done') this.#learn(partition, { version: version + 1, record });
      return outcome;
    }, answer);
  }

  checkVersion(partition: number, version: number, answer: (isCurrent: boolean) => void): void {
    const check = { type: 'check', path: this.#paths.partition(partition), version: version - 1 } as const;
    // Record version 0 would become znode version -1, which matches any version.
    const isPossible = version > 0;
    this.#attempt(
      (session) => (isPossible ? session.change([check]) : Promise.resolve('refused')),
      (outcome) => answer(outcome === 'done'),
    );
  }

  get #opened(): MemberSession {
    assert(this.#member !== undefined, 'the coordinator is asked before it is opened');
    return this.#member;
  }

  /** Reads a znode, including every write that ZooKeeper committed before this call. */
  async #readCurrent(session: ZooKeeperSession, path: string): ReturnType<ZooKeeperSession['read']> {
    // Both requests are sent at once, so they use the same connection.
    const [, znode] = await Promise.all([session.catchUp(), session.read(path)]);
    return znode;
  }

  /** Tries a write once. The outcome is `unknown` if ZooKeeper does not answer. */
  #attempt(change: (session: ZooKeeperSession) => Promise<ProposalOutcome>, answer: OnOutcome): void {
    const outcome = change(this.#opened.session).catch((error: unknown): ProposalOutcome => {
      this.#failed(error);
      return 'unknown';
    });
    this.#answer(outcome, answer);
  }

  /** Passes the result of a ZooKeeper request to `answer`. Never calls it if the request fails. */
  #answer<T>(result: Promise<T>, answer: (value: T) => void): void {
    // After a lost connection, events repeat the cluster's state instead.
    result.then((value) => this.#later(() => answer(value)), this.#failed);
  }

  readonly #told = (event: CoordinatorEvent): void => {
    if (event.type === 'record') this.#learn(event.partition, event.versioned);
    this.#later(() => this.#hear?.(event));
  };

  #learn(partition: number, versioned: VersionedRecord): VersionedRecord {
    this.#known.set(partition, versioned);
    return versioned;
  }

  #later(happen: () => void): void {
    inOrder(() => {
      if (this.#hear !== undefined) happen();
    });
  }

  readonly #failed = (error: unknown): void => {
    if (error instanceof ZooKeeperUnreachable || this.#hear === undefined) return;
    this.#options.onFailure(error instanceof Error ? error : new Error(String(error)));
  };
}
