/** The result of a read. `version` counts the changes of the data, from 0. */
export interface Znode {
  readonly data: Buffer;
  readonly version: number;
}

/** One operation of a transaction. Without `version`, any version matches. */
export type ZnodeChange =
  | { readonly type: 'check'; readonly path: string; readonly version?: number }
  | { readonly type: 'create'; readonly path: string; readonly data: Buffer; readonly isEphemeral: boolean }
  | { readonly type: 'set'; readonly path: string; readonly data: Buffer; readonly version?: number }
  | { readonly type: 'remove'; readonly path: string; readonly version?: number };

/** A request got no answer. A write may have happened, or may still happen. */
export class ZooKeeperUnreachable extends Error {
  override readonly name = 'ZooKeeperUnreachable';
}

/** ZooKeeper answered, and trying again does not help. */
export class ZooKeeperRefusal extends Error {
  override readonly name = 'ZooKeeperRefusal';
}
