import type { History } from '../history.ts';
import type { Anomaly } from './anomaly.ts';

/**
 * Checks that each result is the lease token of the ack that counted, and that it never changes.
 * `result_gone` is a correct response, because a low disk cuts results, and a node below feature
 * level 12 keeps them only with its history.
 */
export function* checkResults({ ends, settlements }: History): Generator<Anomaly> {
  const acks = Map.groupBy(
    settlements.filter(({ kind, outcome }) => kind === 'ack' && outcome !== 'refused'),
    ({ id }) => id,
  );
  const firstResults = new Map<string, unknown>();
  for (const { id, state, result } of ends) {
    if (state === 'result_gone') {
      continue;
    }
    const possible = acks.get(id) ?? [];
    const confirmed = possible.filter(({ outcome }) => outcome === 'done');
    const leases = (confirmed.length > 0 ? confirmed : possible).map(({ lease }) => lease);
    const first = firstResults.get(id) ?? result;
    firstResults.set(id, first);
    if (state !== 'acked' || !leases.some((lease) => lease === result)) {
      yield {
        kind: 'wrongResult',
        text: `${id} is ${state} with the result ${result}. Its acks: ${leases}`,
      };
    } else if (result !== first) {
      yield { kind: 'wrongResult', text: `${id} had the result ${first}, then ${result}` };
    }
  }
}
