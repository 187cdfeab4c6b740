import { clientKinds, type Period, type Progress } from '../../test/faults/programs/progress.ts';
import { revokedWithinMs } from '../../test/faults/programs/revoked-token.ts';
import type { CutRow } from './cut-rows.ts';

/** A client does not work while it has no success for longer than this. */
export const stallMs = 1_500;
/** Clients must work again this long after the new leaders' start, and this long after the cut. */
const aimMs = { afterLeaders: 5_000, afterCut: 15_000 };

/** The observations during one cut. */
export interface CutStats {
  readonly period: Period;
  readonly progress: readonly Progress[];
  readonly elections: number;
  readonly newLeadersAt: number | undefined;
  /**
   * How long a token worked after its revocation. Undefined if no node confirmed the revocation.
   */
  readonly tokenMs: number | undefined;
  /** The last node that accepted the token. */
  readonly tokenNode: string;
  readonly remark: unknown;
}

export const cutHeadings = ['cut', 'leaders', ...clientKinds, 'token', 'elections', 'aims'];

export const cutLegend = [
  'leaders: seconds from the cut until its partitions have new leaders. elections: the most that one partition had.',
  `${clientKinds.join(', ')}: seconds from the cut until the last of them works again. 0: none paused for ${seconds(stallMs)} s.`,
  `Their aims are ${seconds(aimMs.afterLeaders)} s after the new leaders, and ${seconds(aimMs.afterCut)} s after the cut.`,
  `token: seconds for which a node accepted a token that was revoked during the cut. The aim is ${seconds(revokedWithinMs)} s.`,
];

/** Formats the row of one cut. Its remarks name each aim that it missed. */
export function judgeCut(
  { title, keepsLeaders }: Pick<CutRow, 'title' | 'keepsLeaders'>,
  stats: CutStats,
) {
  const { period, progress, elections, newLeadersAt, tokenMs, tokenNode, remark } = stats;
  const deadline = Math.min(
    period.from + aimMs.afterCut,
    (newLeadersAt ?? period.to) + aimMs.afterLeaders,
  );
  const misses: string[] = [];
  const waits = clientKinds.map((kind) => {
    const last = lastStall(
      progress.filter((one) => one.kind === kind),
      period,
    );
    if (last === undefined) {
      return '0';
    }
    const begun = seconds(last.from - period.from);
    const ended = seconds(last.to - period.from);
    if (last.to > deadline) {
      misses.push(`No success from ${begun} to ${ended} s for ${last.client.describe(last)}.`);
    }
    return last.to === period.to ? `>${ended}` : ended;
  });
  if (tokenMs === undefined) {
    misses.push('No node confirmed the revocation.');
  } else if (tokenMs > revokedWithinMs) {
    misses.push(`The revoked token worked too long at ${tokenNode}.`);
  }
  if (keepsLeaders && elections > 0) {
    misses.push('It must cause no election.');
  }
  const isMet = misses.length === 0;
  const leaders = newLeadersAt === undefined ? '-' : seconds(newLeadersAt - period.from);
  const token = tokenMs === undefined ? '?' : seconds(tokenMs);
  const cells = [title, leaders, ...waits, token, `${elections}`, isMet ? 'met' : 'missed'];
  const remarks = [...misses, ...(typeof remark === 'string' ? [remark] : [])].map(
    (text) => `${title}: ${text}`,
  );
  return { cells, remarks, isMet };
}

/** The stall that ended last, among all stalls of these clients. */
function lastStall(clients: readonly Progress[], period: Period) {
  const stalls = clients.flatMap((client) =>
    client.gapsIn(period).map((stall) => ({ ...stall, client })),
  );
  return stalls
    .filter(({ from, to }) => to - from > stallMs)
    .sort((a, b) => a.to - b.to)
    .at(-1);
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
