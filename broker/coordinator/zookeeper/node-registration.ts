import { randomUUID } from 'node:crypto';
import { mayRegister } from '../../core/cluster/controller/expected-nodes.ts';
import {
  ownerOfForeignStore,
  reasonForNewStorageId,
  type StoreIdentity,
} from '../../core/cluster/replica/check-store-identity.ts';
import type { ControllerSeat, RegistrationOutcome } from '../coordinator.ts';
import {
  absentNodes,
  type NodeZnodes,
  readNode,
  readNodes,
  registeredNodes,
} from './cluster-reads.ts';
import { emptyData, seatRemoval, writeChange } from './cluster-transactions.ts';
import { decodeSeat, encodeContents, type NodeContents } from './znode-contents.ts';
import type { ZnodePaths } from './znode-paths.ts';
import { ZooKeeperRefusal } from './znode-types-and-errors.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

export interface OwnRegistration {
  readonly store: StoreIdentity;
  readonly address: string;
}

interface Situation extends NodeZnodes {
  readonly seat: ControllerSeat | undefined;
  /** The version of the znode `nodes`, which each new node raises. */
  readonly listVersion: number | undefined;
}

/**
 * Limit of compare-and-set attempts. A new node may lose one to each other node of a full cluster.
 * Far more conflicts in a row mean that something is broken.
 */
const triesMax = 100;

/** Writes the znodes that register a node and its store. */
export class NodeRegistration {
  readonly #paths: ZnodePaths;
  readonly #node: string;
  readonly #zone: string | undefined;
  /**
   * Unique id of this process, stored with its ZooKeeper registration. It lets a retry tell its own
   * earlier write from that of another process with a copy of the same store.
   */
  readonly #process = randomUUID();

  constructor(paths: ZnodePaths, node: string, zone: string | undefined) {
    this.#paths = paths;
    this.#node = node;
    this.#zone = zone;
  }

  /**
   * Registers this process in ZooKeeper as a live node, for the first time. Safe to repeat after a
   * lost response.
   */
  async register(
    session: ZooKeeperSession,
    own: OwnRegistration,
    incarnation: string,
  ): Promise<RegistrationOutcome> {
    for (let tries = 0; tries < triesMax; tries++) {
      const found = await this.#read(session);
      const refusal = await this.#refusalOf(session, found, own.store);
      if (refusal !== undefined) {
        return refusal;
      }
      if (await this.#replaceRegistration(session, found, own, incarnation)) {
        return { type: 'registered', incarnation };
      }
    }
    throw tooManyConflicts(this.#paths.node(this.#node));
  }

  /**
   * Registers this process again after its ZooKeeper session expired. Returns a reason if it must
   * stop instead.
   */
  async registerAgain(
    session: ZooKeeperSession,
    own: OwnRegistration,
    incarnation: string,
  ): Promise<string | undefined> {
    for (let tries = 0; tries < triesMax; tries++) {
      const found = await this.#read(session);
      const { contents } = found;
      if (!this.#isOwn(contents, own.store)) {
        return this.#describeSuccessor(contents);
      }
      if (contents.store?.isPoisoned) {
        return 'the store was given up';
      }
      if (await this.#replaceRegistration(session, found, own, incarnation)) {
        return undefined;
      }
    }
    throw tooManyConflicts(this.#paths.node(this.#node));
  }

  async poison(session: ZooKeeperSession, storageId: string): Promise<void> {
    await this.#change(session, this.#node, (contents) => {
      const { store } = contents;
      if (store?.storageId !== storageId || store.isPoisoned) {
        return undefined;
      }
      return { ...contents, store: { ...store, isPoisoned: true } };
    });
  }

