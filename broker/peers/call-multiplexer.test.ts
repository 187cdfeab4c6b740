import { randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nextTick } from '../../tui/client/transport/timers.ts';
import { CallMultiplexer } from './call-multiplexer.ts';
import { CallFrame } from './peer-messages.ts';
import { peerSettings } from './peer-settings.ts';

const settings = { ...peerSettings, callPartBytes: 100, pieceBytesMax: 400, callBytesMax: 5_000 };

/** Two wires, between which the test moves the frames. */
function connectWires(changes: Partial<typeof settings> = {}) {
  const frames: { bytes: Buffer; taken: () => void }[] = [];
  const events: string[] = [];
  const bodies = new Map<number, Uint8Array>();
  const owner = {
    received: (id: number, body: Uint8Array) => {
      events.push(`received ${id}`);
      bodies.set(id, body);
    },
    withdrawn: (id: number) => events.push(`withdrawn ${id}`),
    dropped: (id: number) => events.push(`dropped ${id}`),
    finishing: (ids: readonly number[]) => events.push(`finishing ${ids}`),
    malformed: () => events.push('malformed'),
  };
  const write = (bytes: Buffer, taken: () => void) => frames.push({ bytes, taken });
  const sender = new CallMultiplexer({ write }, owner, { ...settings, ...changes });
  const writeBack = (bytes: Buffer, taken: () => void) => {
    sender.take(bytes);
    taken();
  };
  const receiver = new CallMultiplexer({ write: writeBack }, owner, settings);

  const deliver = async (framesMax = Number.POSITIVE_INFINITY) => {
    await nextTick();
    for (let count = 0; count < framesMax && frames.length > 0; count++) {
      const { bytes, taken } = frames.shift()!;
      receiver.take(bytes);
      taken();
      await nextTick();
    }
  };
  return { sender, receiver, frames, events, bodies, deliver };
}

test('bodies of any size arrive whole, also when many travel at once', async () => {
  const { sender, bodies, deliver } = connectWires();
  const sizes = [0, 1, 99, 100, 101, 200, 201, 5_000, 100, 100, 100, 100, 777, 888, 999, 1_000];
  const sent = sizes.map((size) => randomBytes(size));

  for (const [id, body] of sent.entries()) {
    sender.send(id, body);
  }
  await deliver();

  assert.ok(sent.every((body, id) => body.equals(bodies.get(id)!)));
  assert.is(sender.waitingBytes, 0);
  assert.ok(sender.isIdle);
});

test('small bodies share the next frame in their order, however many large ones wait', async () => {
  const { sender, frames, events, deliver } = connectWires();
  for (let id = 10; id < 30; id++) {
    sender.send(id, randomBytes(5_000));
  }
  await nextTick();
  assert.is(frames.length, 1);
  assert.ok(frames[0]!.bytes.length < 500);

  sender.send(1, randomBytes(100));
  sender.send(2, randomBytes(1));
  await deliver(2);
  assert.equal(events, ['received 1', 'received 2']);
});

test('a fast link gets 16 parts ahead of their confirmation, and a slow link only one', async () => {
  for (const [slowConfirmationMs, expected] of [
    [Number.POSITIVE_INFINITY, 16],
    [-1, 1],
  ] as const) {
    const { sender, frames, deliver } = connectWires({ slowConfirmationMs });
    sender.send(1, randomBytes(5_000));
    await deliver(20);

    for (const { taken } of frames) {
      taken();
    }
    assert.is(frames.length, expected);
  }
});

test('a withdrawal does not overtake its request', async () => {
  const { sender, events, deliver } = connectWires();
  sender.send(1, randomBytes(1_000));
  sender.withdraw(1);
  await deliver();
  assert.equal(events, ['received 1', 'withdrawn 1']);
});

test('a dropped body never arrives, and both sides free its bytes', async () => {
  const { sender, events, deliver } = connectWires();
  const ids = [1, 2, 3, 4, 5];
  for (const id of ids) {
    sender.send(id, randomBytes(1_000));
  }
  await deliver(1);

  for (const id of ids) {
    sender.drop(id);
  }
  assert.is(sender.waitingBytes, 0);

  sender.send(6, randomBytes(1_000));
  await deliver();
  assert.equal(events, ['dropped 1', 'dropped 2', 'dropped 3', 'dropped 4', 'received 6']);
});

test('the rest of a response is not sent once the caller has dropped its call', async () => {
  const { sender, events, deliver } = connectWires();
  sender.send(1, randomBytes(1_000));
  await deliver(1);

  sender.take(CallFrame.encode({ dropped: [1] }).finish());
  await deliver();
  assert.equal(events, ['dropped 1', 'dropped 1']);
});

test('a finishing callee names the calls whose responses still wait as started', async () => {
  const { sender, events, deliver } = connectWires();
  sender.send(1, randomBytes(1_000));
  sender.finish([2]);
  await deliver();
  assert.equal(events, ['finishing 2,1', 'received 1']);
});

test('rubbish, an endless body and too many split bodies are malformed', () => {
  const part = (id: number) =>
    CallFrame.encode({ ids: [id], parts: [randomBytes(3_000)], unfinished: [id] }).finish();

  for (const frames of [
    [Buffer.from('rubbish')],
    [CallFrame.encode({ ids: [1] }).finish()],
    [1, 1].map(part),
    [1, 2, 3, 4, 5].map(part),
  ]) {
    const { receiver, events } = connectWires();
    for (const frame of frames) {
      receiver.take(frame);
    }
    assert.equal(events, ['malformed']);
  }
});

test.run();
