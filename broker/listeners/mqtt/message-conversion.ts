// Converts between MQTT messages and stored messages. A property without a field of its own travels
// in an `mqtt-…` header.
import { isUtf8 } from 'node:buffer';
import { limits } from '../../../proto/limits.ts';
import { nameOfAddress } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { contentProblem } from '../../router/input-checks.ts';
import type { StoredMessage } from '../../router/messages/message-types.ts';
import type { LiveMessage, MqttMessage } from '../../router/mqtt/mqtt-topic-service.ts';
import { largePayloadBytes } from '../zero-copy-payloads.ts';
import { smallBytes } from './outgoing-memory.ts';
import { isTopicName } from './packets/decode.ts';
import { encodePublish } from './packets/encode.ts';
import {
  type ApplicationMessage,
  MqttError,
  type MqttVersion,
  noProperties,
  type Properties,
  type Qos,
  toMqttText,
  type UserProperty,
} from './packets/packet.ts';

const headerNames = {
  responseTopic: 'mqtt-response-topic',
  correlationData: 'mqtt-correlation-data',
  payloadFormat: 'mqtt-payload-format',
  contentType: 'mqtt-content-type',
  userProperties: 'mqtt-user-properties',
} as const;
const reservedNames: ReadonlySet<string> = new Set(Object.values(headerNames));

/** The stored content type of a message whose publisher gave none. */
const untyped = 'application/octet-stream';
const noPayload = Buffer.alloc(0);

/**
 * Converts a PUBLISH or a will of the client with this id to the message to store. @throws
 * MqttError
 */
export function toStored(
  { topic: name, payload, qos, retain, properties }: ApplicationMessage,
  client: string,
): MqttMessage {
  const message = { name, payload, qos, retain, client };
  if (properties === noProperties) {
    return message;
  }
  const { contentType, messageExpiry, payloadFormat, userProperties = [] } = properties;
  if (payloadFormat === 1 && !isUtf8(payload)) {
    throw new MqttError(
      'payloadFormatInvalid',
      'The payload is not UTF-8, although its payload format indicator says so.',
    );
  }
  // MQTT allows any text as a content type, and any payload under it.
  const isMediaType =
    contentType !== undefined &&
    contentType !== untyped &&
    !contentProblem({ payload, contentType, headers: [] });
  const reserved = [
    { name: headerNames.responseTopic, value: properties.responseTopic },
    { name: headerNames.correlationData, value: properties.correlationData?.toString('base64') },
    { name: headerNames.payloadFormat, value: payloadFormat?.toString() },
    { name: headerNames.contentType, value: isMediaType ? undefined : contentType },
  ].filter(({ value }) => value !== undefined) as UserProperty[];
  return {
    ...message,
    headers: toHeaders(userProperties, reserved),
    ...(isMediaType && { contentType }),
    ...(messageExpiry && { ttlMs: Math.min(messageExpiry * 1000, limits.ttlMsMax) }),
  };
}

/**
 * Makes each user property a header. If headers cannot hold them, for example a repeated name, one
 * header lists them all.
 */
function toHeaders(
  userProperties: readonly UserProperty[],
  reserved: readonly UserProperty[],
): UserProperty[] {
  const areValid = (headers: UserProperty[]) =>
    !contentProblem({ headers, payload: noPayload, contentType: untyped });
  const plain = [...userProperties, ...reserved];
  if (areValid(plain) && !userProperties.some(({ name }) => reservedNames.has(name))) {
    return plain;
  }
  const value = JSON.stringify(userProperties.map(({ name, value }) => [name, value]));
  const listed = [{ name: headerNames.userProperties, value }, ...reserved];
  if (areValid(listed)) {
    return listed;
  }
  throw new MqttError(
    'quotaExceeded',
    `The properties of a message may have ${limits.headerBytesMax} bytes together.`,
  );
}

/**
 * Reads the properties of a stored message. REST clients can write anything into the headers, so
 * invalid values are left out.
 */
function propertiesOf({ headers, contentType, payload }: Content): Properties {
  if (headers.length === 0 && contentType === untyped) {
    return noProperties;
  }
  const texts = headers.map(({ name, value }) => ({
    name: toMqttText(name),
    value: toMqttText(value),
  }));
  const header = (key: keyof typeof headerNames) =>
    texts.find(({ name }) => name === headerNames[key])?.value;
  const responseTopic = header('responseTopic') ?? '';
  const correlation = header('correlationData');
  const format = header('payloadFormat');
  return {
    payloadFormat:
      format === '0' || (format === '1' && isUtf8(payload)) ? Number(format) : undefined,
    contentType:
      header('contentType') ?? (contentType === untyped ? undefined : toMqttText(contentType)),
    responseTopic: isTopicName(responseTopic) ? responseTopic : undefined,
    correlationData: correlation === undefined ? undefined : Buffer.from(correlation, 'base64'),
    userProperties: [
      ...parsePairs(header('userProperties')),
      ...texts.filter(({ name }) => !reservedNames.has(name)),
    ],
  };
}

