import * as fc from 'fast-check';
import codec from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodePacket } from './decode.ts';
import type { PublishPacket } from './packet.ts';
import { type PacketReader, PacketSplitter } from './packet-reader.ts';

const bytesMax = 2 ** 20;

/** A PUBLISH of MQTT 5 whose payload and correlation data repeat one byte. */
function publishOf(size: number, byte: number): Buffer {
  const content = {
    topic: 'a',
    payload: Buffer.alloc(size, byte),
    properties: { correlationData: Buffer.alloc(4, byte) },
  };
  return codec.generate(
    { cmd: 'publish', qos: 0, dup: false, retain: false, ...content },
    { protocolVersion: 5 },
  );
}

/** Cuts bytes into chunks with their own buffers, as a socket does. */
function chunksOf(bytes: Buffer, size: number): Buffer[] {
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
    Buffer.from(new Uint8Array(bytes.subarray(index * size, (index + 1) * size)).buffer),
  );
}

const decode = (reader: PacketReader) => decodePacket(reader, 5) as PublishPacket;

test('the chunks and the buffer of a large PUBLISH are freed once its payload is read', () => {
  const chunks = chunksOf(publishOf(4 * 65_536 - 100, 1), 65_536);
  const splitter = new PacketSplitter();
  for (const chunk of chunks) {
    splitter.push(chunk);
  }
  assert.equal(
    chunks.map(({ length }) => length),
    [0, 0, 0, 0],
  );

  const [whole] = chunksOf(publishOf(40_000, 2), 65_536);
  splitter.next(bytesMax);
  splitter.push(whole!);
  assert.is(decode(splitter.next(bytesMax)!).payload.length, 40_000);
  assert.is(whole!.length, 0);
});

test('freeing buffers damages no packet, however the bytes arrive and whenever it is decoded', async () =>
  await fc.assert(
    fc.property(
      fc.array(fc.constantFrom(10, 9_000, 33_000, 70_000, 200_000), { maxLength: 6 }),
      fc.constantFrom(5_000, 16_384, 65_536, 1_000_000),
      fc.array(fc.boolean(), { minLength: 30 }),
      (sizes, chunkBytes, coins) => {
        const splitter = new PacketSplitter();
        const packets: (() => PublishPacket)[] = [];
        const readAll = () => {
          for (let next = splitter.next(bytesMax); next; next = splitter.next(bytesMax)) {
            const reader = next;
            const early = coins.pop() ? decode(reader) : undefined;
            packets.push(() => early ?? decode(reader));
          }
        };
        for (const chunk of chunksOf(Buffer.concat(sizes.map(publishOf)), chunkBytes)) {
          splitter.push(chunk);
          if (coins.pop()) {
            readAll();
          }
        }
        readAll();

        assert.is(packets.length, sizes.length);
        for (const [index, { payload, properties }] of packets.map((get) => get()).entries()) {
          assert.ok(Buffer.alloc(sizes[index]!, index).equals(payload));
          assert.equal(properties.correlationData, Buffer.alloc(4, index));
        }
      },
    ),
    { numRuns: 300 },
  ));

test.run();
