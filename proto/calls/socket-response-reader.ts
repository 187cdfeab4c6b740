import type { Delivery } from '../http/messages.ts';
import { FrameError } from './websocket-framing.ts';

/** A delivery whose payload is the stored bytes, whatever its content type. */
export type RawDelivery = Omit<Delivery, 'payload' | 'payloadBase64' | 'payloadText'> & {
  payload: Buffer;
};

const lineFeed = 10;

/**
 * Puts a response together from its parts, whose memory the caller may reuse.
 *
 * The response to a receive is *packed*. Its first line is the JSON of REST's response, in which
 * each `payload` is a size in bytes. The payloads follow that line, one after the other. So their
 * total size is known before they arrive, and each byte is copied only once.
 */
export class SocketResponseReader {
  /** The number of parts so far. */
  parts = 0;
  readonly #isPacked: boolean;
  /** The parts so far. In a packed response, only those before the end of its first line. */
  readonly #text: Buffer[] = [];
  #deliveries: RawDelivery[] = [];
  /** The buffer for all payloads. Undefined until the first line has ended. */
  #payloads: Buffer | undefined;
  #payloadBytesRead = 0;

  constructor(isPacked: boolean) {
    this.#isPacked = isPacked;
  }

  add(part: Buffer): void {
    this.parts += 1;
    if (this.#payloads !== undefined) {
      this.#payloadBytesRead += part.length;
      part.copy(this.#payloads, this.#payloadBytesRead - part.length);
      return;
    }

    const lineEnd = this.#isPacked ? part.indexOf(lineFeed) : -1;
    if (lineEnd < 0) {
      this.#text.push(Buffer.from(part));
      return;
    }

    this.#payloads = this.#readLine(part.subarray(0, lineEnd));
    this.#payloadBytesRead = part.length - lineEnd - 1;
    part.copy(this.#payloads, 0, lineEnd + 1);
  }

  /** The whole body of a refusal, or of a response that is not packed. */
  body(): Buffer {
    return this.#text.length === 1 ? this.#text[0]! : Buffer.concat(this.#text);
  }

  /** The deliveries of a whole packed response. @throws FrameError */
  deliveries(): RawDelivery[] {
    if (this.#payloads?.length !== this.#payloadBytesRead) {
      throw new FrameError('the payloads do not fit their sizes');
    }
    return this.#deliveries;
  }

  /** Parses the first line, and gives each delivery its piece of the buffer that it returns. */
  #readLine(lastPiece: Buffer): Buffer {
    const line = this.#text.length === 0 ? lastPiece : Buffer.concat([...this.#text, lastPiece]);
    const { messages } = JSON.parse(line.toString());

    let bytes = 0;
    for (const { payload: size } of messages) {
      bytes += size;
    }
    const payloads = Buffer.allocUnsafe(bytes);

    let at = 0;
    for (const message of messages) {
      const start = at;
      at += message.payload;
      message.payload = payloads.subarray(start, at);
    }
    this.#deliveries = messages;
    return payloads;
  }
}
