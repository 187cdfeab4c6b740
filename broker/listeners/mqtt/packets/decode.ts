// The codec is our own, because `mqtt-packet` loses the order of user properties and hides invalid
// UTF-8. The tests use that package as an independent reference.
import { parseShare } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import {
  type AckPacket,
  type ApplicationMessage,
  type ClientPacket,
  type ConnectPacket,
  type DisconnectPacket,
  type FilterRequest,
  MqttError,
  type MqttVersion,
  malformed,
  noProperties,
  type PacketType,
  type Properties,
  type PropertyRule,
  type PublishPacket,
  packetTypes,
  propertyTable,
  protocolError,
  type Qos,
  type SubscribePacket,
  type UnsubscribePacket,
} from './packet.ts';
import type { PacketReader } from './packet-reader.ts';

/** Decodes and validates the first packet of a connection. @throws MqttError */
export function decodeConnect(reader: PacketReader): ConnectPacket {
  if (packetTypes[reader.header >> 4] !== 'connect') {
    throw protocolError('The first packet is not CONNECT.');
  }
  const { version, isBridge } = readProtocol(reader);
  const flags = reader.byte();
  if (version > 3 && (reader.header & 0x0f || flags & 0x01)) {
    throw malformed('CONNECT has a reserved flag set.');
  }
  if (version < 5 && (flags & 0xc0) === 0x40) {
    throw malformed('CONNECT has a password but no user name.');
  }
  const connect: ConnectPacket = {
    type: 'connect',
    version,
    isBridge,
    cleanStart: (flags & 0x02) !== 0,
    keepAliveSeconds: reader.uint16(),
    properties: readProperties(reader, version, 'connect'),
    clientId: reader.text(),
    will: readWill(reader, version, flags),
    username: flags & 0x80 ? reader.text() : undefined,
    password: flags & 0x40 ? reader.binary() : undefined,
  };
  if (reader.remaining > 0) {
    throw malformed('CONNECT has bytes after its last field.');
  }
  const { receiveMaximum, maximumPacketSize, authenticationData, authenticationMethod } =
    connect.properties;
  if (receiveMaximum === 0 || maximumPacketSize === 0) {
    throw protocolError('CONNECT sets a maximum to 0.');
  }
  if (authenticationData && authenticationMethod === undefined) {
    throw protocolError('Authentication data needs a method.');
  }
  return connect;
}

function readProtocol(reader: PacketReader): Pick<ConnectPacket, 'version' | 'isBridge'> {
  const name = reader.text();
  if (name !== 'MQTT' && name !== 'MQIsdp') {
    throw protocolError('The protocol is not MQTT.');
  }
  const level = reader.byte();
  // The bridges of Mosquitto and others set the highest bit.
  const version = level & 0x7f;
  const isKnown = name === 'MQTT' ? version === 4 || version === 5 : version === 3;
  if (isKnown) {
    return { version: version as MqttVersion, isBridge: level !== version };
  }
  throw new MqttError(
    'unsupportedProtocolVersion',
    `Protocol level ${level} is unknown. Use MQTT 3.1.1 or 5.0.`,
  );
}

function readWill(
  reader: PacketReader,
  version: MqttVersion,
  flags: number,
): ApplicationMessage | undefined {
  if ((flags & 0x3c) === 0) {
    return undefined;
  }
  if ((flags & 0x04) === 0) {
    throw malformed('CONNECT has options for a will, but no will.');
  }
  const properties = readProperties(reader, version, 'will');
  const topic = reader.text();
  if (!isTopicName(topic)) {
    throw malformed('The topic of the will is empty or contains + or #.');
  }
  return {
    topic,
    payload: reader.binary(),
    qos: toQos(flags >> 3),
    retain: (flags & 0x20) !== 0,
    properties,
  };
}

/** The packets that a connected client may send, with the flags that each must have. */
const decoders: {
  readonly [Type in PacketType]?: {
    readonly flags?: number;
    read(reader: PacketReader, version: MqttVersion): ClientPacket;
  };
} = {
  publish: { read: readPublish },
  puback: { flags: 0, read: readAck },
  pubrec: { flags: 0, read: readAck },
  pubrel: { flags: 2, read: readAck },
  pubcomp: { flags: 0, read: readAck },
  subscribe: { flags: 2, read: readSubscribe },
  unsubscribe: { flags: 2, read: readUnsubscribe },
  pingreq: { flags: 0, read: () => ({ type: 'pingreq' }) },
  disconnect: { flags: 0, read: readDisconnect },
};

