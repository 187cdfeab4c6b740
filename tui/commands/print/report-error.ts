import { safeJson, safeText } from '../../text/safe-text.ts';
import { addConnectionFlags, type CommandTarget } from '../../text/suggested-commands.ts';
import type { Shell } from '../shell/shell.ts';
import { describeError, describeRefusal, type ErrorReport } from './describe-error.ts';

/** A refused item of a batch. Other items may have succeeded. */
export interface RefusedItem {
  readonly id?: string | undefined;
  readonly lease?: string | undefined;
  /** Number of the input line that the refused item came from. */
  readonly line?: number | undefined;
  readonly error: { readonly code: string; readonly detail?: string | undefined };
}

export function isRefused(row: unknown): row is RefusedItem {
  const error: unknown = (row as Partial<RefusedItem> | undefined)?.error;
  return (
    typeof error === 'object' &&
    error !== null &&
    typeof (error as { code?: unknown }).code === 'string'
  );
}

/** Prints an error on stderr, as JSON with --json. Returns the exit code. */
export function reportError(
  error: unknown,
  shell: Shell,
  json: boolean,
  target: CommandTarget = {},
): number {
  return write(aimed(describeError(error), target), '', shell, json);
}

/** Prints a refused item on stderr. Returns the exit code. */
export function reportRefused(
  { id, lease, line, error }: RefusedItem,
  shell: Shell,
  json: boolean,
  target: CommandTarget,
): number {
  const subject = id ?? lease ?? (line === undefined ? undefined : `line ${line}`);
  return write(
    aimed(describeRefusal(error.code, error.detail), target),
    subject === undefined ? '' : `${subject}: `,
    shell,
    json,
  );
}

const aimed = (report: ErrorReport, target: CommandTarget): ErrorReport => ({
  ...report,
  message: addConnectionFlags(report.message, target),
});

function write(report: ErrorReport, location: string, shell: Shell, json: boolean): number {
  const line = json
    ? safeJson({ error: report })
    : safeText(`chasqui: ${location}${report.message} (${report.code})`);
  shell.writeError(`${line}\n`);
  return report.exitCode;
}
