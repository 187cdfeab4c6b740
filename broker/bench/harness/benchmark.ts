/** The size of a bench run: tiny in tests, full for published results. */
export interface Scale {
  /** The duration of each measurement. */
  readonly seconds: number;
  /** The number of rounds when setups take turns. The best round counts. */
  readonly rounds: number;
  /** The number of rounds in `everyday`, `peers`, `steady`, `stores`, `distance` and `failover`. */
  readonly peerRounds: number;
  /**
   * The number of queues that `send` spreads messages over, and of devices in `mqtt`. It also sizes
   * `limits`.
   */
  readonly queues: number;
  /** The number of partitions of the large cluster in `partitions`. */
  readonly partitions: number;
  /** The number of waiting messages in `neighbour` and `steady`. */
  readonly backlog: number;
  /** The size of the backlog in `growth`. */
  readonly backlogMegabytes: number;
  /** The rate of the steady traffic in `growth`. */
  readonly sendsPerSecond: number;
  /** The number of messages sent before measuring, so that client and node run compiled code. */
  readonly warmUp: number;
  /**
   * Chooses the rows of `peers`, `steady`, `stores`, `distance`, `topics`, `failover` and `outages`
   * by their titles, and the cases of `limits` and `features` by their names.
   */
  readonly only?: RegExp | undefined;
  /** The other built checkouts that `peers`, `steady`, `distance` and `topics` measure too. */
  readonly against?: readonly string[] | undefined;
  /** The limit of each node's heap. Default: Node's own. */
  readonly heapMegabytes?: number;
  /** Returns extra environment variables for a node. */
  readonly environmentOf?: (node: string) => Readonly<Record<string, string>>;
  /** The directory for CPU profiles of nodes and client. */
  readonly profileFolder?: string | undefined;
  /** Shows the result of `growth` and how to reach its cluster, which runs until this resolves. */
  readonly keepRunning?:
    | ((result: BenchResult, access: readonly string[]) => Promise<void>)
    | undefined;
  /** Reports progress. */
  readonly logProgress: (text: string) => void;
}

/** One measurement. `clientMicros` and `nodeMicros` are µs of CPU per message. */
export interface Row {
  readonly work: string;
  readonly perSecond: number;
  readonly p50Ms?: number | undefined;
  readonly p99Ms?: number | undefined;
  readonly clientMicros: number;
  readonly nodeMicros: ThreadTimes;
}

type Unit = '/s' | '×' | 'ms' | 's' | 'KB' | 'MB' | '%' | '% of a core';

/** A published number, or one that explains it. `atLeast` and `atMost` are its target. */
export interface Finding {
  readonly what: string;
  readonly value: number;
  readonly unit: Unit;
  readonly atLeast?: number;
  readonly atMost?: number;
}

export interface BenchResult {
  readonly rows: readonly Row[];
  readonly findings: readonly Finding[];
  /** A table of other values than rates. Its first line has the headings. */
  readonly table?: readonly (readonly string[])[];
  /** Sentences that a reader of the results must know. */
  readonly remarks?: readonly string[];
  /** The durability settings that the node reports. */
  readonly durability: Readonly<Record<string, string>>;
}

export interface Benchmark {
  readonly name: string;
  readonly asks: string;
  run(scale: Scale): Promise<BenchResult>;
}

/** CPU time in µs, by thread. */
export interface ThreadTimes {
  readonly main: number;
  /** The SQLite writer thread. */
  readonly writer: number;
  /** Storage readers, V8's own threads (garbage collection, compilation), libuv's pool. */
  readonly others: number;
}
