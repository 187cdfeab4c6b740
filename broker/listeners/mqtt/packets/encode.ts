import { sumOf } from '../../../../proto/shared/sum.ts';
import {
  type AckPacket,
  type MqttVersion,
  noProperties,
  type PacketType,
  type Properties,
  type PropertyValues,
  type PublishPacket,
  packetTypes,
  propertyTable,
  type ReasonName,
  reasonCodes,
} from './packet.ts';

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}

function integer(value: number, size: number): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  bytes.writeUIntBE(value, 0, size);
  return bytes;
}

const binary = (bytes: Buffer): Buffer => Buffer.concat([integer(bytes.length, 2), bytes]);
const text = (value: string): Buffer => binary(Buffer.from(value));

const encoders: {
  readonly [Type in keyof PropertyValues]: (value: PropertyValues[Type]) => Buffer;
} = {
  flag: (value) => integer(value, 1),
  uint16: (value) => integer(value, 2),
  uint32: (value) => integer(value, 4),
  varint: (value) => Buffer.from(varint(value)),
  text,
  binary,
  pair: ({ name, value }) => Buffer.concat([text(name), text(value)]),
};

const noBytes = Buffer.alloc(0);
const emptyProperties = Buffer.of(0);

function encodeProperties(version: MqttVersion, properties: Properties): Buffer {
  if (version < 5) {
    return noBytes;
  }
  if (properties === noProperties) {
    return emptyProperties;
  }
  const parts: Buffer[] = [];
  for (const [name, given] of Object.entries(properties)) {
    if (given === undefined) {
      continue;
    }
    const { id, type } = propertyTable[name as keyof Properties];
    for (const value of Array.isArray(given) ? given : [given]) {
      parts.push(integer(id, 1), encoders[type](value as never));
    }
  }
  return Buffer.concat([encoders.varint(totalLength(parts)), ...parts]);
}

const totalLength = (parts: readonly Buffer[]): number => sumOf(parts, ({ length }) => length);
const firstByte = (type: PacketType): number =>
  (packetTypes.indexOf(type) << 4) | (type === 'pubrel' ? 2 : 0);

function packet(type: PacketType, ...parts: Buffer[]): Buffer {
  return Buffer.concat([Buffer.from([firstByte(type), ...varint(totalLength(parts))]), ...parts]);
}

/** The last fields of an MQTT 5 ack or DISCONNECT. */
function reasonFields(reason: ReasonName, reasonString: string | undefined): Buffer[] {
  return [
    integer(reasonCodes[reason], 1),
    reasonString === undefined ? noBytes : encodeProperties(5, { reasonString }),
  ];
}

/** The CONNACK return codes of MQTT 3. Every other reason becomes 3, "server unavailable". */
const returnCodes: { readonly [Name in ReasonName]?: number } = {
  success: 0,
  unsupportedProtocolVersion: 1,
  clientIdentifierNotValid: 2,
  badUserNameOrPassword: 4,
  notAuthorized: 5,
  topicNameInvalid: 5,
};

export function encodeConnack(
  version: MqttVersion,
  reason: ReasonName,
  sessionPresent: boolean,
  properties: Properties,
): Buffer {
  const code = version === 5 ? reasonCodes[reason] : (returnCodes[reason] ?? 3);
  return packet(
    'connack',
    Buffer.from([Number(sessionPresent && version > 3), code]),
    encodeProperties(version, properties),
  );
}

export function encodePublish(
  version: MqttVersion,
  publish: Omit<PublishPacket, 'isCut' | 'type' | 'size' | 'payload'> & { payload: Uint8Array },
  omitsPayload = false,
): Buffer {
  const { topic, payload, qos, retain, dup, packetId } = publish;
  const properties = encodeProperties(version, publish.properties);
  const topicBytes = Buffer.byteLength(topic);
  const length = 2 + topicBytes + (qos === 0 ? 0 : 2) + properties.length + payload.length;
  const lengthBytes = varint(length);
  const bytes = Buffer.allocUnsafe(
    1 + lengthBytes.length + length - (omitsPayload ? payload.length : 0),
  );
  let at = bytes.writeUInt8(0x30 | (Number(dup) << 3) | (qos << 1) | Number(retain));
  for (const byte of lengthBytes) {
    bytes[at++] = byte;
  }
  at = bytes.writeUInt16BE(topicBytes, at);
  at += bytes.write(topic, at);
  if (qos > 0) {
    at = bytes.writeUInt16BE(packetId, at);
  }
  bytes.set(properties, at);
  if (!omitsPayload) {
    bytes.set(payload, at + properties.length);
  }
  return bytes;
}

/** Encodes a successful ack, which is the same in all versions. */
export function encodeAck(type: AckPacket['type'], packetId: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes[0] = firstByte(type);
  bytes[1] = 2;
  bytes.writeUInt16BE(packetId, 2);
  return bytes;
}

/** Encodes the ack of a refused PUBLISH. Only MQTT 5 has one. */
export function encodeRefusal(
  type: AckPacket['type'],
  packetId: number,
  reason: ReasonName,
  reasonString?: string,
): Buffer {
  return packet(type, integer(packetId, 2), ...reasonFields(reason, reasonString));
}

/** Encodes a SUBACK. Each of `codes` is a granted QoS or an MQTT 5 reason code. */
export function encodeSuback(
  version: MqttVersion,
  packetId: number,
  codes: readonly number[],
  reasonString?: string,
): Buffer {
  const known =
    version === 5 ? codes : codes.map((code) => Math.min(code, reasonCodes.unspecifiedError));
  return packet(
    'suback',
    integer(packetId, 2),
    encodeProperties(version, { reasonString }),
    Buffer.from(known),
  );
}

export function encodeUnsuback(
  version: MqttVersion,
  packetId: number,
  codes: readonly number[],
): Buffer {
  return packet(
    'unsuback',
    integer(packetId, 2),
    ...(version === 5 ? [emptyProperties, Buffer.from(codes)] : []),
  );
}

/** Encodes a DISCONNECT. Only MQTT 5 lets a server send one. */
export function encodeDisconnect(reason: ReasonName, reasonString?: string): Buffer {
  return packet('disconnect', ...reasonFields(reason, reasonString));
}

export const pingResponse = packet('pingresp');
