import * as assert from 'uvu/assert';
import { clusterPaths } from '../../../../proto/http/paths.ts';

/** Reads a node's metrics in the Prometheus text format, with the token if there is one. */
export async function metricsPage(
  { address, token }: { readonly address: string; readonly token?: string },
  query = '',
): Promise<string> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await fetch(address + clusterPaths.metrics + query, { headers });
  assert.is(response.status, 200);
  return response.text();
}
