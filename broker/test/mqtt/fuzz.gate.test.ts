import codec, { type Packet } from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeConnect, decodePacket } from '../../listeners/mqtt/packets/decode.ts';
import { encodePublish } from '../../listeners/mqtt/packets/encode.ts';
import { MqttError, type PublishPacket } from '../../listeners/mqtt/packets/packet.ts';
import { PacketSplitter } from '../../listeners/mqtt/packets/packet-reader.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import { withMqttNode } from './mqtt-node.ts';

const seed = Number(process.env.SEED ?? 1);
const repeat = `repeat with: SEED=${seed} npm test -- mqtt/fuzz`;

function randomPackets(random: Random) {
  const topic = random.pick(['a', 'a/b', '/', 'é/\ufffd/𝄞', '$SYS/x']);
  const filter = random.pick([topic, '#', '+/b', '$share/g/a/#']);
  const payload = Buffer.alloc(random.pick([0, 1, 120, 300]), 'z');
  const qos = random.pick([0, 1, 2] as const);
  const messageId = random.between(1, 4);
  const retain = random.chance(0.3);
  const all = {
    messageExpiryInterval: 9,
    contentType: 't',
    responseTopic: topic,
    correlationData: Buffer.of(1),
    userProperties: { a: ['1', '2'] },
  };
  const properties = Object.fromEntries(Object.entries(all).filter(() => random.chance(0.4)));
  return {
    connect: {
      cmd: 'connect',
      clientId: 'c',
      username: 'u',
      password: payload,
      will: { topic, payload, qos, retain, properties },
    },
    publish: { cmd: 'publish', topic, payload, qos, messageId, retain, dup: false, properties },
    ack: { cmd: random.pick(['puback', 'pubrec', 'pubrel', 'pubcomp'] as const), messageId },
    subscribe: {
      cmd: 'subscribe',
      messageId,
      subscriptions: [{ topic: filter, qos }],
      properties: { subscriptionIdentifier: 300 },
    },
    unsubscribe: { cmd: 'unsubscribe', messageId, unsubscriptions: [filter] },
    disconnect: { cmd: 'disconnect', properties: { reasonString: topic } },
  } satisfies Record<string, Packet>;
}

const encode = (packet: Packet, protocolVersion: 4 | 5) =>
  codec.generate({ ...packet, protocolVersion } as Packet, { protocolVersion });

function damage(random: Random, packet: Buffer): Buffer {
  const bytes = [...packet];
  for (let edits = random.between(1, 3); edits > 0; edits--) {
    const added = random.chance(0.9)
      ? [random.pick([0, 1, 0x7f, 0x80, 0xff, random.between(0, 255)])]
      : [];
    bytes.splice(
      random.between(0, Math.min(bytes.length, 60)),
      Number(random.chance(0.9)),
      ...added,
    );
  }
  return Buffer.from(bytes);
}

/**
 * Decodes the first packet of `bytes`, which arrive in random pieces. Returns the reason if it is
 * refused.
 */
function decode(random: Random, bytes: Buffer, version: 4 | 5) {
  const splitter = new PacketSplitter();
  try {
    for (let at = 0, size = 0; at < bytes.length; at += size) {
      size = random.pick([1, 2, 30, 1000]);
      splitter.push(bytes.subarray(at, at + size));
      const reader = splitter.next(1000);
      if (reader !== undefined) {
        return reader.header >> 4 === 1 ? decodeConnect(reader) : decodePacket(reader, version);
      }
    }
    return 'incomplete';
  } catch (error) {
    if (error instanceof MqttError) {
      return error.reason;
    }
    throw new Error(`${bytes.toString('hex')}: ${error}; ${repeat}`);
  }
}

test("the packets of mqtt.js's codec are accepted, and a PUBLISH is encoded to the same bytes", () => {
  const random = new Random(seed);
  for (let round = 0; round < 500; round++) {
    const version = random.pick([4, 5] as const);
    for (const packet of Object.values(randomPackets(random))) {
      const bytes = encode(packet, version);
      const decoded = decode(random, bytes, version) as PublishPacket;
      assert.is(decoded.type, packet.cmd, repeat);
      if (packet.cmd === 'publish') {
        assert.ok(encodePublish(version, decoded).equals(bytes), repeat);
      }
    }
  }
});

test('a damaged packet is decoded or refused with a reason, whatever bytes follow it', () => {
  const random = new Random(seed);
  const outcomes = new Set<string>();
  for (let round = 0; round < 20_000; round++) {
    const version = random.pick([4, 5] as const);
    const bytes = damage(
      random,
      encode(random.pick(Object.values(randomPackets(random))), version),
    );
    const outcome = decode(random, bytes, version);
    outcomes.add(typeof outcome === 'string' ? outcome : outcome.type);
    if (outcome !== 'incomplete') {
      assert.equal(decode(random, Buffer.concat([bytes, bytes]), version), outcome, repeat);
    }
  }
  for (const outcome of [
    'connect',
    'publish',
    'malformedPacket',
    'protocolError',
    'packetTooLarge',
  ]) {
    assert.ok(outcomes.has(outcome), outcome);
  }
});

test('random conversations cause no internal error, and leave nothing behind', () =>
  withMqttNode({}, async (node) => {
    const random = new Random(seed);
    const talk = async (clientId: string, own: Random) => {
      const protocolVersion = own.pick([4, 5] as const);
      const client = await node.connect({ clientId, protocolVersion, clean: own.chance(0.5) });
      for (let count = own.between(1, 20); count > 0; count--) {
        const bytes = encode(
          randomPackets(own)[own.weighted({ publish: 9, ack: 3, subscribe: 5, unsubscribe: 2 })],
          protocolVersion,
        );
        client.socket.write(own.chance(0.05) ? damage(own, bytes) : bytes);
      }
      client.socket.end();
      await client.closed();
    };
    for (let round = 0; round < 20; round++) {
      await Promise.all([...'abcdefgh'].map((letter) => talk(letter + (round % 5), random.fork())));
    }
    for (const name of [
      'connections',
      'waiting_bytes{direction="in"}',
      'waiting_bytes{direction="out"}',
    ]) {
      await waitUntil(`${name} is 0; ${repeat}`, async () => (await node.metric(name)) === 0);
    }
    assert.is(await node.metric('connections_closed_total{reason="unspecifiedError"}'), 0, repeat);
  }));

test.run();
