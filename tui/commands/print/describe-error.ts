import {
  type ErrorCode,
  errorCatalogue,
  isErrorCode,
  loginDetails,
} from '../../../proto/error-catalogue.ts';
import { distrustReasons } from '../../../proto/http/broker-identity-header.ts';
import { defaultUrl } from '../../../proto/node-settings.ts';
import { issuesText } from '../../../proto/shared/text/pattern-descriptions.ts';
import type { ChasquiErrorOptions } from '../../client/internal.ts';
import { CommandError, exitCodeOf } from '../command-error.ts';
import { connectionProblemOf } from './connection-error-advice.ts';

/** An error as a command reports it. */
export interface ErrorReport {
  readonly code: string;
  /** The error text for the user: the problem and how to fix it. */
  readonly message: string;
  readonly exitCode: number;
  /** The id to search for in the node's log. */
  readonly requestId?: string;
  readonly retryAfterMs?: number;
}

/**
 * The shape of the SDK's `ChasquiError`. Matching by shape avoids loading the SDK just to report an
 * error.
 */
type NodeError = Error & ChasquiErrorOptions & { readonly code: string };

function isNodeError(error: unknown): error is NodeError {
  return error instanceof Error && isErrorCode(String((error as Partial<NodeError>).code));
}

/** Where an error is shown. The screen has keys for most steps, so it gets fewer commands. */
type Reader = 'shell' | 'screen';

export function describeError(error: unknown, reader: Reader = 'shell'): ErrorReport {
  if (error instanceof CommandError) {
    return { code: error.code, message: error.message, exitCode: exitCodeOf(error.code) };
  }
  if (isNodeError(error)) {
    return describeNodeError(error, reader);
  }
  const message = error instanceof Error ? error.message : String(error);
  return { code: 'failure', message, exitCode: exitCodeOf('failure') };
}

function describeNodeError(
  { code, detail, about, requestId, retryAfterMs, issues = [] }: NodeError,
  reader: Reader,
): ErrorReport {
  // Other codes concern one field, and their sentence already names it.
  const wrong =
    code === 'invalid_request' && !isAboutName(detail)
      ? issues.filter(({ message }) => !detail?.includes(message))
      : [];
  // The catalogue's sentence would blame the broker or a request body here, so only the detail is
  // shown. `about` is absent if the client refused the request before sending it.
  const isSaidByDetail =
    detail !== undefined &&
    (code === 'internal' || (code === 'invalid_request' && about === undefined));
  return {
    ...describeRefusal(code, detail),
    message: (isSaidByDetail ? detail : refusalSentence(code, detail, reader)) + issuesText(wrong),
    ...(requestId === undefined ? {} : { requestId }),
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  };
}

export const describeRefusal = (
  code: string,
  detail: string | undefined,
  reader: Reader = 'shell',
): ErrorReport => ({
  code,
  message: refusalSentence(code, detail, reader),
  exitCode: exitCodeOf(code),
});

/**
 * Builds an error message from the code's standard sentence, the detail and the suggested next
 * step.
 */
function refusalSentence(code: string, detail: string | undefined, reader: Reader): string {
  if (!isErrorCode(code)) {
    return detail ?? code;
  }
  const { sentence } = errorCatalogue[code];
  const isEnough =
    hasManyReasons.has(code) ||
    isAboutName(detail) ||
    isAboutLostResponse(detail) ||
    detail?.startsWith(/^There is no \w+/.exec(sentence)?.[0] ?? sentence.replace(/\.$/, ''));
  const said = detail && isEnough ? detail : `${sentence} ${detail ?? ''}`.trimEnd();
  const next = reader === 'shell' || needShell.has(code) ? nextStep(code, detail) : undefined;
  return next === undefined ? said : `${said}${/[.?]$/.test(said) ? '' : '.'} ${next}`;
}

