// Writes definitions and changes for people: durations and sizes get their units.
import type { Change, DefinitionSet } from '../../client/client.ts';
import {
  type DefinitionItem,
  type DefinitionKind,
  fieldsOf,
  itemsOf,
  kinds,
} from '../../client/internal.ts';
import { durationText, sizeText } from '../../text/number-text.ts';
import { safeText } from '../../text/safe-text.ts';
import type { SkippedItem } from './converter-base.ts';

/** A line of `defs diff` or `defs apply`. `at` is the `file:line` of its definition. */
export type ChangeRow = (Omit<Change, 'path'> | Omit<SkippedItem, 'path'>) & {
  readonly at?: string;
};

function withUnit(kind: DefinitionKind, field: string, value: unknown): unknown {
  const { type } = fieldsOf[kind][field]!;
  if (typeof value !== 'number' || value === 0) {
    return value;
  }
  if (type === 'duration') {
    return durationText(value);
  }
  return type === 'size' && value % 1024 === 0 ? sizeText(value) : value;
}

export function withUnits(
  definitions: DefinitionSet,
): Record<string, DefinitionItem[] | undefined> {
  const convert = (kind: DefinitionKind, item: DefinitionItem) =>
    Object.fromEntries(
      Object.entries(item).map(([field, value]) => [field, withUnit(kind, field, value)]),
    );
  return Object.fromEntries(
    kinds.map((kind) => [
      `${kind}s`,
      itemsOf(definitions, kind)?.map((item) => convert(kind, item)),
    ]),
  );
}

const signs = { create: '+', update: '~', delete: '-', keep: '=', conflict: '!', skip: '?' };

export function changeRowText(row: ChangeRow): string {
  const { action, kind, name, at } = row;
  const fields = row.action === 'skip' ? [] : row.fields;
  const valueText = (field: string, value: unknown) => {
    const shown = withUnit(kind as DefinitionKind, field, value);
    return typeof shown === 'string' && /^\S+$/.test(shown) ? shown : JSON.stringify(shown);
  };
  const location = action === 'conflict' || action === 'skip' ? ` (${at})` : '';
  const reason = action === 'keep' ? `Only on the broker. ${row.reason ?? ''}`.trim() : row.reason;
  return [
    `${signs[action]} ${kind} ${name}${reason === undefined ? '' : `: ${reason}`}${location}`,
    ...fields.flatMap(({ field, from, to }) => {
      if (field === 'filters') {
        return filterLines(from as string[] | undefined, to as string[]);
      }
      if (from === to) {
        return `    ${field}: ${valueText(field, to)} (set again, to take it over)`;
      }
      const before = valueText(field, from);
      const after = valueText(field, to);
      const hidden = field === 'webhook' && before === after ? ' (the hidden part differs)' : '';
      return `    ${field}: ${from === undefined ? '' : `${before} → `}${after}${hidden}`;
    }),
    ...('warning' in row ? [`    warning: ${row.warning}`] : []),
    ...('nextTimes' in row ? [`    next runs: ${row.nextTimes?.join(', ')}`] : []),
  ]
    .map(safeText)
    .join('\n');
}

/** Lists the filters that a change adds and removes, one in each line. */
function filterLines(from: readonly string[] | undefined, to: readonly string[]): string[] {
  const added = to.filter((filter) => !from?.includes(filter));
  const removed = from?.filter((filter) => !to.includes(filter)) ?? [];
  return [
    '    filters:',
    ...added.map((filter) => `      + ${filter}`),
    ...removed.map((filter) => `      - ${filter}`),
  ];
}

/** Counts the changes in words, such as `2 to create, 1 to update`. Empty if there are none. */
export function changeCountsText(
  changes: readonly Pick<Change, 'action'>[],
  isDone: boolean,
): string {
  const counts = (['create', 'update', 'delete'] as const).flatMap((action) => {
    const { length } = changes.filter((change) => change.action === action);
    return length === 0 ? [] : [`${length} ${isDone ? `${action}d` : `to ${action}`}`];
  });
  return counts.join(', ');
}
