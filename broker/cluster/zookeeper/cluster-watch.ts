import type { CoordinatorEvent } from '../coordinator.ts';
import { seatChanges, seatRemoval } from './cluster-changes.ts';
import { readNodes, readOrAwait, registeredNodes, versionedRecord } from './cluster-reads.ts';
import { Watched } from './watched.ts';
import { decodeSeat } from './znode-contents.ts';
import type { ZnodePaths } from './znode-paths.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

export interface ClusterWatchOptions {
  readonly paths: ZnodePaths;
  readonly node: string;
  readonly session: () => ZooKeeperSession;
  /** This process's incarnation in the current session; undefined until it has registered. */
  readonly incarnation: () => string | undefined;
  readonly tell: (event: CoordinatorEvent) => void;
  /** Called when this process's registration is gone: another process replaced it, or an operator deleted it. */
  readonly unregistered: () => void;
  readonly failed: (error: unknown) => void;
}

/** Watches nodes, controller, placement and partition records. Emits an event when one of them has changed. */
export class ClusterWatch {
  readonly #options: ClusterWatchOptions;
  readonly #shared: readonly Watched[];
  readonly #records = new Map<number, Watched>();
  /** Subject → value of its last event. */
  readonly #told = new Map<string, string | number>();

  constructor(options: ClusterWatchOptions) {
    this.#options = options;
    const reads = [this.#readNodes, this.#readSeat, this.#readPlacement];
    this.#shared = reads.map((read) => new Watched(read, options.failed));
  }

  watch(partition: number): void {
    if (this.#records.has(partition)) return;
    const watched = new Watched((changed) => this.#readRecord(partition, changed), this.#options.failed);
    this.#records.set(partition, watched);
    watched.refresh();
  }

  /** Reads everything again. */
  refresh(): void {
    for (const watched of [...this.#shared, ...this.#records.values()]) watched.refresh();
  }

  /** Reads everything again and emits all events, also for unchanged values. */
  tellAll(): void {
    this.#told.clear();
    this.refresh();
  }

  /** Replaces the controller of this epoch. All nodes, this one too, learn the result from their watch. */
  async replaceController(controllerEpoch: number): Promise<void> {
    const { paths, session, incarnation: own, node } = this.#options;
    const incarnation = own();
    if (incarnation === undefined) return;
    const seat = { node, incarnation, controllerEpoch: controllerEpoch + 1 };
    await session().change([...seatRemoval(paths, controllerEpoch), ...seatChanges(paths, seat)]);
  }

  readonly #readNodes = async (changed: () => void): Promise<void> => {
    const { paths, session, incarnation, node, unregistered } = this.#options;
    const own = incarnation();
    const readings = await readNodes(session(), paths, changed);
    const nodes = registeredNodes(readings);
    this.#tellIfNew('nodes', JSON.stringify([...nodes]), { type: 'nodes', nodes });
    // A read that began before this process registered proves nothing.
    if (own !== undefined && own === incarnation() && !readings.get(node)?.live.has(own)) unregistered();
  };

  readonly #readSeat = async (changed: () => void): Promise<void> => {
    const { paths, session } = this.#options;
    const znode = await readOrAwait(session(), paths.seat, changed);
    const seat = znode && decodeSeat(paths.seat, znode.data);
    this.#tellIfNew('controller', JSON.stringify(seat ?? null), { type: 'controller', seat });
    if (seat === undefined) await this.#runForSeat();
  };

  /** Tries to become the controller. The first node wins, and the others see it through their watch. */
  async #runForSeat(): Promise<void> {
    const { paths, session, incarnation: own, node } = this.#options;
    const incarnation = own();
    if (incarnation === undefined) return;
    const znode = await session().read(paths.controllerEpoch);
    if (znode === undefined) return;
    await session().change(seatChanges(paths, { node, incarnation, controllerEpoch: znode.version + 1 }));
  }

  readonly #readPlacement = async (changed: () => void): Promise<void> => {
    const { paths, session } = this.#options;
    const znode = await readOrAwait(session(), paths.placement, changed);
    if (znode !== undefined) this.#tellIfNew('placement', znode.version, { type: 'placement' });
  };

  async #readRecord(partition: number, changed: () => void): Promise<void> {
    const { paths, session } = this.#options;
    const path = paths.partition(partition);
    const znode = await readOrAwait(session(), path, changed);
    if (znode === undefined) return;
    const versioned = versionedRecord(path, znode);
    this.#tellIfNew(`record ${partition}`, versioned.version, { type: 'record', partition, versioned });
  }

  #tellIfNew(what: string, value: string | number, event: CoordinatorEvent): void {
    if (this.#told.get(what) === value) return;
    this.#told.set(what, value);
    this.#options.tell(event);
  }
}
