// The packets of MQTT 3.1, 3.1.1 and 5.0. In this directory and its parent, § names a section of
// the 5.0 specification.

/** The protocol level: 3 is MQTT 3.1, 4 is 3.1.1, and 5 is 5.0. */
export type MqttVersion = 3 | 4 | 5;
export type Qos = 0 | 1 | 2;

/** The packet types. The index is the number in the high four bits of a packet's first byte. */
export const packetTypes = [
  'reserved',
  'connect',
  'connack',
  'publish',
  'puback',
  'pubrec',
  'pubrel',
  'pubcomp',
  'subscribe',
  'suback',
  'unsubscribe',
  'unsuback',
  'pingreq',
  'pingresp',
  'disconnect',
  'auth',
] as const;
export type PacketType = (typeof packetTypes)[number];

/** The MQTT 5 reason codes that the broker uses (§2.4). Codes from 0x80 are failures. */
export const reasonCodes = {
  success: 0x00,
  noSubscriptionExisted: 0x11,
  unspecifiedError: 0x80,
  malformedPacket: 0x81,
  protocolError: 0x82,
  implementationSpecificError: 0x83,
  unsupportedProtocolVersion: 0x84,
  clientIdentifierNotValid: 0x85,
  badUserNameOrPassword: 0x86,
  notAuthorized: 0x87,
  serverUnavailable: 0x88,
  serverBusy: 0x89,
  serverShuttingDown: 0x8b,
  badAuthenticationMethod: 0x8c,
  keepAliveTimeout: 0x8d,
  sessionTakenOver: 0x8e,
  topicFilterInvalid: 0x8f,
  topicNameInvalid: 0x90,
  receiveMaximumExceeded: 0x93,
  topicAliasInvalid: 0x94,
  packetTooLarge: 0x95,
  quotaExceeded: 0x97,
  administrativeAction: 0x98,
  payloadFormatInvalid: 0x99,
  connectionRateExceeded: 0x9f,
} as const;
export type ReasonName = keyof typeof reasonCodes;

/** A refusal that has an MQTT reason code. The message is a sentence for people. */
export class MqttError extends Error {
  override readonly name = 'MqttError';
  readonly reason: ReasonName;

