/** Why an MQTT message did not reach the log (`refused`) or a subscriber (the others). */
export type DropCause = 'refused' | 'forbidden' | 'too_large' | 'expired' | 'too_slow';

/**
 * The counters of a node's MQTT listeners. They are plain numbers, because they change with every
 * packet.
 */
export class MqttCounts {
  connections = 0;
  takeovers = 0;
  readonly packets = { in: 0, out: 0 };
  readonly messages = { in: 0, out: 0 };
  readonly bytes = { in: 0, out: 0 };
  /** Bytes of messages that wait for their commit (`in`) or for a slow client (`out`). */
  readonly waitingBytes = { in: 0, out: 0 };
  readonly dropped: Record<DropCause, number> = {
    refused: 0,
    forbidden: 0,
    too_large: 0,
    expired: 0,
    too_slow: 0,
  };
  /** Connections that the node refused or closed, by MQTT reason. */
  readonly closed: Record<string, number> = {};
}
