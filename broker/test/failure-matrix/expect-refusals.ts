import { connectAsync } from 'mqtt';
import * as assert from 'uvu/assert';
import { clusterPaths, queuePaths } from '../../../proto/http/paths.ts';
import { errorOf, sqsClient } from '../sqs/sqs-node.ts';
import { type Stage, urlOf } from './stage.ts';

/** Checks that a cut-off node refuses work on each protocol, and still responds to its operator. */
export async function expectRefusals({ ports, token, user }: Stage): Promise<void> {
  const headers = { authorization: `Bearer ${token.token}` };
  const get = (path: string) => fetch(`${urlOf(ports, 'http')}${path}`, { headers });
  assert.is((await get(clusterPaths.healthz)).status, 200);
  assert.is((await get(clusterPaths.cluster)).status, 200);
  assert.match(await (await get(clusterPaths.metrics)).text(), /^chasqui_ready\S* 0$/m);

  const refusal = (await (await get(queuePaths.all)).json()) as { code: string; detail: string };
  assert.is(refusal.code, 'shutting_down');
  assert.match(refusal.detail, /is cut off: it cannot reach .*ZooKeeper/);

  const login = { username: user, password: token.token, reconnectPeriod: 0 };
  const connecting = connectAsync(urlOf(ports, 'mqtt'), login).then((device) => device.endAsync());
  assert.match(String(await connecting.catch(String)), /Server unavailable/);

  const key = { accessKeyId: token.accessKeyId!, secretAccessKey: token.secretAccessKey! };
  const sqs = sqsClient(`http://127.0.0.1:${ports.sqs}`, key);
  assert.is(await errorOf(sqs.listQueues({})).finally(() => sqs.destroy()), 'ServiceUnavailable');
}
