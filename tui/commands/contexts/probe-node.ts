import type { ChasquiError } from '../../client/client.ts';

const probeMs = 5_000;
const notNode = 'A server that is not a Chasqui node responded.';

/**
 * Asks an address once, without credentials. Returns the failure, or undefined if a
 * node responds.
 */
export async function probeNode(
  url: string,
  ca: string | undefined,
  signal?: AbortSignal,
): Promise<Error | undefined> {
  const { connect } = await import('../../client/client.ts');
  await using client = await connect({
    nodes: url,
    ca,
    learnNodes: false,
    onOutage() {},
    onRetry({ error }) {
      throw error;
    },
  });

  // Many servers respond to a health check, but only a node refuses this call in our error format.
  try {
    await client.users.me({ signal, timeoutMs: probeMs });
    return new Error(notNode);
  } catch (error) {
    signal?.throwIfAborted();
    const { code, requestId } = error as ChasquiError;
    if (code === 'route_not_found') {
      return new Error(notNode);
    }
    return requestId === undefined ? (error as Error) : undefined;
  }
}
