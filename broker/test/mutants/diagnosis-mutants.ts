import type { Mutant } from './mutant.ts';

/** Bugs that make `why` miss a cause, or blame the wrong one. */
export const diagnosisMutants: readonly Mutant[] = [
  {
    name: 'diagnosis: a trait that chance explains is blamed',
    find: 'pValueOfTable(table) <= falseAlarmChance / tries',
    replace: 'pValueOfTable(table) <= tries',
    killer: { test: 'suspect-traits.test' },
  },
  {
    name: 'diagnosis: a counter or a date is blamed',
    find: 'if (hasValue && growing.get(field)) { continue; }',
    replace: '',
    killer: { test: 'suspect-traits.test' },
  },
  {
    name: 'diagnosis: the weakest suspect is named first',
    find: 'b.lead - a.lead || termRankOf(a.term)',
    replace: 'a.lead - b.lead || termRankOf(a.term)',
    killer: { test: 'find-wait-culprits.gate' },
  },
  {
    name: 'diagnosis: a usual burst counts as more arrivals',
    find: 'after.arrived - expected > 2 * usualBurst && excess >= deviationsMin',
    replace: 'after.arrived > expected',
    killer: { test: 'detect-changes.gate' },
  },
  {
    name: 'diagnosis: jobs that still run add nothing to the run time',
    find: '(after.runMs + running.ageMs) / jobs',
    replace: 'after.runMs / jobs',
    killer: { test: 'detect-changes.test' },
  },
  {
    name: 'diagnosis: fewer workers go unnoticed',
    find: 'meanBefore >= factorMin.workers * meanAfter &&',
    replace: 'meanBefore < 0 &&',
    killer: { test: 'detect-changes.test' },
  },
  {
    name: 'diagnosis: a queue that is catching up is late',
    find: 'const isCatchingUp = isMoving && waiting.isDraining && !waiting.isArriving;',
    replace: 'const isCatchingUp = false;',
    killer: { test: 'router/diagnosis/lateness.gate' },
  },
  {
    name: 'diagnosis: the time without workers counts towards their rate',
    find: 'ready === 0 || workerMs === readings[index - 1]?.workerMs',
    replace: 'ready === 0 || workerMs < -index',
    killer: { test: 'diagnosis/allowances.test' },
  },
  {
    name: 'diagnosis: an allowed share covers any failures',
    find: 'return percent <= allowed ||',
    replace: 'return percent <= 100 ||',
    killer: { test: 'healthy-controls.gate' },
  },
  {
    name: 'diagnosis: an inspection that knows less replaces a finding',
    find: 'const { merged, hasOld } = mergeFindings(fresh, findingsIn(incident));',
    replace: 'const { merged, hasOld } = mergeFindings(fresh);',
    killer: { test: 'diagnosis/incident-examiner.gate' },
  },
  {
    name: 'diagnosis: a new leader ignores the stats recorded earlier',
    find: 'if (own.some(({ openIncidents }) => openIncidents)) {',
    replace: 'if (own.length < 0) {',
    killer: { test: 'diagnosis/incident-examiner.gate' },
  },
  {
    name: 'diagnosis: erased findings stay in the previous checkpoint',
    find: 'this.checkpointsOwed = 2;',
    replace: 'this.checkpointsOwed = 0;',
    killer: { test: 'erased-incidents.gate' },
  },
];
