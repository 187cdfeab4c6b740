import { randomBytes, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { Logger } from 'pino';
import { eventHelp } from '../proto/event-table.ts';
import { limits } from '../proto/limits.ts';
import {
  clusterDefaults,
  type RegistrationMode,
  type SettingFields,
} from '../proto/node-settings.ts';
import { type StorageAdapter, StorageError } from '../storage-adapters/storage-adapter.ts';
import { findAdmin } from './auth/accounts.ts';
import type { HashCost } from './auth/password-hasher.ts';
import { createStandaloneCoordinator } from './coordinator/standalone/standalone-coordinator.ts';
import { parseZooKeeperUrl } from './coordinator/zookeeper/parse-zookeeper-url.ts';
import type { TlsFiles } from './listeners/listener.ts';
import { NodeMetrics } from './metrics/node-metrics.ts';
import type { GrpcPeerOptions } from './peers/grpc-peer-network.ts';
import { loadPlugins, reportPluginCrashes } from './plugins/load-plugins.ts';
import { subjectOfClients } from './router/diagnosis/client-causes.ts';
import { NodeRouter } from './router/node-router.ts';
import { persistCharts } from './runtime/charts/persist-charts.ts';
import { openEventLog } from './runtime/events/event-file.ts';
import { refuseLowPin } from './runtime/membership/refuse-old-releases.ts';
import { NodeRuntime, type RuntimeOptions } from './runtime/node-runtime.ts';
import { processCpuMs } from './runtime/queries/cpu-meter.ts';
import { RecordsDistrusted } from './runtime/recovery/cluster-admission.ts';
import { queueStats } from './runtime/stats/queue-stats.ts';
import { isUnavailable } from './runtime/store/classify-store-errors.ts';
import {
  prepareDataDirectory,
  removeNodeFiles,
  writeNodeFile,
} from './runtime/store/data-directory.ts';
import { type MaintenanceSettings, maintenanceDefaults } from './runtime/store/maintenance.ts';
import type { StoreIdentityGuard } from './runtime/store/store-identity-guard.ts';
import { afterOn, machineClock, withinTime } from './runtime/time/clock.ts';
import { CredentialExpiryMonitor } from './runtime/time/credential-expiry-monitor.ts';
import { followMachineClock } from './runtime/time/follow-machine-clock.ts';
import { NodeClock } from './runtime/time/node-clock.ts';
import { CertificateRenewal } from './start/certificate-renewal.ts';
import type { ClusterSettings } from './start/cluster-settings-types.ts';
import { prepareStore, type StoreSettings } from './start/create-guarded-store.ts';
import { createLog } from './start/create-logger.ts';
import { isDamagedFile, setDamagedStoreAside } from './start/damaged-store.ts';
import { failureTimers } from './start/failure-detection-timers.ts';
import { stderrOutput } from './start/log-output.ts';
import { maintainAdminToken, openAuth, removeExpiredSessions } from './start/open-auth.ts';
import { findListener, openListeners } from './start/open-listeners.ts';
import { readPeerTls, readSettingFiles } from './start/read-credential-files.ts';
import { releaseStartMemory } from './start/release-start-memory.ts';
import { awaitedCatalogMembers, startWaitReason } from './start/start-wait-reason.ts';
import { StartupStatusServer } from './start/startup-status-server.ts';
import { type RunningNode, superviseNode } from './start/supervise-node.ts';
import { isInUse } from './start/wait-as-standby.ts';
import { AddressGuard } from './webhook-security/address-guard.ts';
import { PusherSupervisor } from './webhooks/pusher-supervisor.ts';

/** The settings of a node. proto/node-settings.ts describes those that an operator can set. */
export interface NodeSettings
  extends Omit<SettingFields, 'logLevel'>,
    Pick<StoreSettings, 'isAttended'> {
  readonly node: string;
  /** The directory for the node's own files. It is created if it is missing. */
  readonly data: string;
  readonly store: string;
  readonly listen: readonly string[];
  /**
   * Number of data partitions for a new cluster. An existing cluster refuses a number other than
   * its own.
   */
  readonly partitions: number | undefined;
  /** Writes an admin's token into the data directory, so that local commands need no password. */
  readonly localAdmin: boolean;
  /** The first admin's password. It has no option, because all users can see arguments. */
  readonly adminPassword?: string | undefined;
  readonly registration: RegistrationMode;
  readonly logLevel: string;
  readonly insecure: boolean;
  /**
   * Certificate and key for addresses with TLS, and the CA certificate that local clients should
   * trust.
   */
  readonly tls?: TlsFiles | undefined;
  /** Undefined for a standalone node. */
  readonly cluster?: ClusterSettings | undefined;
  /**
   * Checkpoint intervals and the length of the kept history. Tests and benchmarks make them
   * smaller.
   */
  readonly maintenance?: MaintenanceSettings | undefined;
  /** The cost of new password hashes. Only tests lower it: `serve` has no such setting. */
  readonly hashCost?: HashCost | undefined;
}

export { type RunningNode, releaseStartMemory, stderrOutput };

const closeDeadlineMs = 5_000;
/** The interval between log lines while a starting node waits. */
const waitingMs = 5_000;
const recordFailureTimeoutMs = 3_000;

/**
 * Starts a node and resolves when it serves. A new cluster first waits for the expected number of
 * nodes. Rejects with an error whose message is meant for the operator, or with the reason of
 * `signal`. Tests pass a faulty `storage` to replace the store of the settings.
 */
export function startNode(
  settings: NodeSettings,
  storage?: StorageAdapter,
  signal?: AbortSignal,
): Promise<RunningNode> {
  return superviseNode(settings.listen, signal, {
    isCurable: (error) => isCurable(error, settings, storage),
    start: (listen, stop, after) => runOnce({ ...settings, listen }, storage, stop, after),
  });
}

/**
 * Whether a node starts again after this error. A standby does if another node was faster. A node
 * of a cluster does if its records are in doubt, or its file is damaged.
 */
function isCurable(
  error: unknown,
  { cluster, store, standby }: NodeSettings,
  storage: StorageAdapter | undefined,
): boolean {
  if (cluster === undefined) {
    return standby === true && isInUse(error);
  }
  const ownsFile = storage === undefined && store.startsWith('sqlite:');
  return error instanceof RecordsDistrusted || (ownsFile && isDamagedFile(error));
}

/** Starts one run of a node. `after` is the curable error that ended the last run. */
async function runOnce(
  settings: NodeSettings,
  storage: StorageAdapter | undefined,
  signal: AbortSignal | undefined,
  after: unknown,
): Promise<RunningNode> {
  const node = await assembleNode(settings, storage, signal);
  const { events } = node.runtime;
  try {
    if (isDamagedFile(after)) {
      let damage: string | undefined;
      const onWaiting = (reason: string) => {
        damage = reason;
        events.record('node_waits', { reason });
        node.statusServer.show(() => damage);
      };
      events.record('store_set_aside', {
        file: (await setDamagedStoreAside(settings, onWaiting, node.clock, signal)) ?? '',
      });
      damage = undefined;
    }
    // The listeners are loaded while the store opens in its own thread.
    await orAborted(signal, Promise.all([startRuntime(node), node.loadListeners()]));
    const serving = serve(node).catch(async (error) => {
      // A failed store also fails the first log-in, whose error would hide the cause.
      throw node.runtime.hasFailed ? await node.failed : error;
    });
    return await orAborted(signal, serving);
  } catch (error) {
    node.stopping.abort();
    node.certificates.close();
    await recordFailure(node.guard, node.clock, error);
    await Promise.all([node.runtime.close(), node.statusServer.close(), node.eventsSaved()]);
    await node.charts.close();
    node.stopWatching();
    throw error;
  }
}

type NodeParts = Awaited<ReturnType<typeof assembleNode>>;

/** Creates the parts of a node and connects them. The store is not opened yet. */
async function assembleNode(
  settings: NodeSettings,
  storage: StorageAdapter | undefined,
  signal: AbortSignal | undefined,
) {
  refuseLowPin(settings.maxFeatureLevel);
  const clock = new NodeClock(machineClock, settings.cluster !== undefined);
  const log = createLog(settings.node, settings.logLevel);
  const plugins = await loadPlugins(settings.plugins ?? []);
  const loaders = settings.listen.map((address) => findListener(address, plugins));
  const loadListeners = () => Promise.all(loaders.map((load) => load()));
  // Loading blocks the process. A cluster node must respond to its peers once it has joined, and a
  // standby must take over quickly.
  if (settings.cluster !== undefined || settings.standby) {
    await loadListeners();
  }
  const files = readSettingFiles(settings);
  await prepareDataDirectory(settings.data);

  const statusServer = new StartupStatusServer({ ...settings, now: () => clock.now() }, log);
  const storeTools = { log, statusServer, signal, replacement: storage };
  const { storage: usedStorage, guard, stopping } = await prepareStore(settings, storeTools);

  const { promise: failed, resolve: fail } = Promise.withResolvers<Error>();
  const onFailure = (error: Error) => {
    if (isCurable(error, settings, storage)) {
      log.warn({ reason: error.message }, 'the node starts again');
    } else if (stopping.signal.aborted && isUnavailable(error)) {
      log.warn({ reason: error.message }, 'the node stops without its database');
    } else {
      log.fatal({ err: error }, 'the node cannot go on');
    }
    recordFailure(guard, clock, error).then(() => fail(error));
  };
  // Filled when the listeners are open.
  const addresses: string[] = [];
  const version = await programVersion();
  const startedAt = clock.now();
  const about = {
    clusterId: () => runtime.membership.clusterIdentity?.id,
    timelineId: () => runtime.membership.admission?.timeline.id ?? '',
    freeBytes: () => runtime.freeBytes,
    reach: () => runtime.connectivity.forHeartbeat,
    pace: () => runtime.membership.speed.forHeartbeat,
    health: () => runtime.health.forHeartbeat,
  };
  const metrics = createMetrics(settings, () => runtime);
  const { events, eventsSaved } = await openEventLog(
    settings,
    clock,
    ({ level, code, text, facts }) =>
      log[level]({ event: code, ...facts, help: `docs/${eventHelp(code)}` }, text),
  );
  const certificates = new CertificateRenewal(log, (code, facts) => events.record(code, facts));
  const waitReason = () => startWaitReason(settings, runtime);
  const runtime: NodeRuntime = new NodeRuntime({
    onJournalWritten: metrics.journalWrote,
    busyMs: () => performance.now() - performance.nodeTiming.idleTime,
    cpuMs: processCpuMs,
    events,
    name: settings.node,
    about: () => ({
      address: addresses[0] ?? '',
      advertised: settings.advertise,
      version,
      startedAt,
    }),
    ...(await openCoordination(settings, {
      log,
      clock,
      onFailure,
      about,
      certificates,
      guard,
      onWaiting: () => statusServer.show(waitReason),
    })),
    acceptAlone: guard?.acceptAlone,
    acceptLoss: guard?.acceptLoss,
    isStoreAccepted: guard?.isAccepted,
    storage: usedStorage,
    clock,
    maxFeatureLevel: settings.maxFeatureLevel,
    maintenance: settings.maintenance ?? maintenanceDefaults,
    newCluster: () => ({
      id: randomUUID(),
      partitions: initialPartitions(settings),
      leaseSecret: randomBytes(16),
    }),
    onFailure,
  });
  const charts = await persistCharts(runtime, clock, settings.data);
  const services = { clock, log, guard, runtime, metrics, certificates, statusServer, charts };
  const watches = startWatches(settings, services);
  return {
    ...services,
    ...watches,
    settings,
    files,
    loadListeners,
    waitReason,
    stopping,
    failed,
    version,
    addresses,
    eventsSaved,
  };
}

type Watched = Pick<Tools, 'clock' | 'log' | 'certificates'> & {
  runtime: NodeRuntime;
  metrics: NodeMetrics;
};

/**
 * Starts to watch the clock, the node's health, the plugins, the log, and the ends of certificates
 * and tokens.
 */
function startWatches(
  { plugins = [] }: NodeSettings,
  { clock, log, certificates, runtime, metrics }: Watched,
) {
  const expiries = new CredentialExpiryMonitor(clock, runtime.events);
  expiries.certificates = () => certificates.inUse;
  // This check comes before the start, because a cluster node with an ended certificate never
  // serves.
  expiries.check();
  runtime.addHooks({ expiries: () => expiries.near });
  metrics.health = { logOutput: stderrOutput(), expiries };
  const stops = [
    followMachineClock(clock, runtime.events),
    runtime.health.watch(),
    reportPluginCrashes(plugins, log),
    expiries.close,
  ];
  const stopWatching = () => {
    for (const stop of stops) {
      stop();
    }
  };
  return { expiries, stopWatching };
}

/** Records a store failure for the next start. It has a timeout, because the disk may hang. */
function recordFailure(
  guard: StoreIdentityGuard | undefined,
  clock: NodeClock,
  error: unknown,
): Promise<unknown> {
  if (guard === undefined) {
    return Promise.resolve();
  }
  return withinTime(afterOn(clock), recordFailureTimeoutMs, guard.failed(error));
}

interface Tools {
  readonly log: Logger;
  readonly clock: NodeClock;
  readonly onFailure: (error: Error) => void;
  readonly about: Pick<
    GrpcPeerOptions,
    'clusterId' | 'timelineId' | 'freeBytes' | 'reach' | 'health'
  >;
  readonly guard: StoreIdentityGuard | undefined;
  readonly onWaiting: () => void;
  readonly certificates: CertificateRenewal;
}

const initialPartitions = ({ partitions }: NodeSettings) => partitions ?? limits.partitionsDefault;

/** Creates the coordinator and, in a cluster, the peer network. */
async function openCoordination(
  settings: NodeSettings,
  { log, clock, onFailure, about, certificates, guard, onWaiting }: Tools,
): Promise<Pick<RuntimeOptions, 'coordinator' | 'cluster'>> {
  const { node, cluster } = settings;
  if (cluster === undefined) {
    return { coordinator: createStandaloneCoordinator };
  }
  const { peerListen, peerAdvertise, zone, secret, expectNodes, copies, minInSync, tls } = cluster;
  // Loaded late, so that a standalone node starts faster.
  const { GrpcPeerNetwork } = await import('./peers/grpc-peer-network.ts');
  const { ZooKeeperCoordinator } = await import('./coordinator/zookeeper/zookeeper-coordinator.ts');
  const { exportReplicas } = await import('./admin/export-replicas.ts');
  const location = parseZooKeeperUrl(cluster.coordinator);
  const timers = failureTimers(process.env);
  const network = await GrpcPeerNetwork.listen({
    settings: timers.peer,
    node,
    listen: peerListen,
    advertise: peerAdvertise,
    insecure: cluster.insecurePeers === true,
    ...about,
    log,
    ...(tls === undefined ? {} : { tls: readPeerTls(tls) }),
    clock,
    after: afterOn(clock),
  });
  if (tls !== undefined) {
    const files = { 'peer-cert': tls.cert, 'peer-ca': tls.ca };
    certificates.add({
      key: tls.key,
      certificates: files,
      reload: () => network.renewTls(readPeerTls(tls)),
    });
  }
  log.info({ address: network.address }, 'other nodes reach this one');
  return {
    coordinator: () =>
      new ZooKeeperCoordinator({
        ...location,
        node,
        zone,
        secret,
        onFailure,
        watchesEnsemble: true,
      }),
    cluster: {
      network,
      clock,
      address: network.address,
      expectNodes,
      keepMovedReplicasMs: settings.keepMovedReplicasMs ?? clusterDefaults.keepMovedReplicasMs,
      replica: timers.replica,
      coordinatorUrl: cluster.coordinator,
      forgetFailure: guard?.forgetFailure,
      onWaiting,
      given: cluster.given,
      keepAside: (storage, partitions) =>
        exportReplicas(storage, partitions, settings.data, new Date(clock.now())),
      newCluster: () => ({
        id: randomUUID(),
        partitions: initialPartitions(settings),
        copies,
        minInSync,
      }),
    },
  };
}

/** Starts the runtime, and logs every few seconds what it is waiting for. */
async function startRuntime({
  settings,
  clock,
  guard,
  runtime,
  log,
  failed,
  statusServer,
  waitReason,
}: NodeParts): Promise<void> {
  const stopLogging = clock.every(waitingMs, () => {
    log.info(waitReason());
    if (awaitedCatalogMembers(runtime).length > 0) {
      statusServer.show(waitReason);
    }
  });
  try {
    await Promise.race([runtime.start(), failed.then((error) => Promise.reject(error))]);
    refuseOtherPartitions(settings.partitions, runtime.cluster.partitions);
    await guard?.served(runtime.cluster.id, runtime.membership.storageId);
  } finally {
    stopLogging();
  }
}

/** The number of partitions never changes, because it decides where each queue is stored. */
function refuseOtherPartitions(wanted: number | undefined, actual: number): void {
  if (wanted === undefined || wanted === actual) {
    return;
  }
  throw new StorageError(
    'invalid',
    `There are ${actual} partitions, not ${wanted}: their number is fixed at the first start, so leave --partitions out.`,
  );
}

/** Stops waiting for `work` when `signal` aborts. The work itself continues. */
function orAborted<T>(signal: AbortSignal | undefined, work: Promise<T>): Promise<T> {
  if (signal === undefined) {
    return work;
  }
  const aborted = new Promise<never>((_, reject) => {
    if (signal.aborted) {
      reject(signal.reason);
    }
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
  return Promise.race([work, aborted]);
}

async function serve(node: NodeParts): Promise<RunningNode> {
  const {
    settings,
    clock,
    guard,
    runtime,
    metrics,
    certificates,
    log,
    failed,
    version,
    addresses,
  } = node;
  const { data, registration, rateLimit, hashCost, insecure, tls, trustedProxies, allowedOrigins } =
    settings;
  const { httpKeepAliveMs, sqsAnonymousUser } = settings;
  const edge = { insecure, tls, trustedProxies, allowedOrigins, httpKeepAliveMs, sqsAnonymousUser };
  const auth = await openAuth(
    runtime,
    { registration, rateLimit, hashCost, clock, log },
    node.files.adminPassword,
  );
  const storageKind = settings.store.slice(0, settings.store.indexOf(':'));
  const webhookGuard = new AddressGuard(settings.webhookAllow);
  const router = new NodeRouter(runtime, storageKind, webhookGuard);
  connectExaminer(router, node);
  const time = {
    now: () => clock.now(),
    earliest: () => clock.earliest(),
    steady: () => clock.steady(),
  };
  const brokerIdentity = () => runtime.brokerIdentity;
  const context = { router, auth, log, brokerIdentity, ...time, version, metrics, ...edge };
  const mqttContext = { ...context, ...mqttAdmission(settings), counts: metrics.mqtt, settings };
  router.sessions.log.expiryMsMax = settings.mqttSessionExpiryMax ?? Number.POSITIVE_INFINITY;
  router.mqttTopics.createsTopics = settings.mqttAutoTopics !== 'off';
  // The file must exist before a listener can report that the node is ready.
  if (settings.localAdmin) {
    await maintainAdminToken(auth, runtime, data, log);
  }
  await node.statusServer.close();
  const openers = await node.loadListeners();
  // The grace period covers the time in which some listeners are open, and runs anew once all are.
  runtime.restartLeaseGrace();
  const open = await openListeners(openers, context, mqttContext, certificates);
  runtime.restartLeaseGrace();
  addresses.push(...open.map(({ address }) => address));
  await maintainNodeFile(node);
  const stopHousekeeping = removeExpiredSessions(auth, clock, log);
  const webhooks = new PusherSupervisor({
    runtime,
    router,
    guard: webhookGuard,
    clock,
    log,
    connectionsMax: settings.webhookConnections,
  });
  metrics.webhooks = webhooks;
  metrics.quotas = router.quotas;
  node.expiries.tokens = () => auth.neededTokens();
  node.expiries.check();
  log.info({ addresses }, 'serving');

  let closing: Promise<void> | undefined;
  const close = async () => {
    node.stopping.abort();
    stopHousekeeping();
    certificates.close();
    metrics.close();
    // A leftover file is harmless: readers see that its process is gone.
    await removeNodeFiles(data).catch((error) =>
      log.warn({ err: error }, 'node.json was left behind'),
    );
    await Promise.all([...open, webhooks].map((part) => part.close(closeDeadlineMs)));
    await runtime.close().catch(async (error) => {
      await recordFailure(guard, clock, error);
      throw error;
    });
    node.stopWatching();
    await Promise.all([node.eventsSaved(), node.charts.close()]);
    // The store may have failed during the stop. Waits until that is recorded.
    if (runtime.hasFailed) {
      await failed;
    }
    log.info('stopped');
  };
  return {
    addresses,
    router,
    hadUsers: runtime.catalog.log.state.users.size > 0,
    hadAdmin: findAdmin(runtime.catalog.log.state) !== undefined,
    failed,
    renewCertificates: () => certificates.renewAll(),
    close: () => {
      closing ??= close();
      return closing;
    },
  };
}

/**
 * Writes node.json, by which local commands find and trust the node, and again for each new CA. The
 * cluster id stays when the address changes.
 */
async function maintainNodeFile(node: NodeParts): Promise<void> {
  const { settings, addresses, runtime, clock, log } = node;
  const { id: cluster } = runtime.cluster;
  const nodeInfo = {
    address: addresses[0]!,
    addresses,
    cluster,
    pid: process.pid,
    startedAt: clock.now(),
  };
  const write = (ca: string | undefined) =>
    writeNodeFile(settings.data, 'node.json', JSON.stringify({ ...nodeInfo, ca }));

  await write(node.files.ca);
  node.certificates.onRenewal = (file, pem) => {
    if (file === settings.tls?.ca) {
      write(pem).catch((error) => log.warn({ err: error }, 'node.json keeps the old CA'));
    }
  };
}

/** Gives the examiner the log and the broker's causes, and shows its findings in the metrics. */
function connectExaminer(router: NodeRouter, { log, metrics }: NodeParts): void {
  const { examiner } = router;
  const query = { nodesOnly: true, limit: Number.POSITIVE_INFINITY };
  examiner.failures.log = log;
  examiner.listBrokerCauses = async (actor) => {
    const [{ causes }, findings] = await Promise.all([
      router.causes(actor, query),
      router.clients.causes(actor),
    ]);
    const { catalog } = router.sessions.log;
    const ofClients = findings.map((found) => subjectOfClients(catalog, actor, found));
    return { causes: [...causes, ...ofClients] };
  };
  metrics.examiner = examiner;
}

/** The settings that decide which MQTT clients may connect. */
function mqttAdmission(settings: NodeSettings) {
  return {
    admitsUnknownUsers: settings.mqttUnknownUsers === 'anonymous',
    clientCa: settings.mqttClientCa,
    anonymousUser: settings.mqttAnonymousUser,
    anonymousOrigins: settings.mqttAnonymousOrigins ?? [],
  };
}

/** Reads the version from package.json, whether this file runs as source or compiled. */
async function programVersion(): Promise<string> {
  const up = import.meta.url.endsWith('.ts') ? '..' : '../..';
  const text = await readFile(new URL(`${up}/package.json`, import.meta.url), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}

/** Creates the node's metrics. They exist before its runtime, so `runtime` is a function. */
function createMetrics(settings: NodeSettings, runtime: () => NodeRuntime): NodeMetrics {
  const max = settings.queueMetrics ?? limits.queueMetricsDefault;
  return new NodeMetrics(
    settings.node,
    () => runtime().stats,
    (query) => queueStats(runtime(), max, query),
  );
}
