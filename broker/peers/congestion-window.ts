import type { PeerSettings } from './peer-settings.ts';

/**
 * Limits the unconfirmed frames with parts of large calls. Without it, the buffers of a slow link
 * would hold many seconds of them, and small calls would wait behind those. The window grows with
 * each fast confirmation, and halves after a slow one.
 */
export class CongestionWindow {
  readonly #settings: PeerSettings;
  /** When each unconfirmed frame was sent, by the monotonic clock. */
  readonly #sentAt: number[] = [];
  #size = 1;

  constructor(settings: PeerSettings) {
    this.#settings = settings;
  }

  get isOpen(): boolean {
    return this.#sentAt.length < this.#size;
  }

  sent(): void {
    this.#sentAt.push(performance.now());
  }

  confirmed(frames: number): void {
    const { slowConfirmationMs, unconfirmedFramesMax } = this.#settings;
    for (const sentAt of this.#sentAt.splice(0, frames)) {
      const wasSlow = performance.now() - sentAt > slowConfirmationMs;
      const wanted = wasSlow ? Math.ceil(this.#size / 2) : this.#size + 1;
      this.#size = Math.min(wanted, unconfirmedFramesMax);
    }
  }
}
