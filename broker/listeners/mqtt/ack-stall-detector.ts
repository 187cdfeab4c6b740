import { ackSilenceMinMs } from '../../../proto/shared/diagnosis/client-causes.ts';
import type { MqttConnection } from './connection.ts';
import type { Outbox } from './outbox.ts';

/** A device may send its last packets this long after a message, and then sleep without an ack. */
const fallingAsleepMs = 5_000;

/**
 * Finds a subscriber that is alive but acks nothing. It samples, so a message costs no clock read.
 */
export class AckStallDetector {
  /** The time for which the subscriber has acked nothing, if that is too long. Otherwise 0. */
  overdueMs = 0;
  #acks = 0;
  #waitsSince: number | undefined;
  #previousWaitMs = 0;

  /** Updates `overdueMs`. Call it regularly. */
  check(now: number, outbox: Outbox, connection: MqttConnection): void {
    if (outbox.acks !== this.#acks) {
      this.#acks = outbox.acks;
      this.#previousWaitMs = now - (this.#waitsSince ?? now);
      this.#waitsSince = undefined;
    }

    // The node reads no acks from a held connection.
    if (!outbox.awaitsAck || connection.isHeld) {
      this.#waitsSince = undefined;
      this.overdueMs = 0;
      return;
    }

    this.#waitsSince ??= now;
    const waitMs = now - this.#waitsSince;
    const isLong = waitMs >= Math.max(ackSilenceMinMs, 2 * this.#previousWaitMs);
    const isAwake = connection.wasAliveAfter(this.#waitsSince + fallingAsleepMs);
    this.overdueMs = isLong && isAwake ? waitMs : 0;
  }
}
