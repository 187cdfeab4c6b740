// The finding about a hold that a worker has asked for. cause-definition.ts explains a row.

import { defineQueueCause } from '../cause-definition.ts';
import { formatAge, formatCount, instantOf, msOf } from '../format-text.ts';
import { waitsForJobs } from './count-waiting-messages.ts';
import { allowedWait } from './finding-tolerances.ts';

export const onHoldRow = defineQueueCause({
  cause: 'on_hold',
  meaning:
    'A worker has [put delivery on hold](../postponing-and-holds.md#holds). `held` counts the messages on hold. If only keys are held, `keys` counts them, and the other facts describe the hold that ends last. `ended` is 1 if the hold is over, but its nacked messages are not due yet.',
  since: 'the first of the holds in a row',
  find({ symptoms, counts: { ready }, paused }) {
    if (!symptoms.hold || paused) {
      return undefined;
    }

    const { until, worker, message, keys, retrying, hasEnded } = symptoms.hold;
    const since = Math.min(symptoms.hold.since, symptoms.hold.nackedSince ?? Infinity);
    const key = keys ? symptoms.keys?.[message] : undefined;
    const readyHeld = symptoms.hold.ready ?? (keys ? undefined : ready);
    const held = readyHeld === undefined ? undefined : readyHeld + retrying;
    const facts = { ready, held, until: instantOf(until), message, worker, keys, key };
    return { since, facts: { ...facts, ended: hasEnded ? 1 : undefined } };
  },
  facts: {
    ready: 'public',
    held: 'public',
    until: 'public',
    message: 'public',
    worker: 'private',
    keys: 'public',
    key: 'private',
    ended: 'public',
  },
  countedBy: 'held',
  allowance: () => allowedWait,
  isAside: waitsForJobs,
  sentence({ ready, held = ready, until, worker = 'a worker', keys, key, ended }, { now }) {
    const left = formatAge(Math.max(1_000, msOf(until) - now));
    if (ended) {
      return `On hold: the nacks of ${worker} delay messages for another ${left}, ${formatCount(held)} waiting.`;
    }
    if (keys === undefined) {
      return `On hold: ${worker} holds delivery for another ${left}, ${formatCount(held)} waiting.`;
    }

    const all = keys > 1 ? ` ${formatCount(keys)} keys are held.` : '';
    return `On hold: ${worker} holds ${key ? `key "${key}"` : 'a key'} for another ${left}.${all}`;
  },
  details: ({ held, keys }) => (held && keys ? [`Messages on hold: ${formatCount(held)}.`] : []),
  title: 'On hold',
  summary: ({ worker = 'a worker' }) => `${worker} asked for a hold`,
  effect: 'late',
  advise: ({ facts: { ended }, own }) => ({
    look: own('browse', '--state', 'retrying'),
    text: 'Check that the service takes calls again.',
    repair: { command: own(ended ? 'retry' : 'resume'), isSafe: false },
    key: ended ? ['retry', 'retries these messages now'] : ['resume', 'ends the hold'],
  }),
});
