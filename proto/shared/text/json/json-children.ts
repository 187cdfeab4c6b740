// Splits valid JSON into its fields or items. It checks nothing, which makes it several times as
// fast as `JsonReader`.
import type { Steps } from '../../stepwise-work.ts';
import { stepBytes, stringText } from './json-reader.ts';
import { trimmedJson } from './json-scan.ts';

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const openList = 0x5b;
const closeList = 0x5d;
const openObject = 0x7b;
const closeObject = 0x7d;

/** The progress of a scan through a list or object. */
interface Scan {
  at: number;
  /** The number of inner lists and objects that are open. */
  depth: number;
  isInString: boolean;
  /**
   * The positions of its own brackets, commas and colons. The names and values lie between them.
   */
  readonly delimiters: number[];
}

/**
 * The first `max` fields of an object, or items of a list. An item has the name `*`, and a very
 * long name may be cut.
 */
export function* childrenOf(
  json: Uint8Array,
  max: number,
): Steps<[name: string, value: Uint8Array][]> {
  const isList = json[0] === openList;
  const partsOfChild = isList ? 1 : 2;
  const delimiters = [0];
  const delimitersMax = 1 + max * partsOfChild;
  const scan: Scan = { at: 1, depth: 0, isInString: false, delimiters };
  while (scan.at < json.length && delimiters.length < delimitersMax) {
    yield;
    scanOneStep(json, scan, delimitersMax);
  }
  const partAt = (index: number) =>
    trimmedJson(json.subarray(delimiters[index]! + 1, delimiters[index + 1]));
  const children: [string, Uint8Array][] = [];
  for (let index = 0; index + partsOfChild < delimiters.length; index += partsOfChild) {
    const value = partAt(index + partsOfChild - 1);
    if (value.length > 0) {
      children.push([isList ? '*' : stringText(partAt(index), stepBytes), value]);
    }
  }
  return children;
}

function scanOneStep(json: Uint8Array, scan: Scan, delimitersMax: number): void {
  const until = Math.min(json.length, scan.at + stepBytes);
  while (scan.at < until && scan.delimiters.length < delimitersMax) {
    const byte = json[scan.at]!;
    if (byte === quote) {
      scan.isInString = !scan.isInString;
    } else if (byte === backslash) {
      scan.at += 1;
    } else if (!scan.isInString) {
      passByte(byte, scan);
    }
    scan.at += 1;
  }
}

/** Records a byte that is outside of all strings. */
function passByte(byte: number, scan: Scan): void {
  const isClosing = byte === closeList || byte === closeObject;
  if (scan.depth === 0 && (isClosing || byte === comma || byte === colon)) {
    scan.delimiters.push(scan.at);
  } else if (isClosing) {
    scan.depth -= 1;
  } else if (byte === openList || byte === openObject) {
    scan.depth += 1;
  }
}
