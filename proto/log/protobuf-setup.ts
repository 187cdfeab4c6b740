// Sets up protobufjs for the log and for the messages between nodes.
import protobuf from 'protobufjs/minimal.js';

// Offsets and times are safe integers. Without `Long`, protobufjs decodes 64-bit fields to plain
// numbers.
protobuf.util.Long = null as never;
protobuf.configure();

// protobufjs writes half of a surrogate pair as bytes that it refuses to read. One such entry would
// make a log unreadable. Callers refuse such text with an error. This patch is the safety net: it
// writes U+FFFD instead.
for (const { prototype } of [protobuf.BufferWriter, protobuf.Writer]) {
  const write = prototype.string;
  prototype.string = function writeWellFormed(this: protobuf.Writer, text: string) {
    const start = this.pos;
    write.call(this, text);
    // Short ASCII text takes one byte per character plus its length, and skips the slower check.
    if (this.pos - start === text.length + 1 || text.isWellFormed()) {
      return this;
    }
    this.pos = start;
    return write.call(this, text.toWellFormed());
  };
}