/** Decodes and validates a packet that follows CONNECT. @throws MqttError */
export function decodePacket(reader: PacketReader, version: MqttVersion): ClientPacket {
  const type = packetTypes[reader.header >> 4]!;
  const decoder = decoders[type];
  if (decoder === undefined) {
    throw protocolError(`A connected client must not send ${type.toUpperCase()}.`);
  }
  // MQTT 3.1 sets DUP on any packet that it repeats.
  const flags = reader.header & (version === 3 ? 0x07 : 0x0f);
  if (flags !== (decoder.flags ?? flags)) {
    throw malformed(`${type.toUpperCase()} has wrong flags.`);
  }
  const packet = decoder.read(reader, version);
  if (reader.remaining > 0) {
    throw malformed(`${type.toUpperCase()} has bytes after its last field.`);
  }
  return packet;
}

function readPublish(reader: PacketReader, version: MqttVersion): PublishPacket {
  const { header, isCut, remaining: size } = reader;
  const qos = toQos(header >> 1);
  const dup = (header & 0x08) !== 0;
  if (dup && qos === 0) {
    throw malformed('A PUBLISH with QoS 0 has the DUP flag.');
  }
  const topic = reader.text();
  const packetId = qos === 0 ? 0 : readPacketId(reader);
  const properties = readProperties(reader, version, 'publish');
  const usesAlias = topic === '' && properties.topicAlias !== undefined;
  if (!usesAlias && !isTopicName(topic)) {
    throw malformed('The topic of a PUBLISH is empty or contains + or #.');
  }
  return {
    type: 'publish',
    topic,
    payload: reader.rest(),
    qos,
    retain: (header & 0x01) !== 0,
    properties,
    dup,
    packetId,
    size,
    isCut,
  };
}

/** The reason codes that PUBACK and PUBREC may carry (§3.4.2.1). */
const receiptCodes = [0x00, 0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99];
/** The reason codes that PUBREL and PUBCOMP may carry (§3.6.2.1). */
const releaseCodes = [0x00, 0x92];

function readAck(reader: PacketReader, version: MqttVersion): AckPacket {
  const type = packetTypes[reader.header >> 4] as AckPacket['type'];
  const packetId = readPacketId(reader);
  const reasonCode = version === 5 && reader.remaining > 0 ? reader.byte() : 0;
  if (reader.remaining > 0) {
    readProperties(reader, version, type);
  }
  const codes = type === 'puback' || type === 'pubrec' ? receiptCodes : releaseCodes;
  if (!codes.includes(reasonCode)) {
    throw protocolError(`${type.toUpperCase()} has the invalid reason code ${reasonCode}.`);
  }
  return { type, packetId, reasonCode };
}

function readSubscribe(reader: PacketReader, version: MqttVersion): SubscribePacket {
  const packetId = readPacketId(reader);
  const [subscriptionId] = readProperties(reader, version, 'subscribe').subscriptionIds ?? [];
  if (subscriptionId === 0) {
    throw malformed('A subscription identifier is 0.');
  }
  const filters: FilterRequest[] = [];
  do {
    checkCount(filters.push(readFilterRequest(reader, version, subscriptionId)), 'filters');
  } while (reader.remaining > 0);
  return { type: 'subscribe', packetId, filters };
}

function readFilterRequest(
  reader: PacketReader,
  version: MqttVersion,
  subscriptionId = 0,
): FilterRequest {
  const filter = readFilter(reader);
  const options = reader.byte();
  const sendRetained = (['always', 'ifNew', 'never'] as const)[options >> 4];
  if (sendRetained === undefined || (version < 5 && options > 3)) {
    throw malformed('A filter has reserved options set.');
  }
  const noLocal = (options & 0x04) !== 0;
  const share = parseShare(filter);
  if (share && (share.filter === '' || !isTopicName(share.group))) {
    throw protocolError('Write a shared subscription as $share/GROUP/FILTER.');
  }
  if (share && noLocal) {
    throw protocolError('A shared subscription cannot have the option No Local.');
  }
  return {
    filter,
    qos: toQos(options),
    noLocal,
    retainAsPublished: (options & 0x08) !== 0,
    sendRetained,
    subscriptionId,
  };
}

