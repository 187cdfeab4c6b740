// A node with an SQS listener, and clients of it. Each client has a loopback endpoint, a region and
// its own keys.
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import {
  type Message,
  type ReceiveMessageCommandInput,
  SQS,
  type SQSClientConfig,
} from '@aws-sdk/client-sqs';
import { test } from 'uvu';
import type { NodeSettings } from '../../main.ts';
import { SharedServer } from '../rig/databases/shared-server.ts';
import { requestWithRetries } from '../rig/http/request-with-retries.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type TestNode, withNode } from '../rig/with-node.ts';

process.env.AWS_EC2_METADATA_DISABLED = 'true';

export interface Key {
  readonly id: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

export const region = 'eu-west-1';
export const sqsListen = ['http://127.0.0.1:0', 'sqs://127.0.0.1:0'];
export const endpointOf = (addresses: readonly string[]): string =>
  addresses.find((address) => address.startsWith('sqs'))!.replace('sqs', 'http');

/** Creates a client that does not retry, unless `config` says so. */
export function sqsClient(
  endpoint: string,
  key: Omit<Key, 'id'>,
  config: SQSClientConfig = {},
): SQS {
  const credentials = { accessKeyId: key.accessKeyId, secretAccessKey: key.secretAccessKey };
  return new SQS({
    endpoint,
    region,
    credentials,
    useQueueUrlAsEndpoint: false,
    maxAttempts: 1,
    ...config,
  });
}

export async function createKey(address: string, token: string, scope: object = {}): Promise<Key> {
  const wanted = { name: 'worker', rights: ['publish', 'consume', 'admin'], sqs: true, ...scope };
  return (await requestWithRetries('POST', `${address}/v1/tokens`, wanted, token)).body;
}

/** The type of the error with which a call fails, or `none`. */
export const errorOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'none',
    (error: Error) => error.name,
  );

export interface RawRequest {
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signedAt?: Date;
  /** Changes the headers after they are signed. */
  readonly tamper?: (headers: Record<string, string>) => void;
  /** The body to send instead of the signed one. */
  readonly sent?: string;
}

export class SqsNode {
  readonly node: TestNode;
  readonly key: Key;
  readonly endpoint: string;
  /** A client with all permissions of the user `ana`. */
  readonly sqs: SQS;
  #queues = 0;

  constructor(node: TestNode, key: Key) {
    this.node = node;
    this.key = key;
    this.endpoint = endpointOf(node.running.addresses);
    this.sqs = sqsClient(this.endpoint, key);
  }

  /** Makes a REST call as `ana`, and returns the response's body. */
  async rest(method: string, path: string, body?: object, token = this.node.token) {
    return (await requestWithRetries(method, `${this.node.address}/v1${path}`, body, token)).body;
  }

  /** Creates a queue with a new name. */
  async queue(Attributes: Record<string, string> = {}) {
    const name = `q${++this.#queues}${Attributes.FifoQueue ? '.fifo' : ''}`;
    const { QueueUrl } = await this.sqs.createQueue({ QueueName: name, Attributes });
    return { name, at: { QueueUrl: QueueUrl! }, arn: `arn:aws:sqs:${region}:000000000000:${name}` };
  }

  /** Receives up to ten messages with all their attributes, without waiting. */
  async receive(input: ReceiveMessageCommandInput): Promise<Message[]> {
    const all = { MessageAttributeNames: ['All'], MessageSystemAttributeNames: ['All' as const] };
    return (
      (await this.sqs.receiveMessage({ MaxNumberOfMessages: 10, ...all, ...input })).Messages ?? []
    );
  }

  next(input: ReceiveMessageCommandInput): Promise<Message> {
    return waitUntil(
      'a message comes',
      async () => (await this.receive({ WaitTimeSeconds: 5, ...input }))[0],
    );
  }

  async counts(name: string) {
    return (await this.rest('GET', `/queues/${name}`)).counts;
  }

  /**
   * Posts a body that the SDK has signed. Without a header `x-amz-target`, that is the Query
   * protocol.
   */
  async raw(
    body: string | Buffer,
    { path = '/', signedAt, tamper, sent, ...rest }: RawRequest = {},
  ) {
    const { host, hostname, port } = new URL(this.endpoint);
    const { pathname, searchParams } = new URL(path, this.endpoint);
    const given = { host, 'content-type': 'application/x-www-form-urlencoded', ...rest.headers };
    const unsigned = {
      method: 'POST',
      protocol: 'http:',
      hostname,
      path: pathname,
      headers: given,
      body,
    };
    const signer = await this.sqs.config.signer();
    const query = Object.fromEntries(searchParams);
    const { headers } = await signer.sign(
      { ...unsigned, query },
      signedAt && { signingDate: signedAt },
    );
    tamper?.(headers);
    return new Promise<{ status: number; code: string | undefined; text: string }>(
      (resolve, reject) => {
        const call = request(
          { hostname, port, path, method: 'POST', headers },
          async (response) => {
            const code = response.headers['x-amzn-query-error'] as string | undefined;
            resolve({ status: response.statusCode!, code, text: await text(response) });
          },
        );
        call.on('error', reject).end(sent ?? body);
      },
    );
  }

  form(fields: Record<string, string>, request?: RawRequest) {
    return this.raw(String(new URLSearchParams(fields)), request);
  }

  json(operation: string, input: unknown, request?: RawRequest) {
    const headers = { 'x-amz-target': `AmazonSQS.${operation}`, ...request?.headers };
    return this.raw(typeof input === 'string' ? input : JSON.stringify(input), {
      ...request,
      headers,
    });
  }
}

export function withSqsNode(
  changes: Partial<NodeSettings>,
  body: (node: SqsNode) => Promise<void>,
): Promise<void> {
  return withNode({ listen: sqsListen, logLevel: 'error', ...changes }, async (node) => {
    const rig = new SqsNode(node, await createKey(node.address, node.token));
    await body(rig).finally(() => rig.sqs.destroy());
  });
}

/** Returns a function that defines tests which share one node. */
export function testsOnOneNode(changes: Partial<NodeSettings> = {}) {
  const server = new SharedServer<SqsNode>((body) => withSqsNode(changes, body));
  test.after(() => server.end());
  return (title: string, body: (node: SqsNode) => Promise<void>) =>
    test(title, async () => body(await server.get()));
}
