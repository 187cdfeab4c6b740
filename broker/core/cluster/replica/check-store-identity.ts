/** The identity that a store reports when it is opened. */
export interface StoreIdentity {
  readonly storageId: string;
  /** The number of times the store was opened. Each process raises it before any other write. */
  readonly bootSequence: number;
  /**
   * The ids of the recent processes that opened the store, this one last. Each is written before
   * its process joins the cluster, so a missing id reveals an older copy of the store. Undefined if
   * the store keeps none.
   */
  readonly boots?: readonly string[];
  /** Whether this process created the storage id, so that nothing was acknowledged under it yet. */
  readonly isNew: boolean;
}

/** The store that a node registered with last, as the coordinator remembers it. */
export interface RegisteredStore {
  readonly storageId: string;
  readonly bootSequence: number;
  /**
   * The unique name of the process that registered this store, to detect an older copy of the
   * store.
   */
  readonly boot?: string | undefined;
  /** Whether the node gave the store up after a disk failure or a wrong checksum. */
  readonly isPoisoned: boolean;
}

/**
 * Detects a data directory that was given to the wrong node, and returns the node that owns it.
 * `stores` has the last registered store of each node.
 */
export function ownerOfForeignStore(
  { storageId, isNew }: StoreIdentity,
  node: string,
  stores: ReadonlyMap<string, RegisteredStore | undefined>,
): string | undefined {
  if (isNew || stores.get(node)?.storageId === storageId) {
    return undefined;
  }
  return [...stores].find(([, store]) => store?.storageId === storageId)?.[0];
}

/**
 * The reason why this store may lack acknowledged entries and needs a new storage id, or undefined
 * if it can keep its id (docs/internals/replication.md, rule 22).
 */
export function reasonForNewStorageId(
  store: StoreIdentity,
  registered: RegisteredStore | undefined,
): string | undefined {
  if (store.isNew || registered === undefined) {
    return undefined;
  }
  if (registered.storageId !== store.storageId) {
    return `the node was registered with store ${registered.storageId}, and this is ${store.storageId}`;
  }
  // The boot sequence is not enough: an old copy reaches the same number if it is opened often.
  const { boot } = registered;
  if (store.boots !== undefined && boot !== undefined && !store.boots.includes(boot)) {
    return `this store knows nothing of process ${boot}, which registered with it: it is an older copy`;
  }
  if (store.bootSequence <= registered.bootSequence) {
    return `this store was opened ${store.bootSequence} times, the registered one ${registered.bootSequence}: it is an older copy`;
  }
  return registered.isPoisoned ? 'the store was given up after its disk failed' : undefined;
}
