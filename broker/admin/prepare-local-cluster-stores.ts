// Prepares the stores of a local cluster, before its nodes start.
import { isDatabaseUrl } from '../../proto/shared/text/database-url.ts';
import {
  countTables,
  createDatabase,
} from '../../storage-adapters/dialects/server/create-databases.ts';
import { serverOf } from '../../storage-adapters/open-storage.ts';
import { StorageError } from '../../storage-adapters/storage-adapter.ts';
import { readStoredCluster } from '../runtime/membership/stored-cluster.ts';
import { StoreRefusal } from '../runtime/store/store-identity-guard.ts';
import { readStoreFile } from '../runtime/store/store-record-file.ts';
import { lastStoreUnless } from './last-store.ts';
import { readStoppedStore } from './open-stopped-store.ts';

interface NodeStore {
  readonly node: string;
  /** The node's data directory. */
  readonly data: string;
  readonly store: string;
}

interface ClusterStores {
  /** The URL from which the nodes' databases are named. Undefined for SQLite. */
  readonly store: string | undefined;
  /** Whether the user has chosen the stores. Otherwise they are SQLite files by default. */
  readonly isStoreNamed: boolean;
  readonly nodes: readonly NodeStore[];
  /** The code of `--accept-storage`. */
  readonly accepted: string | undefined;
  readonly report: (sentence: string) => void;
}

interface InspectedStore extends NodeStore {
  /** The store's name in a sentence, without a password. */
  readonly location: string;
  readonly lacksDatabase: boolean;
  /** The cluster whose data is in the store. */
  readonly cluster: string | undefined;
  /** The cluster that the node last served. */
  readonly lastCluster: string | undefined;
  /** The store that the node last used, if that is another one. */
  readonly lastStore: string | undefined;
}

const anew = 'For a new cluster, name another directory with --data.';

/**
 * Checks that the stores continue the cluster of the data directories, and creates the missing
 * databases. Resolves to the SQL that an administrator must run first, which is usually none.
 */
export async function prepareClusterStores(options: ClusterStores): Promise<string[]> {
  const { store, isStoreNamed, nodes, accepted, report } = options;
  // This checks the URL as it was typed: a node's suffix would hide that it names no database.
  const base = store === undefined ? undefined : serverOf(store);

  const stores: InspectedStore[] = [];
  for (const node of nodes) {
    stores.push(await inspect(node));
  }

  if (!isStoreNamed) {
    refuseOtherLastStore(stores);
  }
  refuseOtherCluster(stores, accepted);
  refuseLostData(stores);

  for (const { node, location } of stores.filter(hasLostData)) {
    report(`${location} has lost its data: ${node} fetches its replicas from the other nodes`);
  }
  if (base === undefined) {
    return [];
  }

  const others = [base, ...base.systemDatabases.map((name) => serverOf(store!, {}, name))];
  const sql: string[] = [];
  for (const missing of stores.filter(({ lacksDatabase }) => lacksDatabase)) {
    const left = await createDatabase(serverOf(missing.store), others);
    if (left.length === 0) {
      report(`created the database ${missing.location}`);
    }
    sql.push(...left);
  }
  return sql.filter((statement, index) => sql.lastIndexOf(statement) === index);
}

async function inspect(node: NodeStore): Promise<InspectedStore> {
  const { store, data } = node;
  const lastCluster = (await readStoreFile(data))?.cluster;
  const lastStore = await lastStoreUnless(store, data);

  const server = isDatabaseUrl(store) ? serverOf(store) : undefined;
  server?.requireValidName();
  const tables = server && (await countTables(server));

  // A node checks its usual store itself. That store may need a migration before it can be read.
  const isUsual = lastStore === undefined && (server === undefined || lastCluster !== undefined);
  let cluster: string | undefined;
  if (server === undefined || tables) {
    cluster = isUsual ? lastCluster : await readCluster(store);
  }

  const lacksDatabase = server !== undefined && tables === undefined;
  return {
    ...node,
    location: server?.location ?? store,
    lacksDatabase,
    cluster,
    lastCluster,
    lastStore,
  };
}

/** Reads the id of a store's cluster. Undefined if there is no store that this release can read. */
async function readCluster(store: string): Promise<string | undefined> {
  try {
    return (await readStoppedStore(store, readStoredCluster))?.id;
  } catch (error) {
    if (error instanceof StorageError && error.code === 'invalid') {
      return undefined;
    }
    throw error;
  }
}

function refuseOtherCluster(stores: readonly InspectedStore[], accepted: string | undefined): void {
  const own = stores.flatMap(({ lastCluster }) => lastCluster ?? []);
  const other = stores.find(({ cluster }) => cluster !== undefined && !own.includes(cluster));
  if (other === undefined) {
    return;
  }

  const refusal = `${other.location} belongs to another cluster. Name that cluster's directory with --data, or another database with --store.`;
  if (own.length > 0) {
    throw new StoreRefusal(refusal);
  }

  const code = other.cluster!.slice(0, 8);
  if (accepted !== code) {
    throw new StoreRefusal(
      `${refusal} If its directory is lost, recover the cluster here with --accept-storage ${code}.`,
    );
  }
}

const hasLostData = ({ cluster, lastCluster }: InspectedStore): boolean =>
  lastCluster !== undefined && cluster === undefined;

function refuseLostData(stores: readonly InspectedStore[]): void {
  const lost = stores.filter(hasLostData);

  const moved = lost.find(({ lastStore }) => lastStore !== undefined);
  if (moved !== undefined) {
    const { node, lastStore, location } = moved;
    throw new StoreRefusal(
      `The data of ${node} is in ${lastStore}, not in ${location}. ${wayBack(moved)} ${anew}`,
    );
  }

  if (lost.length > 0 && stores.every(({ cluster }) => cluster === undefined)) {
    const locations = lost.map(({ location }) => location).join(', ');
    throw new StoreRefusal(
      `The databases of this cluster are empty, gone, or closed to this user: ${locations}. Check the user in --store, or restore each node's backup with chasqui storage restore. ${anew}`,
    );
  }
}

/** Refuses the default stores, which may be older copies, if a node last used another one. */
function refuseOtherLastStore(stores: readonly InspectedStore[]): void {
  const moved = stores.find(({ lastStore }) => lastStore !== undefined);
  if (moved !== undefined) {
    const { node, lastStore, location } = moved;
    throw new StoreRefusal(
      `${node} last used the store ${lastStore}, not the default ${location}. ${wayBack(moved)} ${anew} If you have copied the stores back to the default files, add --store sqlite: once.`,
    );
  }
}

/** The advice that leads a node back to its last store. */
function wayBack({ node, lastStore = '' }: InspectedStore): string {
  if (!isDatabaseUrl(lastStore)) {
    return 'Leave --store out.';
  }
  const url = lastStore.replace('//', '//USER:PASSWORD@').replace(new RegExp(`_${node}$`), '');
  return `Start with --store ${url}, as before.`;
}
