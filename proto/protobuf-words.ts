// Caches decoded strings. Most strings in a log repeat (content types, users, producers), and protobufjs would rebuild
// each.
import protobuf from 'protobufjs/minimal.js';

/** The longest decoded string that is cached. Longer ones rarely repeat. */
const wordLengthMax = 64;
const placesMax = 256;

/** A cache of decoded strings, one per hash slot. ASCII only, so that characters can be compared with bytes. */
const words = new Array<string>(placesMax).fill('');

const readAnew = protobuf.Reader.prototype.stringVerify;

protobuf.Reader.prototype.stringVerify = function readWord(this: protobuf.Reader): string {
  const before = this.pos;
  const length = this.size();
  const start = this.pos;
  const isWord = length > 0 && length <= wordLengthMax && start + length <= this.len;
  const place = isWord ? placeOf(this.buf, start, length) : 0;
  if (isWord && isAt(this.buf, start, length, words[place]!)) {
    this.pos = start + length;
    return words[place]!;
  }
  this.pos = before;
  const text = readAnew.call(this);
  if (isWord && text.length === length) words[place] = text;
  return text;
};

// protobufjs writes half of a surrogate pair as bytes that it refuses to read, and one such entry would make a log unreadable.
// Callers refuse such text with an error. This is the safety net: it writes U+FFFD instead.
for (const { prototype } of [protobuf.BufferWriter, protobuf.Writer]) {
  const write = prototype.string;
  prototype.string = function writeWellFormed(this: protobuf.Writer, text: string) {
    const start = this.pos;
    write.call(this, text);
    // Short ASCII text takes one byte per character plus its length, and skips the slower check.
    if (this.pos - start === text.length + 1 || text.isWellFormed()) return this;
    this.pos = start;
    return write.call(this, text.toWellFormed());
  };
}

function placeOf(bytes: Uint8Array, start: number, length: number): number {
  return (bytes[start]! + bytes[start + length - 1]! * 31 + length * 7) % placesMax;
}

function isAt(bytes: Uint8Array, start: number, length: number, word: string): boolean {
  if (word.length !== length) return false;
  for (let i = 0; i < length; i++) if (word.charCodeAt(i) !== bytes[start + i]) return false;
  return true;
}
