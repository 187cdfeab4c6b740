import type { Affected } from '../../../proto/http/users.ts';

/** Lists the webhooks and schedules that a change of a user concerns, each on a new line. */
export function affectedText(affected: readonly Affected[] = []): string {
  const lines = affected.map(({ kind, name, target, stopped }) => {
    const subject = kind === 'schedule' ? `Schedule ${name}` : `The webhook of ${kind} ${name}`;
    const help = `chasqui ${kind === 'subscription' ? 'sub' : kind} info ${name}`;
    return `\n${subject} (to ${target}) ${stopped ? `is stopped: see ${help}` : 'goes on'}.`;
  });
  return lines.join('');
}
