// The findings about the limit on dead letters. cause-definition.ts explains a row.

import { type Advice, type AdviceInput, defineQueueCause } from '../cause-definition.ts';
import { formatCount } from '../format-text.ts';
import type { GroupHealth } from './health-facts.ts';

/** The warning begins at this share of the limit. */
export const deadLetterWarningShare = 0.5;

/** The dead letters of the fullest partition, if they are near their limit. */
const fullestOf = ({ symptoms: { deadLetterUse = [] } }: GroupHealth) =>
  deadLetterUse.toSorted((a, b) => b.dead - a.dead)[0];

const advise = ({ own }: AdviceInput): Advice => ({
  look: own('browse', '--state', 'dead'),
  text: 'Fix the cause of the dead letters.',
  more: 'If nobody needs them, purge them with --scope dead.',
  repair: { command: own('redrive'), isSafe: false },
  key: ['redriveAll', 'redrives the dead letters'],
});

const common = {
  facts: { dead: 'public', max: 'public' },
  countedBy: 'dead',
  advise,
  edge: 'dead',
  example: 'dead',
} as const;

export const deadLettersFullRow = defineQueueCause({
  ...common,
  cause: 'dead_letters_full',
  meaning: 'Delivery has stopped at the [limit on dead letters](../dead-letters.md#the-limit).',
  find(health) {
    const facts = fullestOf(health);
    return facts && facts.dead >= facts.max ? { facts } : undefined;
  },
  sentence: ({ dead, max }) =>
    `Delivery has stopped: ${formatCount(dead)} dead letters, and the limit is ${formatCount(max)}.`,
  title: 'Stopped by dead letters',
  short: ({ dead, max }) =>
    `${formatCount(dead)} dead letters, and the limit is ${formatCount(max)}.`,
  effect: 'late',
  role: 'afterFailures',
});

export const deadLettersFillingRow = defineQueueCause({
  ...common,
  cause: 'dead_letters_filling',
  meaning: 'The dead letters have reached half of [their limit](../dead-letters.md#the-limit).',
  find(health) {
    const facts = fullestOf(health);
    return facts && facts.dead < facts.max ? { facts } : undefined;
  },
  sentence: ({ dead, max }) =>
    `Delivery will stop at ${formatCount(max)} dead letters, and there are ${formatCount(dead)}.`,
  title: 'Dead letters near their limit',
  effect: 'failing',
});
