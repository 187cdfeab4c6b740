import { randomUUID } from 'node:crypto';
import { assert } from '../../core/assert.ts';
import type { PartitionRecord, VersionedRecord } from '../../core/replica/partition-record.ts';
import type { Proposal, ProposalOutcome } from '../../core/replica/replica-input.ts';
import type { StoreIdentity } from '../../core/replica/store-identity.ts';
import type { ClusterRecord, Coordinator, CoordinatorEvent, OnOutcome, RegistrationOutcome } from '../coordinator.ts';
import { clusterChanges, proposalChanges, writeChange } from './cluster-changes.ts';
import { readRecords, versionedRecord } from './cluster-reads.ts';
import { inOrder } from './in-order.ts';
import { MemberSession } from './member-session.ts';
import type { ServerAddress } from './parse-zookeeper-url.ts';
import { ZooKeeperUnreachable } from './znode.ts';
import { decodeCluster } from './znode-contents.ts';
import { isSegment, levelFence, type ZnodePaths, znodePaths } from './znode-paths.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

export interface ZooKeeperOptions {
  readonly servers: readonly ServerAddress[];
  /** Where the znodes of this cluster are. */
  readonly path: string;
  readonly node: string;
  /** The same for every node of the cluster; whoever does not know it reads and changes nothing. */
  readonly secret: string;
  readonly sessionTimeoutMs?: number;
  /** ZooKeeper answers, and yet this node cannot work with it: the secret is another one, or a znode is not ours. */
  readonly onFailure: (error: Error) => void;
}

/** Far above the longest time for which the event loop stands still. */
const sessionTimeoutMs = 10_000;

/** The coordinator of a cluster: what nodes share is in znodes, and all safety is in conditions of transactions. */
export class ZooKeeperCoordinator implements Coordinator {
  readonly #options: ZooKeeperOptions;
  readonly #paths: ZnodePaths;
  #hear: ((event: CoordinatorEvent) => void) | undefined;
  #member: MemberSession | undefined;
  /** The newest of each that was read or made: says whether a change moves replicas. */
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
    this.#member = new MemberSession({
      paths: this.#paths,
      node,
      process: randomUUID(),
      session: { servers, secret, timeoutMs },
      tell: (event) => this.#told(event),
      onFailure: this.#failed,
    });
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
    this.#opened.watches.replaceController(controllerEpoch).catch(this.#failed);
  }

  watch(partition: number): void {
    this.#opened.watches.watch(partition);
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
    // Not "any version", which -1 would be.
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

  /** Sent one after the other, so that no time passes between them and no other connection may come. */
  async #readCurrent(session: ZooKeeperSession, path: string): ReturnType<ZooKeeperSession['read']> {
    const [, znode] = await Promise.all([session.catchUp(), session.read(path)]);
    return znode;
  }

  /** Once: a session that cannot be reached makes it unknown. */
  #attempt(change: (session: ZooKeeperSession) => Promise<ProposalOutcome>, answer: OnOutcome): void {
    const outcome = change(this.#opened.session).catch((error: unknown): ProposalOutcome => {
      this.#failed(error);
      return 'unknown';
    });
    this.#answer(outcome, answer);
  }

  /** What cannot be reached is not answered: all that matters is told anew. */
  #answer<T>(result: Promise<T>, answer: (value: T) => void): void {
    result.then((value) => this.#later(() => answer(value)), this.#failed);
  }

  #told(event: CoordinatorEvent): void {
    if (event.type === 'record') this.#learn(event.partition, event.versioned);
    this.#later(() => this.#hear?.(event));
  }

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