// These details say all that the standard sentence would.
const isAboutName = (detail = ''): boolean =>
  /\bA (?:\w+ )?name (?:has 1 to|cannot be ")/.test(detail);
const isAboutLostResponse = (detail = ''): boolean =>
  /^(?:\w+ answer was lost|The login got no)/.test(detail);

/** The codes whose standard sentence fits only some of their reasons. A detail replaces it. */
const hasManyReasons: ReadonlySet<ErrorCode> = new Set([
  'forbidden',
  'invalid_token',
  'invalid_refresh_token',
  'message_gone',
]);

/** The codes whose next step no key of the screen takes. */
const needShell: ReadonlySet<ErrorCode> = new Set(['unreachable', 'forbidden_address']);

const logInToOtherStore =
  '`chasqui login USER` logs in to this store, if you have an account in it. If the node is yours, start it with `chasqui up` instead of `serve`: that logs you in as its admin. `chasqui context use local` then switches to that login.';

const logIn =
  '`chasqui login` logs in and saves a context. A command with --url or CHASQUI_URL does not use the context.';

const nextSteps: Partial<Record<ErrorCode, string>> = {
  unauthenticated: logIn,
  invalid_refresh_token: '`chasqui login` logs in again.',
  registration_closed: 'An admin creates accounts with `chasqui user create USER`.',
  forbidden_address:
    'If the node is yours and the receiver is on its machine, restart the node with `chasqui up --webhook-allow 127.0.0.1`.',
  queue_not_found: '`chasqui queue ls` lists them, `chasqui queue create` makes one.',
  topic_not_found: '`chasqui topic ls` lists them, `chasqui topic create` makes one.',
  subscription_not_found: '`chasqui sub ls` lists them, `chasqui sub create` makes one.',
  schedule_not_found: '`chasqui schedule ls` lists them, `chasqui schedule create` makes one.',
};

/** Suggests the command that helps with an error. */
function nextStep(code: ErrorCode, detail: string | undefined): string | undefined {
  if (detail === loginDetails.otherStore) {
    return logInToOtherStore;
  }
  if (detail === loginDetails.disabled || detail === loginDetails.deleted) {
    return 'Ask an admin.';
  }
  const isLost = code === 'unreachable' || code === 'outcome_unknown';
  const advice = isLost ? connectionProblemOf(detail ?? '')?.advice : undefined;
  if (advice !== undefined) {
    return advice;
  }
  if (detail?.includes('`chasqui ')) {
    return undefined;
  }
  return code === 'unreachable' ? outageAdvice(detail ?? '') : nextSteps[code];
}

/** Suggests a step when no node responds. `troubles` begins with the configured addresses. */
function outageAdvice(troubles: string): string | undefined {
  const { otherBroker, otherTimeline, nothingKnown } = distrustReasons;
  if ([otherBroker, otherTimeline, nothingKnown].some((reason) => troubles.includes(reason))) {
    return 'Check the first address, and any tunnel to it. If the broker has moved or was recovered, `chasqui login --url URL` connects to its new address.';
  }

  const [, local, trouble] =
    /(https?:\/\/(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?): ([^;]*)/.exec(troubles) ?? [];
  if (local === undefined) {
    return connectionProblemOf(troubles)?.isOutage ? remoteAdvice(troubles) : undefined;
  }
  if (!trouble!.includes('refused')) {
    return undefined;
  }

  const isOtherPort = local !== defaultUrl && local.startsWith('http:');
  const start = isOtherPort ? `chasqui up --listen ${local}` : 'chasqui up';
  return `\`${start}\` starts a node here, \`chasqui context ls\` lists your saved connections.`;
}

function remoteAdvice(troubles: string): string {
  const check = 'Check that the broker runs, and that no firewall blocks its port.';
  const hasSeveralAddresses = troubles.includes('; http');
  return hasSeveralAddresses
    ? `${check} Behind NAT, each node needs --advertise with its public URL.`
    : check;
}