const misplacedWildcard = /[^/][+#]|\+[^/]|#./s;

function readUnsubscribe(reader: PacketReader, version: MqttVersion): UnsubscribePacket {
  const packetId = readPacketId(reader);
  readProperties(reader, version, 'unsubscribe');
  const filters: string[] = [];
  do {
    checkCount(filters.push(readFilter(reader)), 'filters');
  } while (reader.remaining > 0);
  if (filters.some((filter) => misplacedWildcard.test(filter))) {
    throw malformed('In a filter, + and # must fill a whole level, and # must come last.');
  }
  return { type: 'unsubscribe', packetId, filters };
}

function readDisconnect(reader: PacketReader, version: MqttVersion): DisconnectPacket {
  const reasonCode = version === 5 && reader.remaining > 0 ? reader.byte() : 0;
  const properties =
    reader.remaining > 0 ? readProperties(reader, version, 'disconnect') : noProperties;
  return { type: 'disconnect', reasonCode, properties };
}

/** The most filters, or properties, of one packet. */
export const packetItemsMax = 20_000;

/** Refuses a packet with so many items that reading them would block the node. */
function checkCount(count: number, items: string): void {
  if (count > packetItemsMax) {
    throw new MqttError('quotaExceeded', `A packet may have ${packetItemsMax} ${items}.`);
  }
}

function readFilter(reader: PacketReader): string {
  const filter = reader.text();
  if (filter === '') {
    throw malformed('A filter is empty.');
  }
  return filter;
}

function readPacketId(reader: PacketReader): number {
  const packetId = reader.uint16();
  if (packetId === 0) {
    throw protocolError('A packet identifier is 0.');
  }
  return packetId;
}

/** Reads a QoS from the lowest two bits. */
function toQos(bits: number): Qos {
  if ((bits & 3) === 3) {
    throw malformed('There is no QoS 3.');
  }
  return (bits & 3) as Qos;
}

export const isTopicName = (text: string): boolean =>
  text !== '' && !text.includes('+') && !text.includes('#');

const propertiesById = new Map(
  Object.entries<PropertyRule>(propertyTable).map(([name, rule]) => [rule.id, { name, ...rule }]),
);

function readProperties(
  packet: PacketReader,
  version: MqttVersion,
  location: PacketType | 'will',
): Properties {
  const length = version === 5 ? packet.varint() : 0;
  if (length === 0) {
    return noProperties;
  }
  const reader = packet.section(length);
  // All are read first, because a malformed packet takes precedence over a protocol error.
  const found: Property[] = [];
  while (reader.remaining > 0) {
    checkCount(found.push(readProperty(reader)), 'properties');
  }
  const properties: Record<string, unknown> = {};
  for (const { rule, value } of found) {
    checkProperty({ rule, value }, location);
    const earlier = properties[rule.name];
    if (earlier === undefined) {
      properties[rule.name] = rule.isList ? [value] : value;
    } else if (rule.type === 'pair') {
      (earlier as unknown[]).push(value);
    } else {
      throw protocolError(`The property ${rule.name} appears twice.`);
    }
  }
  return properties;
}

interface Property {
  readonly rule: PropertyRule & { readonly name: string };
  readonly value: unknown;
}

function readProperty(reader: PacketReader): Property {
  const rule = propertiesById.get(reader.varint());
  if (rule === undefined) {
    throw malformed('A property is unknown.');
  }
  return { rule, value: rule.type === 'flag' ? reader.byte() : reader[rule.type]() };
}

function checkProperty(
  { rule: { name, type, from }, value }: Property,
  location: PacketType | 'will',
): void {
  if (!from.includes(location)) {
    // Either code closes the connection. The choice follows Mosquitto, against which most clients
    // are tested.
    const refuse =
      location === 'subscribe' || location === 'unsubscribe' ? malformed : protocolError;
    throw refuse(`A client must not send the property ${name} in ${location.toUpperCase()}.`);
  }
  if (type === 'flag' && (value as number) > 1) {
    throw protocolError(`The property ${name} is neither 0 nor 1.`);
  }
  if (name === 'responseTopic' && !isTopicName(value as string)) {
    throw protocolError('The response topic is empty or contains + or #.');
  }
}
