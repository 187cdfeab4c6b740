import type { InputOf } from '../../core/partition/partition-input.ts';

type Publish = InputOf<'publish'>;

/** A larger request is worth a step of its own, which runs while the disk is busy. */
const smallMax = { messages: 4, bytes: 4_096 };
const heldMax = 256;

/**
 * Small sends that arrive while their partition waits for the disk. They could not be written
 * before that write ends, so they wait here, and then share one step of the core, one batch of the
 * log and one commit.
 */
export class GatheredSends {
  readonly #tell: (input: InputOf<'publishAll'>) => void;
  readonly #held: Publish[] = [];
  /** Whether the latest request was a send. */
  #wasSend = false;

  constructor(tell: (input: InputOf<'publishAll'>) => void) {
    this.#tell = tell;
  }

  /**
   * Holds a request if it is a small send that follows another during a write. Returns whether it
   * did.
   */
  hold(request: { readonly type?: unknown }, id: number, isWriting: boolean): boolean {
    const followsSend = this.#wasSend;
    this.#wasSend = request.type === 'publish';
    if (!(isWriting && followsSend && this.#wasSend) || this.#held.length >= heldMax) {
      return false;
    }
    const { messages } = request as Publish;
    const isSmall = messages.every(
      ({ message }, at) =>
        at < smallMax.messages && (message.payload?.length ?? 0) <= smallMax.bytes,
    );
    if (isSmall) {
      this.#held.push({ ...(request as Publish), id });
    }
    return isSmall;
  }

  /**
   * Gives the held sends to the core. Call it before any other request, so that the order stays.
   */
  passOn(): void {
    const requests = this.forget();
    if (requests.length > 0) {
      this.#tell({ type: 'publishAll', requests });
    }
  }

  /** Drops the held sends, and returns them. The caller refuses their requests. */
  forget(): Publish[] {
    return this.#held.splice(0);
  }
}
