import protobuf from 'protobufjs/minimal.js';

/** The longest decoded string that is cached. Longer ones rarely repeat. */
const wordLengthMax = 64;
const slotsMax = 256;

/**
 * A cache of decoded strings, one per hash slot. ASCII only, so that characters can be compared
 * with bytes.
 */
const words = new Array<string>(slotsMax).fill('');

/**
 * A reader that caches decoded strings. Most strings in a log repeat: content types, users and
 * producers.
 */
export class StringCachingReader extends protobuf.Reader {
  override stringVerify(): string {
    const before = this.pos;
    const length = this.size();
    const start = this.pos;
    const isWord = length > 0 && length <= wordLengthMax && start + length <= this.len;
    const slot = isWord ? slotOf(this.buf, start, length) : 0;
    if (isWord && isAt(this.buf, start, length, words[slot]!)) {
      this.pos = start + length;
      return words[slot]!;
    }
    this.pos = before;
    const text = super.stringVerify();
    if (isWord && text.length === length) {
      words[slot] = text;
    }
    return text;
  }
}

function slotOf(bytes: Uint8Array, start: number, length: number): number {
  return (bytes[start]! + bytes[start + length - 1]! * 31 + length * 7) % slotsMax;
}

function isAt(bytes: Uint8Array, start: number, length: number, word: string): boolean {
  if (word.length !== length) {
    return false;
  }
  for (let i = 0; i < length; i++) {
    if (word.charCodeAt(i) !== bytes[start + i]) {
      return false;
    }
  }
  return true;
}
