import type { ErrorCode } from '../../proto/error-catalogue.ts';

/** Whether an error has this code. `Code` is for the codes that only the command line has. */
export const hasErrorCode = <Code extends string = ErrorCode>(
  error: unknown,
  code: NoInfer<Code>,
): boolean => (error as { code?: unknown } | undefined)?.code === code;
