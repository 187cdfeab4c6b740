import { cpus } from 'node:os';
import type { BenchResult, Finding, Row } from './benchmark.ts';

type Column = readonly [title: string, cell: (row: Row) => string];

const columns: readonly Column[] = [
  ['work', ({ work }) => work],
  ['msgs/s', ({ perSecond }) => whole(perSecond)],
  ['p50 ms', ({ p50Ms }) => (p50Ms === undefined ? '' : short(p50Ms))],
  ['p99 ms', ({ p99Ms }) => (p99Ms === undefined ? '' : short(p99Ms))],
  ['client', ({ clientMicros }) => short(clientMicros)],
  ['node main', ({ nodeMicros }) => short(nodeMicros.main)],
  ['writer', ({ nodeMicros }) => short(nodeMicros.writer)],
  ['others', ({ nodeMicros }) => short(nodeMicros.others)],
];

/** Formats a benchmark's result. The four columns on the right are µs of CPU per message. */
export function reportResult(
  title: string,
  { rows, findings, table = [], remarks = [] }: BenchResult,
): string {
  const lines = [title];
  if (rows.length > 0) {
    lines.push('', ...aligned(cellsOf(rows)));
  }
  if (findings.length > 0) {
    lines.push('', ...findings.map(findingLine));
  }
  if (table.length > 0) {
    lines.push('', ...aligned(table));
  }
  if (remarks.length > 0) {
    lines.push('', ...remarks.map((remark) => `  ${remark}`));
  }
  return `${lines.join('\n')}\n`;
}

/** Formats the hardware and the durability settings that all results depend on. */
export function reportConditions(
  { weak, ...durability }: Readonly<Record<string, string>>,
  fileSystem: string,
): string {
  const settings = Object.entries({ ...durability, fileSystem }).map(
    ([name, value]) => `${name}=${value}`,
  );
  const [{ model = 'unknown processor' } = {}] = cpus();
  return [
    `Messages have 256 bytes unless a row or remark gives a size. Node and client share ${cpus().length} × ${model}, Node ${process.versions.node}`,
    `durability: ${settings.join(' ')}`,
    ...(weak === undefined ? [] : [`WEAK DURABILITY, not to be compared with others: ${weak}`]),
    'client, node main, writer, others: µs of CPU per message',
  ].join('\n');
}

function cellsOf(rows: readonly Row[]): string[][] {
  return [
    columns.map(([title]) => title),
    ...rows.map((row) => columns.map(([, cell]) => cell(row))),
  ];
}

function aligned(cells: readonly (readonly string[])[]): string[] {
  const widths = cells[0]!.map((_, at) => Math.max(...cells.map((line) => line[at]!.length)));
  return cells.map((line) =>
    `  ${line.map((cell, at) => (at === 0 ? cell.padEnd(widths[at]!) : cell.padStart(widths[at]!))).join('  ')}`.trimEnd(),
  );
}

function findingLine({ what, value, unit, atLeast, atMost }: Finding): string {
  const valueText = unit === '/s' ? `${whole(value)}/s` : `${short(value)} ${unit}`;
  if (atLeast === undefined && atMost === undefined) {
    return `  ${what}: ${valueText}`;
  }
  const aim =
    atLeast === undefined
      ? `≤ ${atMost!.toLocaleString('en')}`
      : `≥ ${atLeast.toLocaleString('en')}`;
  const isMet = value >= (atLeast ?? value) && value <= (atMost ?? value);
  return `  ${what}: ${valueText} (aim ${aim}: ${isMet ? 'met' : 'missed'})`;
}

export function whole(value: number): string {
  return Math.round(value).toLocaleString('en');
}

export function short(value: number): string {
  if (value !== 0 && Math.abs(value) < 0.1) {
    return value.toFixed(3);
  }
  return Math.abs(value) < 10 ? value.toFixed(2) : value.toFixed(1);
}
