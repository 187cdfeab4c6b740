import { once } from 'node:events';
import { WebSocket } from 'ws';
import {
  decodeCallFrame,
  encodeCallFrame,
  type FrameHead,
  frameKinds,
} from '../../../../proto/calls/call-frames.ts';
import { callSocket, WebSocketReader } from '../../../../proto/calls/websocket-framing.ts';
import type { TestNode } from '../with-node.ts';

export type Body = string | Buffer;
type SocketResponse = { status: number; head: FrameHead; body: Buffer; parts: number };

/** A message without its WebSocket header. */
export function messageOf(kind: number, id: number, head = '', body: Body = ''): Buffer {
  let message: Buffer | undefined;
  new WebSocketReader('node', 1e6, (_, payload) => (message = payload)).read(
    encodeCallFrame('node', kind, id, head, body),
  );
  return message!;
}

/** A socket whose WebSocket framing is that of a library, not the SDK's. */
export async function openSocket({ address, token }: Pick<TestNode, 'address' | 'token'>) {
  const offers = ['chasqui.calls.9', callSocket.framesProtocol];
  const headers = { authorization: `Bearer ${token}` };
  const socket = new WebSocket(address.replace('http', 'ws') + callSocket.path, offers, {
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
      socket.send(messageOf(frameKinds[kind], waiting.size + 1, JSON.stringify(head), body));
      waiting.set(waiting.size + 1, resolve);
    });
  return {
    socket,
    call,
    cancelLast: () => socket.send(messageOf(frameKinds.cancel, waiting.size)),
    useToken: (next: string) => socket.send(messageOf(frameKinds.token, 0, '', next)),
  };
}
