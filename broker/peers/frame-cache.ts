import type { AppendRequest, PeerMessage } from '../core/cluster/replica/peer-message.ts';
import { encodeMessage } from './frame-codec.ts';

/**
 * Encodes the replication messages of all streams of a node. A leader sends a new batch to one
 * follower after the other, and they all get the same frame.
 */
export class FrameCache {
  /** The last frame with entries. It is kept only for the current step, because it may be large. */
  #last: { partition: number; append: AppendRequest; frame: Uint8Array } | undefined;

  encode(partition: number, message: PeerMessage): Uint8Array {
    if (message.type !== 'append' || message.append.batches.length === 0) {
      return encodeMessage(partition, message);
    }

    const { append } = message;
    if (this.#last?.partition === partition && isSame(this.#last.append, append)) {
      return this.#last.frame;
    }

    const frame = encodeMessage(partition, message);
    this.#last = { partition, append, frame };
    queueMicrotask(() => {
      this.#last = undefined;
    });
    return frame;
  }
}

function isSame(one: AppendRequest, other: AppendRequest): boolean {
  return (
    one.leaderEpoch === other.leaderEpoch &&
    one.base === other.base &&
    one.previousEpoch === other.previousEpoch &&
    one.highWatermark === other.highWatermark &&
    one.batches.length === other.batches.length &&
    one.batches.every((batch, index) => batch === other.batches[index])
  );
}
