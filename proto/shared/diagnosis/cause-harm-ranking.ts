// The effect of a cause on messages. It ranks the incidents of `why`, and on home those with the
// same sign. Programs and alerts use the severity instead, which says only whether something fails.

/** The classes of incidents, the worst first. */
export const harms = ['broker', 'lost', 'late', 'failed', 'risk', 'dropped', 'none'] as const;
export type HarmClass = (typeof harms)[number];

interface EffectRow {
  readonly harm: HarmClass;
  /**
   * The findings of one queue that have the same scope are one incident. A finding without a scope
   * lies outside its queue.
   */
  readonly scope?: 'backlog' | 'failures' | 'ids' | 'rates';
  /** The queue's state in the title of an incident. Without one, the cause gives the title. */
  readonly state?: string;
  /** The kind of incident record that has the effect's start. */
  readonly record?: 'late' | 'failing';
}

const rows = {
  unavailable: { harm: 'broker' },
  overQuota: { harm: 'lost' },
  full: { harm: 'lost', scope: 'backlog', state: 'full' },
  expiring: { harm: 'lost', scope: 'backlog', state: 'expiring' },
  notPushed: { harm: 'late', scope: 'backlog', record: 'failing' },
  late: { harm: 'late', scope: 'backlog', state: 'late', record: 'late' },
  behind: { harm: 'late', scope: 'backlog', state: 'falling behind' },
  failing: { harm: 'failed', scope: 'failures', state: 'failing', record: 'failing' },
  parked: { harm: 'failed', scope: 'backlog' },
  forgettingIds: { harm: 'risk', scope: 'ids' },
  forgettingRates: { harm: 'risk', scope: 'rates' },
  dropping: { harm: 'dropped', scope: 'backlog', state: 'dropping' },
  none: { harm: 'none' },
} as const satisfies Record<string, EffectRow>;

export type CauseEffect = keyof typeof rows;

export const effects: Readonly<Record<CauseEffect, EffectRow>> = rows;

/** The names of all effects, the worst first. */
export const effectNames = Object.keys(rows) as readonly CauseEffect[];

/** Sorts the worst harm first. */
export const byHarm = (a: { readonly harm: HarmClass }, b: { readonly harm: HarmClass }): number =>
  harms.indexOf(a.harm) - harms.indexOf(b.harm);
