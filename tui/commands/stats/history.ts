import { measures, spanNames, timeMeasures } from '../../../proto/shared/diagnosis/chart-spans.ts';
import type { History } from '../../client/client.ts';
import { durationText } from '../../text/number-text.ts';
import { safeText } from '../../text/safe-text.ts';
import { defineCommand } from '../command.ts';
import { type Argument, choice } from '../option.ts';
import { text } from '../print/output-view.ts';
import type { ResourceKind } from '../resource-commands.ts';

/**
 * The command for the history of a queue, subscription or topic. Without a kind, it is for the
 * whole broker.
 */
export function history(kind?: ResourceKind) {
  const name = kind ? `${kind.noun} history` : 'history';
  const example = `chasqui ${name}${kind ? ` ${kind.example}` : ''}`;
  return defineCommand({
    name,
    summary: `Show the counts of ${kind ? `a ${kind.word}` : 'the whole broker'} over time, with events`,
    details: 'Unchanged rows are omitted. Times are in UTC.',
    arguments: (kind ? { name: kind.argument } : {}) as Record<string, Argument<string>>,
    options: { span: choice('period', spanNames, 'How far to look back; default 1h') },
    examples: [`${example} --span 1d`, `${example} --json | jq '.backlog | max'`],
    client: true,
    view: () => text(historyText),
    async run({ args, options: { span = '1h' }, context: { client, call } }) {
      const broker = await client();
      return kind
        ? broker[`${kind.word}s`].history(args.name!, { span }, call)
        : broker.history({ span }, call);
    },
  });
}

function historyText({ from, stepSeconds, marks, errors, ...counts }: History): string {
  const columns = (cells: readonly unknown[]) =>
    cells.map((cell) => String(cell ?? '?').padStart(10)).join('');
  const names = counts.runMs ? [...measures, ...timeMeasures] : measures;
  const cells = counts.in.map((_, step) => columns(names.map((name) => counts[name]![step])));
  const rows = cells.flatMap((row, step) =>
    row === cells[step - 1]
      ? []
      : [[new Date(Date.parse(from) + step * stepSeconds * 1000).toISOString(), row] as const],
  );
  const events = marks.map(
    ({ at, kind, name, what }) => [at, `  ${kind} ${name} ${what}`] as const,
  );
  return [
    `TIME (${durationText(stepSeconds * 1000)} steps)`.padEnd(20) +
      columns(names.map((name) => name.replace('Ms', ' ms'))).toUpperCase(),
    ...[...rows, ...events]
      .sort(([a], [b]) => a.localeCompare(b))
      .map(([at, row]) => `${at.slice(0, 19)}Z${row}`),
    ...errors.map(
      ({ count, error, firstAt, lastAt }) =>
        `${count} failed from ${firstAt} to ${lastAt}: ${safeText(error)}`,
    ),
  ].join('\n');
}