function parsePairs(json = '[]'): UserProperty[] {
  try {
    return (JSON.parse(json) as [string, string][]).map(([name, value]) => ({
      name: toMqttText(name),
      value: toMqttText(value),
    }));
  } catch {
    return [];
  }
}

/** The fields of a PUBLISH that differ between the receivers of one message. */
export interface ReceiverFields {
  readonly qos: Qos;
  readonly retain: boolean;
  readonly subscriptionIds: readonly number[];
  readonly dup?: boolean;
}

/** The position of a message in the log, and its delivery time if it is delayed. */
export type LogPosition = Pick<LiveMessage, 'partition' | 'offset' | 'dueAt'>;

type Content = Omit<StoredMessage, 'id' | 'key' | 'publishedAt'>;

/**
 * A stored message on its way to MQTT clients. Clients that get the same bytes share one encoded
 * packet.
 */
export class Publication {
  readonly message: Content;
  readonly topic: string;
  /**
   * The publisher's QoS. A message from REST has 2, so each subscriber gets it with the QoS of its
   * filter.
   */
  readonly qos: Qos;
  readonly retain: boolean;
  #properties: Properties | undefined;
  #compact: Publication | undefined;
  #sharedPacket3: Buffer | undefined;
  #sharedPacket5: Buffer | undefined;

  constructor(message: Content) {
    this.message = message;
    this.topic = nameOfAddress(message.address ?? '');
    this.qos = message.qos ?? 2;
    this.retain = message.retain ?? false;
  }

  /** Creates a `$SYS` message, which is not stored. */
  static ofText(topic: string, text: string): Publication {
    return new Publication({
      address: topic,
      payload: Buffer.from(text),
      qos: 0,
      retain: true,
      headers: [],
      contentType: untyped,
      publishedBy: '',
    });
  }

  /**
   * A copy for queues. The original's payload is a view that keeps a whole page of the log in
   * memory.
   */
  get compact(): Publication {
    this.#compact ??= new Publication({
      ...this.message,
      payload: new Uint8Array(this.message.payload),
    });
    return this.#compact;
  }

  /**
   * A large payload that `encode` leaves out, so that it is copied for a client only when it is
   * written, or not at all.
   */
  separatePayload({ qos, subscriptionIds }: ReceiverFields): Uint8Array | undefined {
    const { payload, expiresAt } = this.message;
    if (payload.length >= largePayloadBytes) {
      return payload;
    }
    return payload.length > smallBytes && (qos > 0 || subscriptionIds.length > 0 || expiresAt)
      ? payload
      : undefined;
  }

  /** Returns the PUBLISH packet. `secondsLeft` is the time until the message expires. */
  encode(
    version: MqttVersion,
    how: ReceiverFields,
    packetId: number,
    secondsLeft: number | undefined,
  ): Buffer {
    const hasOwnProperties = how.subscriptionIds.length > 0 || secondsLeft !== undefined;
    if (hasOwnProperties) {
      return this.#encode(version, how, packetId, {
        messageExpiry: secondsLeft,
        subscriptionIds: how.subscriptionIds,
      });
    }
    if (how.qos > 0 || how.retain) {
      return this.#encode(version, how, packetId);
    }
    if (version === 5) {
      this.#sharedPacket5 ??= this.#encode(version, how, 0);
    } else {
      this.#sharedPacket3 ??= this.#encode(version, how, 0);
    }
    return version === 5 ? this.#sharedPacket5! : this.#sharedPacket3!;
  }

  #encode(version: MqttVersion, how: ReceiverFields, packetId: number, own?: Properties): Buffer {
    const { qos, retain, dup = false } = how;
    const { topic, message } = this;
    if (version === 5) {
      this.#properties ??= propertiesOf(message);
    }
    const properties = own ? { ...this.#properties, ...own } : (this.#properties ?? noProperties);
    const publish = {
      topic,
      payload: message.payload,
      qos,
      retain,
      dup: dup && qos > 0,
      packetId,
      properties,
    };
    return encodePublish(version, publish, this.separatePayload(how) !== undefined);
  }
}
