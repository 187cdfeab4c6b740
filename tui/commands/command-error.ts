import { type ErrorCode, errorCatalogue, isErrorCode } from '../../proto/error-catalogue.ts';

/**
 * Error codes that only the command line has, with their exit codes. All other codes are in the
 * error catalogue.
 */
const commandErrors = {
  failure: 1,
  node_failed: 1,
  usage: 2,
  no_terminal: 2,
  not_confirmed: 2,
  file_unreadable: 2,
  invalid_definitions: 2,
  partly_done: 3,
  context_not_found: 4,
  cause_not_found: 4,
  not_logged_in: 5,
  context_exists: 6,
  address_in_use: 6,
  data_in_use: 6,
  store_refused: 6,
  recovery_refused: 6,
  drain_blocked: 6,
  definitions_differ: 6,
  no_context: 7,
  nothing_received: 8,
  interrupted: 130,
} as const;

export type CommandErrorCode = keyof typeof commandErrors;
/**
 * A command's error code: one of the command line's own, or a broker code for an error detected
 * before a node would.
 */
type Code = CommandErrorCode | ErrorCode;

/** A command's failure: a stable code and a sentence that says what to do. */
export class CommandError extends Error {
  readonly code: Code;

  constructor(code: Code, sentence: string, options: { readonly cause?: unknown } = {}) {
    super(sentence, options);
    this.name = 'CommandError';
    this.code = code;
  }
}

export const usageError = (sentence: string): CommandError => new CommandError('usage', sentence);

/** The exit code for an error code. Unknown codes give 1. */
export function exitCodeOf(code: string): number {
  if (isErrorCode(code)) {
    return errorCatalogue[code].exit;
  }
  return Object.hasOwn(commandErrors, code) ? commandErrors[code as CommandErrorCode] : 1;
}
