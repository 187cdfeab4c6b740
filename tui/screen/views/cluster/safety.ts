import type { Cluster } from '../../../../proto/http/cluster.ts';
import { counted } from '../../../text/numbers.ts';
import {
  completeCopies,
  diskOf,
  isStandalone,
  type Partition,
  partitionsByTrouble,
  type Trouble,
} from './health.ts';

/** One sentence that says whether the data is safe, and its colour. */
export interface Safety {
  readonly text: string;
  readonly token: 'ok' | 'warn' | 'danger';
}

const danger = (text: string): Safety => ({ text: `✖ ${text}.`, token: 'danger' });
const warning = (text: string): Safety => ({ text: `! ${text}.`, token: 'warn' });
const good = (text: string): Safety => ({ text: `✔ ${text}.`, token: 'ok' });

const partitionsHave = ({ length }: readonly Partition[]): string =>
  `${counted(length, 'partition')} ${length === 1 ? 'has' : 'have'}`;

const partitionsWith = (cluster: Cluster, trouble: Trouble): Partition[] =>
  new Map(partitionsByTrouble(cluster)).get(trouble) ?? [];

/**
 * Judges the data by its worst partition. It is safe if it would survive the loss of any one
 * running node.
 */
export function safetyOf(cluster: Cluster): Safety {
  const copiesOf = (partition: Partition) => completeCopies(cluster, partition);
  const unreachable = cluster.partitions.filter((partition) => copiesOf(partition) === 0);
  const leaderless = partitionsWith(cluster, 'without a leader');
  const single = cluster.partitions.filter((partition) => copiesOf(partition) === 1);
  const refusal = refusalOf(cluster);
  if (unreachable.length > 0) {
    return danger(
      `Data is out of reach: ${partitionsHave(unreachable)} no complete copy on a running node`,
    );
  }
  if (leaderless.length > 0) {
    return danger(`Data is out of reach for now: ${partitionsHave(leaderless)} no leader`);
  }
  if (cluster.storage.kind === 'memory') {
    return danger('Your data is at risk: it is only in memory');
  }
  if (cluster.storage.durability.weak !== undefined) {
    return danger(
      "Your data is at risk: with the database's settings, a power cut can lose confirmed messages",
    );
  }
  if (isStandalone(cluster)) {
    const oneCopy = 'Your data has one copy: it survives a crash, but not the loss of the disk';
    return refusal === undefined
      ? warning(oneCopy)
      : danger(`Your data has one copy, and ${refusal}`);
  }
  if (single.length > 0) {
    const risk = `Your data is at risk: ${partitionsHave(single)} only one complete copy on a running node`;
    return refusal === undefined ? warning(risk) : danger(`${risk}, and sends are refused`);
  }
  const counts = new Set(cluster.partitions.map(copiesOf));
  const safe = `Your data is safe: every message is on ${counts.size > 1 ? 'at least ' : ''}${Math.min(...counts)} nodes`;
  if (refusal !== undefined) {
    return danger(`${safe}, but ${refusal}`);
  }
  const weakness = weaknessOf(cluster);
  return weakness === undefined ? good(safe) : warning(`${safe}, but ${weakness}`);
}

/** The reason why new messages are refused, as the end of a sentence. */
function refusalOf(cluster: Cluster): string | undefined {
  const short = partitionsWith(cluster, 'with too few copies');
  if (short.length > 0) {
    return `${partitionsHave(short)} too few copies to accept new ones`;
  }
  const isFull = cluster.nodes.some((node) => diskOf(cluster, node).full);
  return isFull && (isStandalone(cluster) || cluster.refusingSends !== 0)
    ? 'a full disk refuses new messages'
    : undefined;
}

/** The worst problem that does not stop messages, as the end of a sentence. */
function weaknessOf(cluster: Cluster): string | undefined {
  if (!cluster.coordinatorReachable) {
    return 'the coordinator is not reachable';
  }
  const [absent, ...more] = cluster.nodes.filter(
    ({ live, intermittent }) => !live && !intermittent,
  );
  if (more.length > 0) {
    return `${more.length + 1} nodes do not answer`;
  }
  if (absent !== undefined) {
    return `${absent.name} is ${(absent.stopped && 'stopped') || (absent.cutOff && 'cut off') || 'down'}`;
  }
  const full = cluster.nodes.find((node) => diskOf(cluster, node).full);
  if (full !== undefined) {
    return `the disk of ${full.name} is full`;
  }
  const missing = partitionsWith(cluster, 'missing a copy');
  return missing.length > 0 ? `${partitionsHave(missing)} fewer copies than planned` : undefined;
}
