import { gunzipSync, gzipSync } from 'node:zlib';
import { minFeatureLevel } from '../../../proto/log/feature-level.ts';
import { firstTimeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { RecoveryChange } from '../../core/cluster/recovery/plan-recovery.ts';
import type {
  CoordinatorView,
  NodeAnnouncement,
  RecoveryRequest,
} from '../../core/cluster/recovery/store-admission.ts';
import type { StoreReport } from '../../core/cluster/recovery/store-report-types.ts';
import type { ProposalOutcome } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import { emptyNodeContents, readNodes, readRecords, registeredNodes } from './cluster-reads.ts';
import { emptyData, placementChange, writeChange } from './cluster-transactions.ts';
import {
  decodeAnnouncement,
  decodeCluster,
  decodeRequest,
  decodeTimeline,
  encodeContents,
} from './znode-contents.ts';
import { isSegment, levelFence, type ZnodePaths } from './znode-paths.ts';
import type { ZnodeChange } from './znode-types-and-errors.ts';
import type { ZooKeeperSession } from './zookeeper-session.ts';

/**
 * A store's report is split into znodes of this size, because ZooKeeper takes at most 1 MiB at
 * once.
 */
const reportPartBytes = 512 * 1024;

/**
 * Reads and writes the znodes with which a cluster notices and repairs a loss of ZooKeeper's data.
 */
export class RecoveryZnodes {
  readonly #paths: ZnodePaths;
  readonly #node: string;

  constructor(paths: ZnodePaths, node: string) {
    this.#paths = paths;
    this.#node = node;
  }

  async inspect(session: ZooKeeperSession): Promise<CoordinatorView> {
    const paths = this.#paths;
    await session.catchUp();
    // The request is read first: it is there until a recovery is written, so a half-seen recovery
    // is never trusted.
    const [request] = await readChildren(session, paths.requests);
    const [cluster, history] = await Promise.all([
      session.read(paths.cluster),
      session.read(paths.history),
    ]);
    const [records, nodes, stamps, announcements] = await Promise.all([
      readRecords(session, paths),
      readNodes(session, paths),
      readChildren(session, paths.stamps),
      this.announcements(session),
    ]);
    return {
      cluster: cluster && decodeCluster(paths.cluster, cluster.data),
      history: history === undefined ? firstTimeline : decodeTimeline(paths.history, history.data),
      records,
      nodes: registeredNodes(nodes),
      stores: new Map([...nodes].map(([node, { contents }]) => [node, contents.store])),
      stamps: new Map(stamps.map(({ name, version }) => [name, version + 1])),
      request: request && decodeRequest(request.path, request.data),
      announcements,
    };
  }

  /** Reads the announcements. A change replaces the znode, so `changed` learns of each one. */
  async announcements(
    session: ZooKeeperSession,
    changed?: () => void,
  ): Promise<NodeAnnouncement[]> {
    const znodes = await readChildren(session, this.#paths.announcements, changed);
    return znodes.map(({ path, data }) => decodeAnnouncement(path, data));
  }

  /**
   * Raises the node's stamp, which is its znode's version plus 1. Undefined if `incarnation` is not
   * registered.
   */
  async stamp(session: ZooKeeperSession, incarnation: string): Promise<number | undefined> {
    const path = `${this.#paths.stamps}/${this.#node}`;
    const before = await session.read(path);
    const isRegistered = {
      type: 'check',
      path: this.#paths.incarnation(this.#node, incarnation),
    } as const;
    const outcome = await session.change([
      isRegistered,
      writeChange(path, emptyData, before?.version),
    ]);
    return outcome === 'done' ? (before?.version ?? -1) + 2 : undefined;
  }

  async announce(
    session: ZooKeeperSession,
    announcement: NodeAnnouncement | undefined,
    report: StoreReport | undefined,
  ): Promise<ProposalOutcome> {
    const path = `${this.#paths.announcements}/${this.#node}`;
    const removal = (path: string): ZnodeChange => ({ type: 'remove', path });
    const steps = [(await this.#reportParts(session, this.#node)).map(removal)];
    const packed = report === undefined ? emptyData : gzipSync(JSON.stringify(report));
    for (let part = 0; part * reportPartBytes < packed.length; part++) {
      const data = packed.subarray(part * reportPartBytes, (part + 1) * reportPartBytes);
      steps.push([
        {
          type: 'create',
          path: `${this.#paths.reports}/${this.#node}.${part}`,
          data,
          isEphemeral: true,
        },
      ]);
    }
    // The announcement is replaced last and in one step: it says that the report is complete, and
    // must never be absent.
    const last = (await session.exists(path)) ? [removal(path)] : [];
    if (announcement !== undefined) {
      last.push({ type: 'create', path, data: encodeContents(announcement), isEphemeral: true });
    }
    steps.push(last);
    for (const step of steps) {
      if (step.length > 0 && (await session.change(step)) !== 'done') {
        return 'refused';
      }
    }
    return 'done';
  }

  async request(session: ZooKeeperSession, request: RecoveryRequest): Promise<ProposalOutcome> {
    const others = await readChildren(session, this.#paths.requests);
    return session.change([
      ...others.map(({ path }): ZnodeChange => ({ type: 'remove', path })),
      {
        type: 'create',
        path: `${this.#paths.requests}/${request.id}`,
        data: encodeContents(request),
        isEphemeral: true,
      },
    ]);
  }

  async readReports(session: ZooKeeperSession, { id }: RecoveryRequest): Promise<StoreReport[]> {
    const reports: StoreReport[] = [];
    for (const { node, answered } of await this.announcements(session)) {
      if (answered !== id) {
        continue;
      }
      const parts = await Promise.all(
        (await this.#reportParts(session, node)).map((part) => session.read(part)),
      );
      try {
        reports.push(
          JSON.parse(
            gunzipSync(Buffer.concat(parts.map((part) => part?.data ?? emptyData))).toString(),
          ),
        );
      } catch {
        // The node has stopped during the read, so it counts as missing.
      }
    }
    return reports;
  }

  async recover(session: ZooKeeperSession, change: RecoveryChange): Promise<ProposalOutcome> {
    const paths = this.#paths;
    const { request, cluster, history, records, expected } = change;
    const overwrite = async (path: string, data: Buffer) =>
      writeChange(path, data, (await session.read(path))?.version);
    const changes: ZnodeChange[] = [
      { type: 'remove', path: `${paths.requests}/${request.id}` },
      await overwrite(paths.history, encodeContents(history)),
      ...[...records].map(([partition, { version, record }]) =>
        writeChange(
          paths.partition(partition),
          encodeContents(record),
          version === 0 ? undefined : version - 1,
        ),
      ),
      placementChange(paths),
    ];
    if (request.partitions === undefined) {
      changes.push(
        await overwrite(paths.cluster, encodeContents(cluster)),
        ...(await this.#resetNodes(session, expected)),
      );
    }
    const fence = Number((await session.read(paths.node(levelFence)))?.data.toString() ?? 0);
    changes.push(
      await overwrite(
        paths.node(levelFence),
        Buffer.from(String(Math.max(fence, minFeatureLevel))),
      ),
    );
    return session.change(changes);
  }

  /**
   * Builds the changes that end every registration and the controller's term, and forget each
   * node's last store. Each expected node gets a znode, so that the cluster counts it.
   */
  async #resetNodes(
    session: ZooKeeperSession,
    expected: readonly string[],
  ): Promise<ZnodeChange[]> {
    const paths = this.#paths;
    const changes: ZnodeChange[] = [{ type: 'set', path: paths.controllerEpoch, data: emptyData }];
    if (await session.exists(paths.seat)) {
      changes.push({ type: 'remove', path: paths.seat });
    }
    const known = await readNodes(session, paths);
    const added = expected.filter((node) => !known.has(node) && isSegment(node));
    changes.push(
      ...added.map((node) => writeChange(paths.node(node), encodeContents(emptyNodeContents))),
    );
    for (const [node, { version, contents, live }] of known) {
      const forgotten = { ...contents, store: undefined, process: undefined };
      changes.push(writeChange(paths.node(node), encodeContents(forgotten), version));
      for (const incarnation of live.keys()) {
        changes.push({ type: 'remove', path: paths.incarnation(node, incarnation) });
      }
    }
    return changes;
  }

  /** The paths of the znodes that hold a node's report, in order. */
  async #reportParts(session: ZooKeeperSession, node: string): Promise<string[]> {
    const names = new Set(await session.children(this.#paths.reports));
    const own = [...names].filter((name) => name.replace(/\.\d+$/, '') === node);
    return own
      .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
      .map((name) => `${this.#paths.reports}/${name}`);
  }
}

async function readChildren(session: ZooKeeperSession, parent: string, changed?: () => void) {
  const names = ((await session.children(parent, changed)) ?? []).filter(isSegment).sort();
  const children = await Promise.all(
    names.map(async (name) => {
      const path = `${parent}/${name}`;
      const znode = await session.read(path);
      return znode === undefined ? [] : [{ name, path, ...znode }];
    }),
  );
  return children.flat();
}
