import { type SipKey, sipHash } from '../../packed/sip-hash.ts';

/**
 * The contents of a lease token: all that an ack or nack needs, so a later leader can accept it. A
 * SipHash MAC prevents forgery, and is cheap enough for 60,000 tokens a second.
 */
export interface LeaseClaim {
  readonly group: number;
  readonly offset: number;
  /** The offset after the group's previous message. An ack covers the range from here. */
  readonly from: number;
  readonly size: number;
  readonly attempt: number;
  readonly leaderEpoch: number;
  /**
   * A number that tells this lease from all others, and binds it to its message. See
   * lease-nonce.ts.
   */
  readonly nonce: number;
}

/** A decoded lease token: the delivery that it identifies, and the partition that issued it. */
export interface LeaseToken {
  readonly partition: number;
  readonly claim: LeaseClaim;
}

const fields = 8;
const words = new Array<number>(fields * 2 + 2).fill(0);
words[fields * 2 + 1] = (fields * 8) << 24;

/** The length of the MAC in hexadecimal digits. */
const tagLength = 16;
/** The most decimal digits of a safe integer. */
const digitsMax = 16;

function tagOf(
  key: SipKey,
  { partition, claim }: LeaseToken,
): readonly [low: number, high: number] {
  setWord(0, claim.group);
  setWord(2, claim.offset);
  setWord(4, claim.from);
  setWord(6, claim.size);
  setWord(8, claim.attempt);
  setWord(10, claim.leaderEpoch);
  setWord(12, claim.nonce);
  setWord(14, partition);
  return sipHash(key, words);
}

/** Writes a number into the MAC's input buffer as two 32-bit halves, at `index` and `index + 1`. */
function setWord(index: number, value: number): void {
  words[index] = value | 0;
  words[index + 1] = value < 0x100000000 ? 0 : Math.floor(value / 0x100000000);
  // The slow `%` is needed only for the few numbers that do not fit the low half.
  if (value >= 0x100000000) {
    words[index] = (value % 0x100000000) | 0;
  }
}

const hexDigits = Array.from('0123456789abcdef', (digit) => digit.charCodeAt(0));

/** Whether the text at `start` spells `word` as eight hexadecimal digits. Allocates no string. */
function isHex32(text: string, start: number, word: number): boolean {
  for (let i = 0; i < 8; i++) {
    if (text.charCodeAt(start + i) !== hexDigits[(word >>> (28 - i * 4)) & 15]) {
      return false;
    }
  }
  return true;
}

const zero = 48;
const nine = 57;
const dot = 46;

/**
 * A buffer for the characters of one token, which is written from its end. Joining strings takes
 * twice as long.
 */
const characters = new Uint8Array(fields * (digitsMax + 1) + tagLength);
const decoder = new TextDecoder();

/** Encodes a lease token as text: decimal numbers separated by dots, then the MAC. */
export function formatLease(key: SipKey, partition: number, claim: LeaseClaim): string {
  const [low, high] = tagOf(key, { partition, claim });
  let at = writeHex32(characters.length, low);
  at = writeHex32(at, high);
  at = writeField(at, claim.nonce);
  at = writeField(at, claim.leaderEpoch);
  at = writeField(at, claim.attempt);
  at = writeField(at, claim.size);
  at = writeField(at, claim.offset - claim.from);
  at = writeField(at, claim.offset);
  at = writeField(at, claim.group);
  at = writeField(at, partition);
  return decoder.decode(characters.subarray(at));
}

/** Writes eight hexadecimal digits before `end`, and returns their start. */
function writeHex32(end: number, word: number): number {
  for (let i = 0; i < 8; i++) {
    characters[end - 1 - i] = hexDigits[(word >>> (i * 4)) & 15]!;
  }
  return end - 8;
}

/**
 * Writes a safe integer and a dot before `end`, and returns their start. Large numbers are split to
 * fit 32 bits.
 */
function writeField(end: number, value: number): number {
  characters[end - 1] = dot;
  if (value < 1e9) {
    return writeDigits(end - 1, value, 1);
  }
  const billions = Math.floor(value / 1e9);
  return writeDigits(writeDigits(end - 1, value - billions * 1e9, 9), billions, 1);
}

/** Writes at least `width` decimal digits before `end`, and returns their start. */
function writeDigits(end: number, value: number, width: number): number {
  let at = end;
  for (let rest = value | 0; rest > 0 || end - at < width; rest = (rest / 10) | 0) {
    characters[--at] = zero + (rest % 10);
  }
  return at;
}

/** Parses a lease token and verifies its MAC. Undefined unless this cluster issued it. */
export function parseLease(key: SipKey, text: string): LeaseToken | undefined {
  const numbers: [number, number, number, number, number, number, number, number] = [
    0, 0, 0, 0, 0, 0, 0, 0,
  ];
  let index = 0;
  for (let field = 0; field < fields; field++) {
    const end = text.indexOf('.', index);
    const number = end < 0 ? undefined : parseNatural(text, index, end);
    if (number === undefined) {
      return undefined;
    }
    numbers[field] = number;
    index = end + 1;
  }
  const [partition, group, offset, distance, size, attempt, leaderEpoch, nonce] = numbers;
  if (distance > offset || text.length - index !== tagLength) {
    return undefined;
  }
  const token = {
    partition,
    claim: { group, offset, from: offset - distance, size, attempt, leaderEpoch, nonce },
  };
  const [low, high] = tagOf(key, token);
  return isHex32(text, index, high) && isHex32(text, index + 8, low) ? token : undefined;
}

/**
 * Parses a safe integer without sign or leading zeros, so that each number has only one spelling.
 */
function parseNatural(text: string, start: number, end: number): number | undefined {
  if (
    end === start ||
    end - start > digitsMax ||
    (text.charCodeAt(start) === zero && end - start > 1)
  ) {
    return undefined;
  }
  let value = 0;
  for (let index = start; index < end; index++) {
    const code = text.charCodeAt(index);
    if (code < zero || code > nine) {
      return undefined;
    }
    value = value * 10 + (code - zero);
  }
  return Number.isSafeInteger(value) ? value : undefined;
}
