import type { InputOf } from '../../core/partition/input-and-effect-types.ts';

type Publish = InputOf<'publish'>;

/** A larger request is worth a step of its own, which runs while the disk is busy. */
const smallMax = { messages: 4, bytes: 4_096 };
const heldMax = 256;

/**
 * Small sends that arrive while their partition waits for the disk. They could not be written
 * before that write ends, so they wait here, and then share one step of the core, one batch of the
 * log and one commit.
 */
export class SmallPublishBatcher {
  readonly #notify: (input: InputOf<'publishAll'>) => void;
  readonly #held: Publish[] = [];
  /** Whether the latest request was a send. */
  #wasSend = false;

  constructor(notify: (input: InputOf<'publishAll'>) => void) {
    this.#notify = notify;
  }

  /**
   * Holds a request if it is a small send that follows another during a write. Returns whether it
   * did.
   */
  hold(request: { readonly type?: unknown }, id: number, isWriting: boolean): boolean {
    const isSend = request.type === 'publish';
    const followsSend = this.#wasSend;
    this.#wasSend = isSend;

    const mayWait = isWriting && isSend && followsSend;
    if (!mayWait || this.#held.length >= heldMax) {
      return false;
    }

    const send = request as Publish;
    if (!isSmall(send)) {
      return false;
    }

    this.#held.push({ ...send, id });
    return true;
  }

  /**
   * Gives the held sends to the core. Call it before any other request, so that the order stays.
   */
  passOn(): void {
    const requests = this.forget();
    if (requests.length > 0) {
      this.#notify({ type: 'publishAll', requests });
    }
  }

  /** Drops the held sends, and returns them. The caller refuses their requests. */
  forget(): Publish[] {
    return this.#held.splice(0);
  }
}

function isSmall({ messages }: Publish): boolean {
  return (
    messages.length <= smallMax.messages &&
    messages.every(({ message }) => (message.payload?.length ?? 0) <= smallMax.bytes)
  );
}