  constructor(reason: ReasonName, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}

export const malformed = (message: string) => new MqttError('malformedPacket', message);
export const protocolError = (message: string) => new MqttError('protocolError', message);

export interface UserProperty {
  readonly name: string;
  readonly value: string;
}

/** The data types of properties. A `flag` is a byte that must be 0 or 1. */
export interface PropertyValues {
  flag: number;
  uint16: number;
  uint32: number;
  varint: number;
  text: string;
  binary: Buffer;
  pair: UserProperty;
}

export interface PropertyRule {
  readonly id: number;
  readonly type: keyof PropertyValues;
  /** The packets in which a client may send the property. */
  readonly from: readonly (PacketType | 'will')[];
  readonly isList?: true;
}

const messages = ['publish', 'will'] as const;
const responseTypes = ['puback', 'pubrec', 'pubrel', 'pubcomp', 'disconnect'] as const;

/** All MQTT 5 properties (§2.2.2.2). Intervals are in seconds. */
export const propertyTable = {
  payloadFormat: { id: 0x01, type: 'flag', from: messages },
  messageExpiry: { id: 0x02, type: 'uint32', from: messages },
  contentType: { id: 0x03, type: 'text', from: messages },
  responseTopic: { id: 0x08, type: 'text', from: messages },
  correlationData: { id: 0x09, type: 'binary', from: messages },
  subscriptionIds: { id: 0x0b, type: 'varint', from: ['subscribe'], isList: true },
  sessionExpiry: { id: 0x11, type: 'uint32', from: ['connect', 'disconnect'] },
  assignedClientId: { id: 0x12, type: 'text', from: [] },
  serverKeepAlive: { id: 0x13, type: 'uint16', from: [] },
  authenticationMethod: { id: 0x15, type: 'text', from: ['connect'] },
  authenticationData: { id: 0x16, type: 'binary', from: ['connect'] },
  requestProblemInformation: { id: 0x17, type: 'flag', from: ['connect'] },
  willDelay: { id: 0x18, type: 'uint32', from: ['will'] },
  requestResponseInformation: { id: 0x19, type: 'flag', from: ['connect'] },
  responseInformation: { id: 0x1a, type: 'text', from: [] },
  serverReference: { id: 0x1c, type: 'text', from: ['disconnect'] },
  reasonString: { id: 0x1f, type: 'text', from: responseTypes },
  receiveMaximum: { id: 0x21, type: 'uint16', from: ['connect'] },
  topicAliasMaximum: { id: 0x22, type: 'uint16', from: ['connect'] },
  topicAlias: { id: 0x23, type: 'uint16', from: ['publish'] },
  maximumQos: { id: 0x24, type: 'flag', from: [] },
  retainAvailable: { id: 0x25, type: 'flag', from: [] },
  userProperties: {
    id: 0x26,
    type: 'pair',
    from: [...messages, ...responseTypes, 'connect', 'subscribe', 'unsubscribe'],
    isList: true,
  },
  maximumPacketSize: { id: 0x27, type: 'uint32', from: ['connect'] },
  wildcardsAvailable: { id: 0x28, type: 'flag', from: [] },
  subscriptionIdsAvailable: { id: 0x29, type: 'flag', from: [] },
  sharedSubscriptionsAvailable: { id: 0x2a, type: 'flag', from: [] },
} as const satisfies Record<string, PropertyRule>;

type ValueOf<Rule extends PropertyRule> = Rule extends { isList: true }
  ? readonly PropertyValues[Rule['type']][]
  : PropertyValues[Rule['type']];

export type Properties = {
  readonly [Name in keyof typeof propertyTable]?: ValueOf<(typeof propertyTable)[Name]> | undefined;
};

/** The properties of every packet that has none. Hot paths compare with this object. */
export const noProperties: Properties = {};

/** An application message: the content of a PUBLISH or of a will. */
export interface ApplicationMessage {
  readonly topic: string;
  readonly payload: Buffer;
  readonly qos: Qos;
  readonly retain: boolean;
  readonly properties: Properties;
}

export interface ConnectPacket {
  readonly type: 'connect';
  readonly version: MqttVersion;
  /** Whether the client is a bridge of another broker, and must not get its own messages back. */
  readonly isBridge: boolean;
  readonly cleanStart: boolean;
  readonly keepAliveSeconds: number;
  readonly properties: Properties;
  readonly clientId: string;
  readonly will: ApplicationMessage | undefined;
  readonly username: string | undefined;
  readonly password: Buffer | undefined;
}

export interface PublishPacket extends ApplicationMessage {
  readonly type: 'publish';
  readonly dup: boolean;
  /** The packet identifier, or 0 with QoS 0. */
  readonly packetId: number;
  /** The number of bytes after the packet's fixed header. */
  readonly size: number;
  /** Whether the packet was too large, and `payload` is only its beginning. */
  readonly isCut: boolean;
}

export interface AckPacket {
  readonly type: 'puback' | 'pubrec' | 'pubrel' | 'pubcomp';
  readonly packetId: number;
  readonly reasonCode: number;
}

/** One filter of a SUBSCRIBE, with its options. */
export interface FilterRequest {
  /** The filter as the client wrote it, including any `$share/group/`. */
  readonly filter: string;
  readonly qos: Qos;
  readonly noLocal: boolean;
  readonly retainAsPublished: boolean;
  readonly sendRetained: 'always' | 'ifNew' | 'never';
  /** The subscription identifier, or 0 if the client gave none. */
  readonly subscriptionId: number;
}

export interface SubscribePacket {
  readonly type: 'subscribe';
  readonly packetId: number;
  readonly filters: readonly FilterRequest[];
}

export interface UnsubscribePacket {
  readonly type: 'unsubscribe';
  readonly packetId: number;
  readonly filters: readonly string[];
}

export interface DisconnectPacket {
  readonly type: 'disconnect';
  readonly reasonCode: number;
  readonly properties: Properties;
}

/** A packet that a client may send after its CONNECT. */
export type ClientPacket =
  | PublishPacket
  | AckPacket
  | SubscribePacket
  | UnsubscribePacket
  | DisconnectPacket
  | { readonly type: 'pingreq' };

/**
 * Matches the characters that MQTT text must not or should not contain (§1.5.4). Many clients
 * disconnect if they get one.
 */
export const forbiddenCharacter = /[\p{Cc}\p{Noncharacter_Code_Point}]/u;

/** Replaces each character that MQTT forbids by a space. */
export const toMqttText = (text: string): string => text.split(forbiddenCharacter).join(' ');
