import { limits } from '../../../proto/limits.ts';

const mebibyte = 1024 * 1024;

/** The limits of the MQTT listener. Each applies to one connection, unless its name says `node`. */
export const mqttLimits = {
  nodeConnectionsMax: 100_000,
  connectBytesMax: 64 * 1024,
  /** The largest payload, with room for its topic and properties. */
  packetBytesMax: limits.payloadBytesMax + 16 * 1024,
  /** The time to send CONNECT. The TLS and WebSocket handshakes each get the same time. */
  connectMs: 10_000,
  /** The time from a packet's first byte to its last. */
  packetMs: 120_000,
  /** The time for which the last publishes of a client that has left are still retried. It covers a change of leader. */
  afterCloseMs: 30_000,
  /** The time that CONNACK waits for the partitions of a resumed session. */
  restoreMs: 15_000,
  clientIdBytesMax: 256,
  filtersMax: 10_000,
  topicAliasMax: 10,
  /** The most QoS 2 messages that may wait for their PUBREL. The limit is high because some clients, such as mqtt.js, ignore it. */
  receiveMaximum: 10_000,
  /** The most unacknowledged messages to a client. An MQTT 5 client may ask for fewer. */
  inFlightMax: 256,
  /** Published bytes that wait for their commit. Beyond this, the node stops reading from the client. */
  uncommittedBytesMax: mebibyte,
  nodeUncommittedBytesMax: 64 * mebibyte,
  /** Bytes of packets that wait behind a SUBSCRIBE or UNSUBSCRIBE. Beyond this, the node stops reading from the client. */
  deferredBytesMax: mebibyte,
  /** Bytes that the socket has not taken yet. Beyond this, messages wait in the client's queue. */
  unsentBytesMax: 256 * 1024,
  /** Bytes of acks and other replies for a client that does not read. Beyond this, it is disconnected. */
  unsentReplyBytesMax: 8 * mebibyte,
  /** Bytes of messages in a slow client's queue. Later messages are read from the log when the client is ready. */
  queuedBytesMax: 8 * mebibyte,
  nodeQueuedBytesMax: 256 * mebibyte,
} as const;

/** The memory that a waiting message takes besides its payload, roughly. */
export const messageOverheadBytes = 256;
