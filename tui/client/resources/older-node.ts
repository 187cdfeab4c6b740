import { ChasquiError, type Issue } from '../chasqui-error.ts';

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

/** Builds a handler for a rejection, which calls `instead` if the node lacks the route. */
export function ifRouteIsMissing<T>(instead: () => Promise<T>): (cause: unknown) => Promise<T> {
  return (cause) => (lacksRoute(cause) ? instead() : Promise.reject(cause));
}

const lacksRoute = (cause: unknown): boolean =>
  cause instanceof ChasquiError && cause.code === 'route_not_found';

/** Builds a function that throws an error again. A node without the route gives `upgrade_needed`. */
export function explainMissingRoute(detail: string): (cause: unknown) => never {
  return (cause) => {
    if (lacksRoute(cause)) {
      throw new ChasquiError('upgrade_needed', { detail, cause });
    }
    throw cause;
  };
}

export const explainMissingIncidents = explainMissingRoute('This node keeps no incidents.');
