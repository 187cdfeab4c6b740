import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as ws from 'ws';
import { buildWebSocketFrame, opcodes } from './websocket-framing.ts';

/** The library's parser, which its types leave out. */
const { Receiver } = ws as unknown as { Receiver: new (options: object) => Writable };

test('a WebSocket library reads the frames of both sides, at each boundary of their length field', async () => {
  for (const sender of ['client', 'node'] as const) {
    const receiver = new Receiver({ isServer: sender === 'client' });
    for (const length of [3, 125, 126, 65_535, 65_536, 300_000]) {
      const text = `é${'x'.repeat(length - 3)}`;
      for (const body of [text, Buffer.from(text)]) {
        const received = once(receiver, 'message');
        receiver.write(buildWebSocketFrame(sender, opcodes.binary, '\n', body));
        assert.is(String((await received)[0]), `\n${text}`, `${length} bytes of the ${sender}`);
      }
    }
  }
});

test.run();
