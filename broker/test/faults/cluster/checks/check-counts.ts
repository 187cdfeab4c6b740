import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FinalCounts, History } from '../history.ts';
import type { Anomaly } from './anomaly.ts';
import { waitingOf } from './check-messages.ts';

/**
 * Checks that the final message counts add up, agree between nodes, and match the deliveries that
 * clients saw.
 */
export function* checkCounts({ groups, deliveries, finalCounts }: History): Generator<Anomaly> {
  const seen = Map.groupBy(deliveries, ({ group }) => group);
  const said = Map.groupBy(finalCounts, ({ group }) => group);
  for (const { name } of groups) {
    const messages = new Set(seen.get(name)?.map(({ id }) => id)).size;
    const responses = said.get(name) ?? [];
    if (responses.length === 0) {
      yield { kind: 'miscounted', text: `no node says what ${name} counts` };
    }
    for (const response of responses) {
      yield* checkResponse(response, messages);
    }
    const different = new Set(responses.map(({ counts }) => JSON.stringify(counts)));
    if (different.size > 1) {
      yield {
        kind: 'miscounted',
        text: `${name} differs: ${responses.map(describeCounts).join('; ')}`,
      };
    }
  }
}

/**
 * The lines of a log that report a miscount. The final counts miss one that was made good when its
 * queue ran empty.
 */
export const miscountsIn = (log: string): string[] =>
  log.match(/^.*"event":"counts_estimated".*$/gm) ?? [];

/** Finds the miscounts in the logs of a cluster's nodes. */
export function loggedMiscounts(directory: string): Anomaly[] {
  return nodeLogs(directory)
    .flatMap(miscountsIn)
    .map((text) => ({ kind: 'miscounted', text }));
}

/** Counts the replicas that a cluster's nodes have deleted after a move. */
export function loggedDeletions(directory: string): number {
  return nodeLogs(directory).flatMap((log) => log.match(/"event":"replica_deleted"/g) ?? []).length;
}

function nodeLogs(directory: string): string[] {
  return globSync(join(directory, 'n*.log')).map((file) => readFileSync(file, 'utf8'));
}

function* checkResponse(response: FinalCounts, messages: number): Generator<Anomaly> {
  const { accepted, acked, dead, expired, dropped } = response.counts;
  const waiting = waitingOf(response.counts);
  const sum = waiting + acked + dead + expired + dropped;
  if (accepted !== sum) {
    yield {
      kind: 'miscounted',
      text: `${describeCounts(response)}: accepted is not the sum ${sum}`,
    };
  }
  if (waiting > 0) {
    yield { kind: 'undrained', text: describeCounts(response) };
  } else if (accepted !== messages || acked !== messages) {
    yield {
      kind: 'miscounted',
      text: `${describeCounts(response)}: the clients saw ${messages} messages`,
    };
  }
}

function describeCounts({ group, via, counts }: FinalCounts): string {
  const parts = Object.entries(counts).map(([state, count]) => `${state} ${count}`);
  return `${group} through ${via}: ${parts.join(', ')}`;
}
