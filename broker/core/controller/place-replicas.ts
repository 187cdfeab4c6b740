/** The input of `placeReplicas`: usable nodes, the number of copies, and the current placement. */
export interface Placement {
  readonly nodes: readonly string[];
  readonly copies: number;
  /** Partition → its current replicas, the preferred leader first. A new partition has none. */
  readonly partitions: ReadonlyMap<number, readonly string[]>;
  /** Partition → time of its last leader change. The most recent leaders are the last to be changed again. */
  readonly leadership?: ReadonlyMap<number, { readonly at: number }>;
}

/**
 * Places `min(copies, nodes)` replicas of each partition on different nodes, moving as few as possible. The numbers of
 * replicas and of preferred leaders differ by at most one between nodes. The result is deterministic.
 */
export function placeReplicas({ nodes, copies, partitions, leadership }: Placement): Map<number, string[]> {
  const sorted = [...nodes].sort((a, b) => (a < b ? -1 : 1));
  const wanted = Math.min(copies, sorted.length);
  const ids = [...partitions.keys()].sort((a, b) => a - b);
  const loads = new Map(sorted.map((node) => [node, 0]));
  const placed = new Map<number, string[]>();
  for (const id of ids) {
    const kept = partitions
      .get(id)!
      .filter((node) => loads.has(node))
      .slice(0, wanted);
    placed.set(id, kept);
    for (const node of kept) loads.set(node, loads.get(node)! + 1);
  }
  for (const replicas of placed.values()) {
    while (replicas.length < wanted) replicas.push(takeSpare(replicas, loads)!);
  }
  level(placed, loads);
  const changedAt = (id: number) => leadership?.get(id)?.at ?? 0;
  const settledFirst = ids.toSorted((a, b) => changedAt(a) - changedAt(b)).map((id) => placed.get(id)!);
  preferLeaders(settledFirst, sorted);
  return placed;
}

/** Picks the least loaded node that is not among `replicas`, and counts the new replica in `loads`. */
export function takeSpare(replicas: readonly string[], loads: Map<string, number>): string | undefined {
  const spare = [...loads.keys()].filter((node) => !replicas.includes(node));
  if (spare.length === 0) return undefined;
  const node = lightest(spare, loads);
  loads.set(node, loads.get(node)! + 1);
  return node;
}

/** Evens out the number of replicas per node (`loads`) by moving replicas from the fullest node to the emptiest. */
function level(placed: ReadonlyMap<number, string[]>, loads: Map<string, number>): void {
  const nodes = [...loads.keys()];
  while (nodes.length > 1) {
    const from = nodes.reduce((fullest, node) => (loads.get(node)! > loads.get(fullest)! ? node : fullest));
    const to = lightest(nodes, loads);
    if (loads.get(from)! - loads.get(to)! <= 1) return;
    const movable = [...placed.values()].find((replicas) => replicas.includes(from) && !replicas.includes(to));
    if (movable === undefined) return;
    movable[movable.lastIndexOf(from)] = to;
    loads.set(from, loads.get(from)! - 1);
    loads.set(to, loads.get(to)! + 1);
  }
}

/** Spreads the preferred leaders evenly by reordering the replica lists. */
function preferLeaders(placed: readonly string[][], nodes: readonly string[]): void {
  const leads = new Map(nodes.map((node) => [node, 0]));
  for (const [first] of placed) if (first !== undefined) leads.set(first, leads.get(first)! + 1);
  let hasMoved = true;
  while (hasMoved) {
    hasMoved = false;
    for (const replicas of placed) {
      const first = replicas[0];
      if (first === undefined) continue;
      const better = lightest(replicas, leads);
      if (leads.get(first)! - leads.get(better)! <= 1) continue;
      replicas.splice(replicas.indexOf(better), 1);
      replicas.unshift(better);
      leads.set(first, leads.get(first)! - 1);
      leads.set(better, leads.get(better)! + 1);
      hasMoved = true;
    }
  }
}

function lightest(nodes: readonly string[], loads: ReadonlyMap<string, number>): string {
  return nodes.reduce((best, node) => (loads.get(node)! < loads.get(best)! ? node : best));
}
