import { errorCatalogue, isErrorCode } from '../../proto/error-catalogue.ts';
import { CommandError } from '../commands/command-error.ts';
import { formatCount } from '../layout/format-quantity.ts';
import type { ShownError } from './broker-port.ts';
import type { Place } from './contexts-port.ts';
import type { UiEvent } from './ui-event.ts';

/** What an operation came to: one sentence for the status line, and what it changes on the screen. */
export interface Outcome {
  readonly tone: 'ok' | 'note' | 'error';
  readonly text: string;
  readonly changes: readonly UiEvent[];
  /** Of all that was asked for it: the logs of the nodes have the same. */
  readonly requestId?: string | undefined;
  /** The context that the screen goes to. */
  readonly place?: Place;
}

export const ok = (text: string, ...changes: UiEvent[]): Outcome => ({ tone: 'ok', text, changes });

/** Any thrown thing as a code and a sentence. */
export function showError(error: unknown): ShownError {
  if (error instanceof CommandError) return { code: error.code, sentence: error.message };
  const { code, detail, message } = (error ?? {}) as { code?: unknown; detail?: unknown; message?: unknown };
  if (typeof code !== 'string' || !isErrorCode(code))
    return { code: 'internal', sentence: typeof message === 'string' ? message : String(error) };
  return { code, sentence: typeof detail === 'string' && detail !== '' ? detail : errorCatalogue[code].sentence };
}

export function counted(number: number, noun: string): string {
  return `${formatCount(number)} ${noun}${number === 1 ? '' : 's'}`;
}
