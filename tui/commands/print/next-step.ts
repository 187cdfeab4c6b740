import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { defaultUrl } from '../connection/context-of.ts';

const logIn = '`chasqui login` does, and saves a context; it is not used where --url or CHASQUI_URL is given.';

const nextSteps: Partial<Record<ErrorCode, string>> = {
  unauthenticated: logIn,
  invalid_refresh_token: logIn,
  queue_not_found: '`chasqui queue ls` lists them, `chasqui queue create` makes one.',
  topic_not_found: '`chasqui topic ls` lists them, `chasqui topic create` makes one.',
  subscription_not_found: '`chasqui sub ls` lists them, `chasqui sub create` makes one.',
};

/** Suggests the command that helps with an error. */
export function nextStep(code: ErrorCode, detail: string | undefined): string | undefined {
  if (code !== 'unreachable') return detail?.includes('`chasqui ') ? undefined : nextSteps[code];
  if (detail?.includes('authority')) return 'Name its authority with --ca FILE.';
  if (!detail?.includes('refused')) return undefined;
  const [address = defaultUrl] =
    /http:\/\/(127\.0\.0\.1|localhost|\[::1\])(:\d+)?(?=: connection refused)/.exec(detail) ?? [];
  const start = address === defaultUrl ? 'chasqui up' : `chasqui up --listen ${address}`;
  return `\`${start}\` starts a node here, \`chasqui context ls\` shows where else you were.`;
}
