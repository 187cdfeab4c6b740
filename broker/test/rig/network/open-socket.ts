import { once } from 'node:events';
import * as ws from 'ws';
import {
  callSocket,
  decodeCallFrame,
  encodeCallFrame,
  type FrameHead,
  frameKinds,
} from '../../../../proto/calls/call-frames.ts';
import type { TestNode } from '../with-node.ts';

export type Body = string | Buffer;
type SocketResponse = { status: number; head: FrameHead; body: Buffer; parts: number };

export const opcodes = { continuation: 0, binary: 2, close: 8, ping: 9, pong: 10 };

/** The library's framing, which its types leave out. */
const { Sender } = ws as unknown as { Sender: { frame(data: Buffer, options: object): Buffer[] } };

/** A client's WebSocket frame, for a test that writes to the connection itself. */
export const clientFrameOf = (opcode: number, payload: Body = '', fin = true): Buffer =>
  Buffer.concat(Sender.frame(Buffer.from(payload), { opcode, fin, mask: true }));

/** A socket that makes calls without the SDK. */
export async function openSocket({ address, token }: Pick<TestNode, 'address' | 'token'>) {
  const offers = ['chasqui.calls.9', callSocket.framesProtocol];
  const headers = { authorization: `Bearer ${token}` };
  const socket = new ws.WebSocket(address.replace('http', 'ws') + callSocket.path, offers, {
    headers,
  });
  await once(socket, 'open');
  const waiting = new Map<number, (response: SocketResponse) => void>();
  const parts: Buffer[] = [];
  socket.on('message', (message: Buffer) => {
    const { kind, id, status, head, body } = decodeCallFrame(message);
    const count = parts.push(body);
    if (kind === frameKinds.part) {
      return;
    }
    const whole = Buffer.concat(parts.splice(0));
    waiting.get(id)?.({ status, head, body: whole, parts: count });
  });
  const call = (kind: keyof typeof frameKinds, head: FrameHead, body: Body = '') =>
    new Promise<SocketResponse>((resolve) => {
      socket.send(encodeCallFrame(frameKinds[kind], waiting.size + 1, JSON.stringify(head), body));
      waiting.set(waiting.size + 1, resolve);
    });
  return {
    socket,
    call,
    cancelLast: () => socket.send(encodeCallFrame(frameKinds.cancel, waiting.size)),
    useToken: (next: string) => socket.send(encodeCallFrame(frameKinds.token, 0, '', next)),
  };
}
