import { ChasquiError } from '../chasqui-error.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';

interface DefinitionRoutes {
  readonly paths: Record<'definition' | 'one', (name: string) => string>;
  /** The field that the caller needs. A response without it comes from another server. */
  readonly resultField: string;
}

/**
 * Fetches the definition of a queue, subscription or topic. A proxy's list of allowed paths may lack
 * that route. The route of `info` then gives the same fields.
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
