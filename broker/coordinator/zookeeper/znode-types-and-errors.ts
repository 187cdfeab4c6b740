/** The data of a ZooKeeper znode. `version` counts its changes, from 0. */
export interface Znode {
  readonly data: Buffer;
  readonly version: number;
}

/**
 * One operation of a ZooKeeper transaction. With `version`, it fails unless the znode has that
 * version.
 */
export type ZnodeChange =
  | { readonly type: 'check'; readonly path: string; readonly version?: number }
  | {
      readonly type: 'create';
      readonly path: string;
      readonly data: Buffer;
      readonly isEphemeral: boolean;
    }
  | {
      readonly type: 'set';
      readonly path: string;
      readonly data: Buffer;
      readonly version?: number;
    }
  | { readonly type: 'remove'; readonly path: string; readonly version?: number };

/** A request got no response. A write may have happened, or may still happen. */
export class ZooKeeperUnreachable extends Error {
  override readonly name = 'ZooKeeperUnreachable';
}

/** ZooKeeper responded, and trying again does not help. */
export class ZooKeeperRefusal extends Error {
  override readonly name = 'ZooKeeperRefusal';
}

/**
 * Runs a ZooKeeper callback in its own tick of the event loop, in arrival order. So all promise
 * continuations of one response finish before the next response is seen. Otherwise an old record
 * could be reported after a newer one, and a replica would think that ZooKeeper had lost data. It
 * also keeps exceptions of listeners out of the socket's handler.
 */
export function deferInOrder(happen: () => void): void {
  setImmediate(happen);
}
