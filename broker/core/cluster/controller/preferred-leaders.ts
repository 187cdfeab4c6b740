import { lowestBy, NodeLoads } from './node-loads.ts';

/** The most steps of one plan. It limits the time of a round, and the next round continues. */
const stepsMax = 50;

/** The input of `balancePreferredLeaders`. */
export interface LeaderPlacement {
  readonly nodes: readonly string[];
  /** Partition → its replicas, the preferred leader first. All are on the `nodes`. */
  readonly partitions: ReadonlyMap<number, readonly string[]>;
  /** Partition → when an operator chose its leader. The newest choice is the last to be undone. */
  readonly chosenAt: ReadonlyMap<number, number>;
  /** Whether leaders may also change only to spread the topics. */
  readonly maySpread: boolean;
}

/** A possible change of a partition's preferred leader. */
interface LeaderChange {
  readonly partition: number;
  readonly from: string;
  readonly to: string;
  /** How many more partitions `from` leads than `to`. */
  readonly surplus: number;
  readonly gain: number;
}

/** Orders the replica lists of new partitions, so that the nodes lead them round robin. */
export function assignInitialLeaders(
  partitions: ReadonlyMap<number, readonly string[]>,
  nodes: readonly string[],
): Map<number, readonly string[]> {
  const placed = new Map(partitions);
  const leads = new NodeLoads(nodes, new Map([...placed.keys()].map((id) => [id, []])));

  // The catalog comes last, because it belongs to no topic.
  for (const [partition, replicas] of [...placed].sort(([a], [b]) => b - a)) {
    const leader = lowestBy(
      replicas,
      (node) => leads.count(node),
      (node) => leads.density(partition, node),
    )!;
    placed.set(partition, ledBy(leader, replicas));
    leads.add(partition, leader);
  }
  return balancePreferredLeaders({
    nodes,
    partitions: placed,
    chosenAt: new Map(),
    maySpread: true,
  });
}

/**
 * Reorders the replica lists to spread the preferred leaders over the nodes, in total and for each
 * topic (docs/internals/replication.md, rule 54).
 */
export function balancePreferredLeaders(
  placement: LeaderPlacement,
): Map<number, readonly string[]> {
  const placed = new Map(placement.partitions);
  const leaders = new Map([...placed].map(([id, replicas]) => [id, replicas.slice(0, 1)]));
  const leads = new NodeLoads(placement.nodes, leaders);

  for (let steps = 0; steps < stepsMax; steps++) {
    const step = nextStep(possibleChanges(placed, leads), placement);
    if (step === undefined) {
      break;
    }
    for (const { partition, from, to } of step) {
      placed.set(partition, ledBy(to, placed.get(partition)!));
      leads.move(partition, from, to);
    }
  }
  return placed;
}

function possibleChanges(placed: LeaderPlacement['partitions'], leads: NodeLoads): LeaderChange[] {
  const changes: LeaderChange[] = [];
  for (const [partition, replicas] of placed) {
    const from = replicas[0]!;
    for (const to of replicas.slice(1)) {
      const surplus = leads.count(from) - leads.count(to);
      changes.push({ partition, from, to, surplus, gain: leads.gain(partition, from, to) });
    }
  }
  return changes;
}

/**
 * Each step evens out the nodes, or keeps them as even and spreads the topics. So the steps end.
 */
function nextStep(
  changes: readonly LeaderChange[],
  { chosenAt, maySpread }: LeaderPlacement,
): LeaderChange[] | undefined {
  const levelling = lowestBy(
    changes.filter(({ surplus }) => surplus > 1),
    ({ partition }) => chosenAt.get(partition) ?? Number.NEGATIVE_INFINITY,
    ({ surplus }) => -surplus,
    ({ gain }) => -gain,
  );
  if (levelling !== undefined) {
    return [levelling];
  }

  const free = changes.filter(({ partition }) => !chosenAt.has(partition));
  return maySpread ? spreadingStep(free) : undefined;
}

/**
 * Finds a change to a node that leads less, or a swap between two nodes, that spreads the topics.
 */
function spreadingStep(changes: readonly LeaderChange[]): LeaderChange[] | undefined {
  const bestFirst = changes.toSorted((a, b) => b.gain - a.gain);
  const byLeader = Map.groupBy(bestFirst, ({ from }) => from);

  for (const change of bestFirst.filter(({ gain }) => gain > 0)) {
    if (change.surplus > 0) {
      return [change];
    }
    const back = byLeader.get(change.to)?.find(({ to }) => to === change.from);
    if (back !== undefined && change.gain + back.gain > 0) {
      return [change, back];
    }
  }
  return undefined;
}

function ledBy(leader: string, replicas: readonly string[]): string[] {
  return [leader, ...replicas.filter((node) => node !== leader)];
}
