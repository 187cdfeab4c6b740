import { limits } from '../../../proto/limits.ts';

const mebibyte = 1024 * 1024;

/** The limits of the MQTT listener. Each applies to one connection, unless its name says `node`. */
export const mqttLimits = {
  nodeConnectionsMax: 100_000,
  connectBytesMax: 64 * 1024,
  /** The largest payload, and space for its topic and properties. */
  packetBytesMax: limits.payloadBytesMax + 16 * 1024,
  /** The time to send CONNECT. The TLS and WebSocket handshakes each get the same time. */
  connectMs: 10_000,
  /** The time from a packet's first byte to its last. */
  packetMs: 120_000,
  /**
   * The time for which the last publishes of a client that has left are still retried. It covers a
   * change of leader.
   */
  afterCloseMs: 30_000,
  /** The time that CONNACK waits for the partitions of a resumed session. */
  restoreMs: 15_000,
  /** The time that an UNSUBSCRIBE waits for the delivery of the client's own earlier messages. */
  ownMessagesMs: 1_000,
  clientIdBytesMax: 256,
  filtersMax: 10_000,
  topicAliasMax: 10,
  /**
   * The most QoS 2 messages that may wait for their PUBREL. The limit is high because some clients,
   * such as mqtt.js, ignore it.
   */
  receiveMaximum: 10_000,
  /**
   * The most unacknowledged messages without --mqtt-in-flight-max: to a client that names its
   * receive maximum, to any other, and to such a member of a shared subscription. A small number
   * there leaves the backlog to faster members.
   */
  inFlightDefaults: { asked: 1_024, unasked: 256, unaskedShared: 32 },
  /**
   * Published bytes that wait for their commit. Beyond this, the node stops reading from the
   * client.
   */
  uncommittedBytesMax: mebibyte,
  /**
   * Bytes of packets that wait behind a SUBSCRIBE or UNSUBSCRIBE. Beyond this, the node stops
   * reading from the client.
   */
  deferredBytesMax: mebibyte,
  /** Bytes that the socket has not taken yet. Beyond this, messages wait in the client's queue. */
  unsentBytesMax: 256 * 1024,
  /**
   * Bytes of acks and other replies for a client that does not read. Beyond this, it is
   * disconnected.
   */
  unsentReplyBytesMax: 8 * mebibyte,
  /**
   * Bytes of replies for a client that does not read, while its user's share of the budget
   * `outgoing` is used up.
   */
  shortReplyBytesMax: mebibyte,
  /**
   * Bytes of messages in a slow client's queue. Later messages are read from the log when the
   * client is ready.
   */
  queuedBytesMax: 8 * mebibyte,
} as const;

/** The memory that a waiting message takes besides its payload, roughly. */
export const messageOverheadBytes = 256;

/** The heap that each of these takes, roughly. A filter's text and levels come on top. */
export const heapBytes = {
  connection: 7_000,
  filter: 100,
  sharedFilter: 6_500,
  inFlight: 200,
  queued: 600,
};
