import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** The ways in which a proxy for MySQL refuses multi-statement queries. */
export const refusals = [
  'clears the capability',
  'responds with an error',
  'closes the connection',
  'runs only the first statement',
] as const;

export type Refusal = (typeof refusals)[number];

/** A packet begins with three bytes of length and a sequence number. */
const headerBytes = 4;
const queryCommand = 3;
/** The position of the flag `CLIENT_MULTI_STATEMENTS` in a client's first packet. */
const multiStatementsFlag = { at: headerBytes + 2, bit: 1 };

function packetOf(sequence: number, body: Buffer): Buffer {
  const header = Buffer.of(0, 0, 0, sequence);
  header.writeUIntLE(body.length, 0, 3);
  return Buffer.concat([header, body]);
}

/** The response with error 1235, "not supported yet". */
const errorResponse = packetOf(
  1,
  Buffer.concat([Buffer.of(0xff, 0xd3, 0x04), Buffer.from('#42000one statement at a time')]),
);

/** Calls `take` for each whole packet that arrives. */
function readPackets(socket: Socket, take: (packet: Buffer) => void): void {
  let unread = Buffer.alloc(0);
  const nextLength = () => headerBytes + unread.readUIntLE(0, 3);

  socket.on('data', (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= headerBytes && unread.length >= nextLength()) {
      const packet = unread.subarray(0, nextLength());
      unread = unread.subarray(packet.length);
      take(packet);
    }
  });
}

/** The text of a query, with one character for each byte. Empty for any other packet. */
function sqlOf(packet: Buffer): string {
  const isQuery = packet[headerBytes - 1] === 0 && packet[headerBytes] === queryCommand;
  return isQuery ? packet.toString('latin1', headerBytes + 1) : '';
}

function relay(client: Socket, server: Socket, refusal: Refusal): void {
  let isFirst = true;
  readPackets(client, (packet) => {
    if (isFirst && refusal === 'clears the capability') {
      packet[multiStatementsFlag.at]! &= ~multiStatementsFlag.bit;
    }
    isFirst = false;

    const end = sqlOf(packet).search(/;\s*\S/);
    if (end === -1 || refusal === 'clears the capability') {
      server.write(packet);
    } else if (refusal === 'responds with an error') {
      client.write(errorResponse);
    } else if (refusal === 'closes the connection') {
      client.destroy();
    } else {
      server.write(packetOf(0, packet.subarray(headerBytes, headerBytes + 1 + end)));
    }
  });
  server.pipe(client);
}

/** Runs `body` with a proxy in front of a MySQL server on loopback, without TLS. */
export async function withSingleStatements(
  port: number,
  refusal: Refusal,
  body: (host: string) => Promise<void>,
): Promise<void> {
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => client.destroy());
    relay(client, server, refusal);
  });

  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    await body(`127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  } finally {
    proxy.close();
  }
}
