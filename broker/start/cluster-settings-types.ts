/** Settings of a node that belongs to a cluster. */
export interface ClusterSettings {
  /** `zookeeper://HOST:PORT,…/PATH` */
  readonly coordinator: string;
  /** `HOST:PORT` for connections from other nodes. Port 0: any free port. */
  readonly peerListen: string;
  /** The address that other nodes use, if it differs from `peerListen`. */
  readonly peerAdvertise: string | undefined;
  /** The name of the group of machines that may fail together with this one. */
  readonly zone?: string | undefined;
  /** The shared secret of the cluster. It protects the data in ZooKeeper. */
  readonly secret: string;
  /** A new cluster is created when this many nodes run. */
  readonly expectNodes: number;
  /** Replicas of each partition in a new cluster. */
  readonly copies: number;
  /** Replicas that must have a message before it is confirmed. */
  readonly minInSync: number;
  /**
   * The values of the two settings above that the operator gave. An existing cluster ignores them.
   */
  readonly given?: { readonly copies: number | undefined; readonly minInSync: number | undefined };
  /** PEM files. Without them the nodes do not encrypt their connections. */
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
  /** Whether nodes without `tls` may use addresses other than loopback. */
  readonly insecurePeers?: boolean | undefined;
}
