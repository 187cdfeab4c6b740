import { ChasquiError, type Issue } from '../chasqui-error.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';

/** The fields of a rule that release 0.5.0 does not know. */
const conditionPaths = ['/body/or', '/body/whenIdle', '/body/maxLeased'];

/**
 * Throws the error of a call about messages again. The error becomes `upgrade_needed` if an older
 * node has refused the state `postponed` or a new option of `postpone`.
 */
export function explainOlderNode(cause: unknown, state?: string): never {
  const issues = cause instanceof ChasquiError ? (cause.issues ?? []) : [];
  if (state === 'postponed' && issues.some(({ path }) => path.endsWith('/state'))) {
    const detail = 'This node knows postponed messages only as scheduled ones.';
    throw new ChasquiError('upgrade_needed', { detail, cause });
  }
  if (issues.some(isUnknownCondition)) {
    const detail = 'This node can postpone only by one search, with a rate or for a time.';
    throw new ChasquiError('upgrade_needed', { detail, cause });
  }
  throw cause;
}

const isUnknownCondition = ({ path, message }: Issue): boolean =>
  conditionPaths.includes(path) && message === 'is not a known field';

interface DefinitionRoutes {
  readonly paths: Record<'definition' | 'one', (name: string) => string>;
  /** The field that the caller needs. A response without it comes from another server. */
  readonly resultField: string;
}

/**
 * Fetches the definition of a queue, subscription or topic. An older node lacks that route, and so
 * may a proxy's list of paths. The route of `info` then gives the same fields.
 */
export function fetchDefinition<T>(
  calls: AuthorizedCalls,
  { paths, resultField }: DefinitionRoutes,
  name: string,
  options: CallOptions,
): Promise<T> {
  const call = { ...options, method: 'GET', repeatable: true, resultField } as const;
  const fetchInfo = () => calls.ask<T>({ ...call, path: paths.one(name) });
  return calls
    .ask<T>({ ...call, path: paths.definition(name), hasFallback: true })
    .catch((error) => (lacksRoute(error) ? fetchInfo() : Promise.reject(error)));
}

const lacksRoute = (cause: unknown): boolean =>
  cause instanceof ChasquiError && cause.code === 'route_not_found';

/**
 * Builds a function that throws an error again. A node without the route gives `upgrade_needed`.
 */
export function explainMissingRoute(detail: string): (cause: unknown) => never {
  return (cause) => {
    if (lacksRoute(cause)) {
      throw new ChasquiError('upgrade_needed', { detail, cause });
    }
    throw cause;
  };
}

export const explainMissingIncidents = explainMissingRoute('This node keeps no incidents.');