  async setDraining(session: ZooKeeperSession, node: string, isDraining: boolean): Promise<void> {
    await this.#change(session, node, (contents) =>
      contents.isDraining === isDraining ? undefined : { ...contents, isDraining },
    );
  }

  /** The outcome that refuses a first registration, or undefined if this process may register. */
  async #refusalOf(
    session: ZooKeeperSession,
    { contents, live }: Situation,
    store: StoreIdentity,
  ): Promise<RegistrationOutcome | undefined> {
    if (this.#isOwn(contents, store)) {
      return undefined;
    }

    const readings = await readNodes(session, this.#paths);
    const stores = new Map([...readings].map(([node, one]) => [node, one.contents.store]));
    const owner = ownerOfForeignStore(store, this.#node, stores);
    if (owner !== undefined) {
      return { type: 'foreignStore', node: owner };
    }

    const nodes = registeredNodes(readings);
    if (!mayRegister(this.#node, nodes, absentNodes(readings, nodes))) {
      return { type: 'full' };
    }

    const reason = reasonForNewStorageId(store, contents.store);
    if (reason !== undefined) {
      return { type: 'newStorageId', reason };
    }

    const by = [...live.values()].find(({ storageId }) => storageId !== store.storageId);
    return by && { type: 'taken', by };
  }

  #describeSuccessor({ store }: NodeContents): string {
    if (store === undefined) {
      return `ZooKeeper has lost the registration of ${this.#node}; start the node again`;
    }
    const { storageId, bootSequence } = store;
    return `another process is registered as ${this.#node}, with store ${storageId} opened ${bootSequence} times`;
  }

  #isOwn({ store, process }: NodeContents, { storageId, bootSequence }: StoreIdentity): boolean {
    return (
      process === this.#process &&
      store?.storageId === storageId &&
      store.bootSequence === bootSequence
    );
  }

  async #read(session: ZooKeeperSession): Promise<Situation> {
    const caughtUp = session.catchUp();
    const [reading, seat, list] = await Promise.all([
      readNode(session, this.#paths, this.#node),
      session.read(this.#paths.seat),
      session.read(this.#paths.nodes),
      caughtUp,
    ]);
    return {
      ...reading,
      seat: seat && decodeSeat(this.#paths.seat, seat.data),
      listVersion: list?.version,
    };
  }

  /**
   * Registers this process. Removes older registrations of the node name, and their claim to be the
   * controller: those processes are dead or about to stop.
   */
  async #replaceRegistration(
    session: ZooKeeperSession,
    { version, contents, live, seat, listVersion }: Situation,
    { store, address }: OwnRegistration,
    incarnation: string,
  ): Promise<boolean> {
    if (live.has(incarnation)) {
      return true;
    }
    const { storageId, bootSequence, boots } = store;
    const registered = { storageId, bootSequence, boot: boots?.at(-1), isPoisoned: false };
    const zone = this.#zone;
    const entered = { ...contents, store: registered, process: this.#process, zone };
    const changes = [writeChange(this.#paths.node(this.#node), encodeContents(entered), version)];
    if (version === undefined) {
      // The write fails if another new node has joined since this one counted the nodes.
      changes.push(writeChange(this.#paths.nodes, emptyData, listVersion));
    }
    for (const old of live.keys()) {
      changes.push({ type: 'remove', path: this.#paths.incarnation(this.#node, old) });
    }
    if (seat?.node === this.#node) {
      changes.push(...seatRemoval(this.#paths, seat.controllerEpoch));
    }
    const path = this.#paths.incarnation(this.#node, incarnation);
    changes.push({
      type: 'create',
      path,
      data: encodeContents({ storageId, address, zone }),
      isEphemeral: true,
    });
    return (await session.change(changes)) === 'done';
  }

  async #change(
    session: ZooKeeperSession,
    node: string,
    change: (contents: NodeContents) => NodeContents | undefined,
  ): Promise<void> {
    for (let tries = 0; tries < triesMax; tries++) {
      const caughtUp = session.catchUp();
      const [{ version, contents }] = await Promise.all([
        readNode(session, this.#paths, node),
        caughtUp,
      ]);
      const after = change(contents);
      if (after === undefined) {
        return;
      }
      if (
        (await session.change([
          writeChange(this.#paths.node(node), encodeContents(after), version),
        ])) === 'done'
      ) {
        return;
      }
    }
    throw tooManyConflicts(this.#paths.node(node));
  }
}

function tooManyConflicts(path: string): ZooKeeperRefusal {
  return new ZooKeeperRefusal(
    `the znode ${path} could not be changed, although the change was made ${triesMax} times`,
  );
}
