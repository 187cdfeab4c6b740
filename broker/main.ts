import { randomBytes, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import pino, { type Logger } from 'pino';
import { limits } from '../proto/limits.ts';
import { openStorage } from '../storage-adapters/open-storage.ts';
import { type StorageAdapter, StorageError } from '../storage-adapters/storage-adapter.ts';
import { coordinateAlone } from './cluster/standalone/coordinate-alone.ts';
import { parseZooKeeperUrl } from './cluster/zookeeper/parse-zookeeper-url.ts';
import { ZooKeeperCoordinator } from './cluster/zookeeper/zookeeper-coordinator.ts';
import { CertificateRenewal } from './config/certificate-renewal.ts';
import type { ClusterSettings } from './config/cluster-settings.ts';
import { loadPlugins } from './config/load-plugins.ts';
import type { TlsFiles } from './listeners/listener.ts';
import { NodeMetrics } from './metrics/node-metrics.ts';
import type { Plugin } from './plugin.ts';
import { GrpcPeerNetwork, type GrpcPeerOptions } from './replication/grpc-peer-network.ts';
import { NodeParts } from './router/node-parts.ts';
import { NodeRouter } from './router/node-router.ts';
import type { Router } from './router/router.ts';
import { EventLog } from './runtime/events/event-log.ts';
import { queueFigures } from './runtime/figures/queue-figures.ts';
import { NodeRuntime, type RuntimeOptions } from './runtime/node-runtime.ts';
import { prepareDataFolder } from './runtime/store/data-folder.ts';
import { type MaintenanceSettings, maintenanceDefaults } from './runtime/store/maintenance.ts';
import { NodeFiles } from './runtime/store/node-files.ts';
import { StoreGuard } from './runtime/store/store-guard.ts';
import { keepTime } from './runtime/time/keep-time.ts';
import { NodeClock } from './runtime/time/node-clock.ts';
import { afterOn, withinTime } from './runtime/time/within-time.ts';
import { type GivenFiles, readFiles, readPeerTls } from './start/given-files.ts';
import { localAdminToken, openAuth, removeExpiredSessions } from './start/open-auth.ts';
import { listenerOf, openListeners } from './start/open-listeners.ts';

export interface NodeSettings {
  readonly node: string;
  /** Folder of the node's own files; made when it is not there. */
  readonly data: string;
  readonly store: string;
  /** Also a database server that may lose what it has confirmed. */
  readonly acceptWeakDurability?: boolean;
  /** The code that a refused start has named: begin with the store all the same, this once. */
  readonly acceptStorage?: string | undefined;
  /** Files of further kinds of stores and listeners: `plugin.ts`. */
  readonly plugins?: readonly string[];
  readonly listen: readonly string[];
  /** Data partitions. Undefined: as many as the cluster has, and a new one the default; another number than it has is refused. */
  readonly partitions: number | undefined;
  /** Hand the owner of the machine a session as admin, by a file in the data folder. */
  readonly localAdmin: boolean;
  readonly registration: 'open' | 'closed';
  /** Addresses and ranges of reverse proxies that tell in `X-Forwarded-For` who calls. */
  readonly trustedProxies?: readonly string[];
  /** Calls a second of one user; undefined: any number. */
  readonly rateLimit?: number | undefined;
  /** How many of the busiest queues and subscriptions have metrics of their own; 0: no queue has any. Default 300. */
  readonly queueMetrics?: number | undefined;
  /** Holds the password that `admin` gets when there is no admin yet. */
  readonly adminPasswordFile?: string | undefined;
  readonly logLevel: string;
  readonly insecure: boolean;
  /** Files of the certificate that `https:` addresses have, of its key, and of the authority that clients on this machine are to trust. */
  readonly tls?: (TlsFiles & { readonly ca: string | undefined }) | undefined;
  /** Undefined: it is alone. */
  readonly cluster?: ClusterSettings | undefined;
  /** Checkpoints and history; measuring and testing need them smaller. */
  readonly maintenance?: MaintenanceSettings | undefined;
}

export interface RunningNode {
  /** Where it really listens. */
  readonly addresses: readonly string[];
  /** What its listeners ask, for who runs it in the same process. */
  readonly router: Router;
  /** Ends waiting calls with empty answers, keeps everything that was promised, lets go of the store. Idempotent. */
  close(): Promise<void>;
  /** Reads certificates again, at once; the log says what became of it. They are also read when their files change. */
  renewCertificates(): void;
  /** Resolves when the node cannot go on; it answers nothing any more and wants to be closed. */
  readonly failed: Promise<Error>;
}

const closeDeadlineMs = 5_000;
/** Between two words of a node that waits for others. */
const waitingMs = 5_000;
const rememberMs = 3_000;
/**
 * Wires a node and resolves when it serves; a node of a new cluster, when there are as many as were expected. Rejects with
 * `SettingError`, `StorageError`, `StoreRefusal`, `ListenError`, `PeerNetworkError`, `ZooKeeperUrlError`, an error of the file
 * system, or what `signal` is aborted with. `storage`: where `settings.store` says, unless a test has a worse one.
 */
export async function startNode(
  settings: NodeSettings,
  storage?: StorageAdapter,
  signal?: AbortSignal,
): Promise<RunningNode> {
  const clock = new NodeClock();
  const log = pino({ level: settings.logLevel, base: { node: settings.node } }, pino.destination(2));
  const plugins = await loadPlugins(settings.plugins ?? []);
  for (const address of settings.listen) listenerOf(address, plugins);
  const files = readFiles(settings);
  await prepareDataFolder(settings.data);
  const usedStorage = storage ?? openStore(settings, plugins, log);
  const guard = await guardStore(settings, usedStorage, log);
  const { promise: failed, resolve: fail } = Promise.withResolvers<Error>();
  const onFailure = (error: Error) => {
    log.fatal({ err: error }, 'the node cannot go on');
    rememberFailure(guard, clock, error).then(() => fail(error));
  };
  const addresses: string[] = [];
  const version = await programVersion();
  const startedAt = clock.now();
  const about = { clusterId: () => runtime.membership.clusterIdentity?.id, freeBytes: () => runtime.freeBytes };
  const max = settings.queueMetrics ?? limits.queueMetricsDefault;
  const metrics = new NodeMetrics(
    () => runtime.figures,
    (query) => queueFigures({ runtime, after: afterOn(clock), max }, query),
  );
  const events = new EventLog(settings.node, clock, ({ level, code, text, facts }) =>
    log[level]({ event: code, ...facts }, text),
  );
  const certificates = new CertificateRenewal(log, (code, facts) => events.note(code, facts));
  const runtime: NodeRuntime = new NodeRuntime({
    onJournalWritten: metrics.journalWrote,
    events,
    name: settings.node,
    about: () => ({ address: addresses[0] ?? '', version, startedAt }),
    ...(await surroundings(settings, { log, clock, onFailure, about, certificates })),
    storage: usedStorage,
    clock,
    maintenance: settings.maintenance ?? maintenanceDefaults,
    birth: () => ({ id: randomUUID(), partitions: partitionsAtBirth(settings), leaseSecret: randomBytes(16) }),
    onFailure,
  });
  const stopClock = keepTime(clock, runtime.membership, events);
  const opened = { runtime, metrics, certificates, stopClock };
  const open = { settings, clock, files, plugins, guard, log, failed, version, addresses, ...opened };
  try {
    await orAborted(signal, started(open, failed));
    return await orAborted(signal, serve(open));
  } catch (error) {
    certificates.close();
    await rememberFailure(guard, clock, error);
    await runtime.close();
    stopClock();
    throw error;
  }
}

/** Undefined where the store keeps nothing. Rejects with `StoreRefusal`. */
async function guardStore(
  { data, store, cluster, acceptStorage }: NodeSettings,
  { supports }: StorageAdapter,
  log: Logger,
): Promise<StoreGuard | undefined> {
  if (!supports.durable) return undefined;
  const guard = new StoreGuard({ data, store, isAlone: cluster === undefined, accepted: acceptStorage, log });
  await guard.admit();
  return guard;
}

/** Resolves soon also where the disk answers no more. */
function rememberFailure(guard: StoreGuard | undefined, clock: NodeClock, error: unknown): Promise<unknown> {
  if (guard === undefined) return Promise.resolve();
  return withinTime<void>(afterOn(clock), rememberMs, (answer) => guard.failed(error).then(answer));
}

interface Tools {
  readonly log: Logger;
  readonly clock: NodeClock;
  readonly onFailure: (error: Error) => void;
  readonly about: Pick<GrpcPeerOptions, 'clusterId' | 'freeBytes'>;
  readonly certificates: CertificateRenewal;
}

const partitionsAtBirth = ({ partitions }: NodeSettings) => partitions ?? limits.partitionsDefault;

/** Whether the node is alone, or whom it shares what with. */
async function surroundings(
  settings: NodeSettings,
  { log, clock, onFailure, about, certificates }: Tools,
): Promise<Pick<RuntimeOptions, 'coordinator' | 'cluster'>> {
  const { node, cluster, insecure } = settings;
  if (cluster === undefined) return { coordinator: coordinateAlone };
  const { peerListen, peerAdvertise, secret, expectNodes, copies, minInSync, tls } = cluster;
  const place = parseZooKeeperUrl(cluster.coordinator);
  const network = await GrpcPeerNetwork.listen({
    ...{ node, listen: peerListen, advertise: peerAdvertise, insecure, ...about, log },
    ...(tls === undefined ? {} : { tls: readPeerTls(tls) }),
    clock,
    after: afterOn(clock),
  });
  if (tls !== undefined) {
    certificates.add({ cert: tls.cert, others: [tls.key, tls.ca], take: () => network.renewTls(readPeerTls(tls)) });
  }
  log.info({ address: network.address }, 'other nodes reach this one');
  return {
    coordinator: () => new ZooKeeperCoordinator({ ...place, node, secret, onFailure }),
    cluster: {
      ...{ network, address: network.address, expectNodes },
      birth: () => ({ id: randomUUID(), partitions: partitionsAtBirth(settings), copies, minInSync }),
    },
  };
}

/** Says now and then what is waited for. */
async function started({ settings, clock, guard, runtime, log }: OpenNode, failed: Promise<Error>): Promise<void> {
  const stopSaying = clock.every(waitingMs, () => log.info(waitingFor(settings, runtime)));
  try {
    await Promise.race([runtime.start(), failed.then((error) => Promise.reject(error))]);
    refuseOtherPartitions(settings.partitions, runtime.cluster.partitions);
    await guard?.served(runtime.cluster.id);
  } finally {
    stopSaying();
  }
}

/** What lives where follows from their number: it never changes. */
function refuseOtherPartitions(wanted: number | undefined, actual: number): void {
  if (wanted === undefined || wanted === actual) return;
  throw new StorageError(
    'invalid',
    `There are ${actual} partitions, not ${wanted}: their number is fixed at birth, so leave --partitions out.`,
  );
}

function waitingFor({ cluster }: NodeSettings, { membership }: NodeRuntime): string {
  if (cluster === undefined) return 'starting';
  if (membership.clusterIdentity !== undefined) return 'waiting for the catalog';
  const { size } = membership.nodes;
  // With enough of them the cluster is there, and only not read yet.
  if (size === 0 || size >= cluster.expectNodes) return `waiting for ${cluster.coordinator}`;
  return `waiting for nodes: ${size} of the ${cluster.expectNodes} live that a new cluster is to begin with`;
}

/** Rejects with the reason of `signal`; what was begun goes on, and nobody waits for it. */
function orAborted<T>(signal: AbortSignal | undefined, work: Promise<T>): Promise<T> {
  if (signal === undefined) return work;
  const aborted = new Promise<never>((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
  return Promise.race([work, aborted]);
}

interface OpenNode {
  readonly settings: NodeSettings;
  readonly clock: NodeClock;
  /** The date of the node does not follow the machine's clock any more. */
  readonly stopClock: () => void;
  readonly files: GivenFiles;
  readonly plugins: readonly Plugin[];
  /** Undefined: the store keeps nothing. */
  readonly guard: StoreGuard | undefined;
  readonly runtime: NodeRuntime;
  readonly metrics: NodeMetrics;
  readonly certificates: CertificateRenewal;
  readonly log: Logger;
  readonly failed: Promise<Error>;
  readonly version: string;
  /** Filled when the listeners are open. */
  readonly addresses: string[];
}

async function serve(node: OpenNode): Promise<RunningNode> {
  const { settings, clock, plugins, guard, runtime, metrics, certificates, log, failed, version, addresses } = node;
  const auth = await openAuth({ ...settings, adminPassword: node.files.adminPassword }, { runtime, clock, log });
  const storageKind = settings.store.slice(0, settings.store.indexOf(':'));
  const router = new NodeRouter(new NodeParts(runtime), storageKind);
  const { insecure, listen, tls, trustedProxies } = settings;
  const time = { now: () => clock.now(), steady: () => clock.steady() };
  const context = { router, auth, log, ...time, version, metrics, insecure, tls, trustedProxies };
  const open = await openListeners(listen, { context, plugins, certificates });
  addresses.push(...open.map(({ address }) => address));
  const files = new NodeFiles(settings.data);
  const { id: cluster } = runtime.cluster;
  await files.write({ address: addresses[0]!, ca: node.files.ca, cluster, pid: process.pid, startedAt: clock.now() });
  if (settings.localAdmin) await files.writeAdminToken(await localAdminToken(auth, runtime));
  const stopHousekeeping = removeExpiredSessions(auth, clock, log);
  log.info({ addresses }, 'serving');

  let closing: Promise<void> | undefined;
  const close = async () => {
    stopHousekeeping();
    certificates.close();
    metrics.close();
    // Its pid says that it is of no node that runs.
    await files.remove().catch((error) => log.warn({ err: error }, 'node.json was left behind'));
    await Promise.all(open.map((listener) => listener.close(closeDeadlineMs)));
    await runtime.close().catch(async (error) => {
      await rememberFailure(guard, clock, error);
      throw error;
    });
    node.stopClock();
    // It may have failed while it stopped.
    if (runtime.hasFailed) await failed;
    log.info('stopped');
  };
  return {
    addresses,
    router,
    failed,
    renewCertificates: () => certificates.renewAll(),
    close: () => {
      closing ??= close();
      return closing;
    },
  };
}

function openStore(settings: NodeSettings, plugins: readonly Plugin[], log: Logger): StorageAdapter {
  const { store } = settings;
  const onOutage = (reason: string) => log.info({ reason }, 'waiting for the database');
  const plugin = plugins.find(({ socket, scheme }) => socket === 'store' && store.startsWith(`${scheme}:`));
  return plugin?.socket === 'store' ? plugin.create(store) : openStorage(store, { ...settings, onOutage });
}

/** Of the package this file belongs to, as source or compiled. */
async function programVersion(): Promise<string> {
  const up = import.meta.url.endsWith('.ts') ? '..' : '../..';
  const text = await readFile(new URL(`${up}/package.json`, import.meta.url), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}
