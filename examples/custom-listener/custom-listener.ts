/**
 * A custom protocol: lines of text over TCP. If a node is running, stop it with `./chasqui down`.
 * Then start one with this plugin:
 *
 *     npm start -- --plugin examples/custom-listener/custom-listener.ts \
 *       --listen http://127.0.0.1:7470 --listen lines://127.0.0.1:7480
 *
 * In another terminal, create a user and a queue, connect, and type the lines below:
 *
 *     echo correct-horse | ./chasqui user create ada --password-stdin
 *     ./chasqui queue create orders --if-not-exists
 *     nc 127.0.0.1 7480
 *
 *     login ada correct-horse   → ok                 put orders hello   → ok 5-0
 *     get orders                → LEASE hello        ack orders LEASE   → ok
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import {
  BrokerError,
  type OpenListener,
  type Plugin,
  type PluginContext,
  type Session,
} from 'chasqui/plugin';

const commands: Readonly<
  Record<string, (session: Session, queue: string, text: string) => Promise<string>>
> = {
  async put(session, queue, payload) {
    const { id } = await session.send({ queue }, { payload });
    return `ok ${id}`;
  },
  async get(session, queue) {
    const [message] = await session.receive({ queue }, { waitMs: 5_000 });
    return message === undefined ? 'empty' : `${message.lease} ${Buffer.from(message.payload)}`;
  },
  async ack(session, queue, lease) {
    const [result] = await session.settle({ queue }, { ack: [lease] });
    return 'error' in result! ? result.error.code : 'ok';
  },
};

/** Responds to the lines of one client until it disconnects. */
async function serve(socket: Socket, { logIn }: PluginContext): Promise<void> {
  let session: Session | undefined;
  socket.on('close', () => session?.close());
  const answer = async (line: string): Promise<string> => {
    const [command = '', name = '', ...rest] = line.split(' ');
    if (command === 'login') {
      session?.close();
      session = await logIn({
        username: name,
        password: rest.join(' '),
        from: socket.remoteAddress,
      });
      if (socket.destroyed) {
        session.close(); // The client left during the password check.
      }
      return 'ok';
    }
    if (!Object.hasOwn(commands, command)) {
      return 'login USER PASSWORD | put QUEUE TEXT | get QUEUE | ack QUEUE LEASE';
    }
    return session === undefined
      ? 'invalid_token'
      : commands[command]!(session, name, rest.join(' '));
  };
  for await (const line of createInterface({ input: socket })) {
    const text = await answer(line).catch((error) =>
      error instanceof BrokerError ? error.code : 'internal',
    );
    // A client that does not read gets no further responses. They would pile up in the node's
    // memory.
    if (!socket.write(`${text.replaceAll(/[\r\n]/g, ' ')}\n`)) {
      await once(socket, 'drain');
    }
  }
}

async function listen(url: URL, context: PluginContext): Promise<OpenListener> {
  // The protocol has no TLS, so anybody on the network could read its passwords.
  if (!context.insecure && !['127.0.0.1', 'localhost'].includes(url.hostname)) {
    throw new Error('lines:// has no TLS. Listen on 127.0.0.1, or add --insecure.');
  }

  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
    serve(socket, context).catch(() => socket.destroy());
  });
  server.listen(Number(url.port), url.hostname);
  await once(server, 'listening');
  return {
    address: `lines://${url.hostname}:${(server.address() as AddressInfo).port}`,
    async close(deadlineMs) {
      const closed = once(server.close(), 'close');
      for (const socket of sockets) {
        socket.end();
      }
      const timer = setTimeout(
        () => sockets.forEach((socket) => void socket.destroy()),
        deadlineMs,
      );
      await closed.finally(() => clearTimeout(timer));
    },
  };
}

const plugin: Plugin = { contract: 2, socket: 'listener', scheme: 'lines', create: listen };
export default plugin;
