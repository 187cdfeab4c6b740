// A proxy that responds with errors of its own, in the protocol of MySQL or PostgreSQL, without
// TLS.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export const injectedText = 'an injected error';

/** Builds the error response to a request. */
export type ErrorResponse = (request: Buffer) => Buffer;

/** The response of MySQL with this error number. In place of a greeting, `sequence` is 0. */
export function mysqlError(errno: number, sequence = 1): ErrorResponse {
  const packet = Buffer.from(`\0\0\0\0\xff\0\0#HY000${injectedText}`, 'latin1');
  packet.writeUIntLE(packet.length - 4, 0, 3);
  packet[3] = sequence;
  packet.writeUInt16LE(errno, 5);
  return () => packet;
}

/** The response of PostgreSQL with this SQLSTATE, for each statement of a pipeline. */
export function postgresError(state: string): ErrorResponse {
  const error = postgresMessage('E', `SERROR\0C${state}\0M${injectedText}\0\0`);
  const ready = postgresMessage('Z', 'I');

  return (request) => {
    const messages: Buffer[] = [];
    for (let at = 0; at < request.length; at += 1 + request.readUInt32BE(at + 1)) {
      const endsStatement = 'QS'.includes(String.fromCharCode(request[at]!));
      messages.push(...(endsStatement ? [error, ready] : []));
    }
    return Buffer.concat(messages);
  };
}

function postgresMessage(type: string, body: string): Buffer {
  const message = Buffer.from(`${type}\0\0\0\0${body}`);
  message.writeUInt32BE(message.length - 1, 1);
  return message;
}

interface Interception {
  /** The text that the request contains. */
  readonly text: string;
  /** Runs first. The request waits meanwhile, and `forward` sends bytes to the server. */
  before?(request: Buffer, forward: (bytes: Buffer) => void): Promise<unknown>;
  /** The response to this request and all later ones of its connection. Default: none fails. */
  readonly error?: ErrorResponse;
}

export class ErrorInjector {
  /** The requests to intercept, in order. Each is removed when it has come. */
  readonly planned: Interception[] = [];
  /** The errors that the next connections get in place of a greeting. */
  readonly greetings: ErrorResponse[] = [];
  /** `127.0.0.1:PORT` */
  host = '';

  relay(client: Socket, port: number): void {
    client.on('error', () => {});
    const greeting = this.greetings.shift();
    if (greeting !== undefined) {
      client.end(greeting(Buffer.alloc(0)));
      return;
    }

    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    let error: ErrorResponse | undefined;
    client.on('close', () => server.destroy());
    server.on('error', () => {}).on('close', () => client.end());
    server.on('data', (response) => error === undefined && client.write(response));

    client.on('data', async (request: Buffer) => {
      const [next] = this.planned;
      if (error === undefined && next !== undefined && request.includes(next.text)) {
        this.planned.shift();
        error = next.error;
        await next.before?.(request, (bytes) => server.write(bytes));
      }

      if (error === undefined) {
        server.write(request);
      } else {
        client.write(error(request));
      }
    });
  }
}

/** Runs `body` with such a proxy in front of a database server on loopback. */
export async function withInjectedErrors(
  port: number,
  body: (injector: ErrorInjector) => Promise<void>,
): Promise<void> {
  const injector = new ErrorInjector();
  const proxy = createServer({ noDelay: true }, (client) => injector.relay(client, port));

  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  injector.host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  try {
    await body(injector);
  } finally {
    proxy.close();
  }
}
