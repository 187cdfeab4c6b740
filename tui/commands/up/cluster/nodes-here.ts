/** The nodes of a local cluster that starts and stops with the screen. */
export interface NodesHere {
  /** The shell command that starts each node, by node name. */
  readonly commands: ReadonlyMap<string, string>;
  /** Restarts a node at its old address. Resolves when it is ready. */
  readonly start: (name: string) => Promise<void>;
}
