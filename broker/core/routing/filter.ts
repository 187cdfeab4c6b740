import { limits } from '../../../proto/limits.ts';

/** The topic filter wildcard for exactly one level. Users may also write `+`. */
export const oneLevel = '*';
/** The topic filter wildcard for zero or more levels. */
export const anyLevels = '#';

/**
 * Prefix of the logged address of a private topic's message. No topic name can begin with it, and a filter that begins
 * with a wildcard does not match it. The mark is in the log so that a replay gives the same result whatever the catalog
 * says by then. That is why a topic's privacy cannot change.
 */
const privateMark = '$';

export function markPrivate(address: string): string {
  return privateMark + address;
}

/** Strips the internal prefix of private topics, giving the address as its publisher wrote it. */
export function withoutMark(address: string): string {
  return address.startsWith(privateMark) ? address.slice(privateMark.length) : address;
}

/** The slash-separated segments of a topic filter or address. Never empty. */
export type Levels = readonly string[];

/** A valid level of a topic address: printable characters except spaces, slashes, wildcards and lone surrogates. */
const level = /^[^\s/*+#\p{C}]+$/u;

/** Splits a path or address into levels. Undefined if it has an empty level or a wildcard, or exceeds the limits. */
export function parseAddress(text: string): Levels | undefined {
  return parseLevels(text, (part) => level.test(part));
}

/** Parses a filter into canonical form, in which filters that differ only in the order of adjacent wildcards are equal. */
export function parseFilter(text: string): Levels | undefined {
  const levels = parseLevels(
    text,
    (part) => part === '+' || part === oneLevel || part === anyLevels || level.test(part),
  );
  return levels && canonical(levels);
}

/** The error for an address without a topic: either the address is invalid, or the topic does not exist. */
export function topicRefusal(address: string): 'invalid_address' | 'topic_not_found' {
  return parseAddress(address) === undefined ? 'invalid_address' : 'topic_not_found';
}

export function formatLevels(levels: Levels): string {
  return levels.join('/');
}

/** The topic that a filter names. Undefined if it begins with a wildcard and so covers all present and future topics. */
export function topicOfFilter(filter: Levels): string | undefined {
  const [first] = filter;
  return first === oneLevel || first === anyLevels ? undefined : first;
}

function parseLevels(text: string, isLevel: (part: string) => boolean): Levels | undefined {
  if (new TextEncoder().encode(text).length > limits.addressBytesMax) return undefined;
  const levels = text.split('/');
  return levels.length <= limits.addressLevelsMax && levels.every(isLevel) ? levels : undefined;
}

/**
 * Normalises a topic filter: adjacent wildcards become their `*`s and then at most one `#`. It matches the same
 * addresses with less work.
 */
function canonical(levels: Levels): Levels {
  const result: string[] = [];
  let hasAny = false;
  const endRun = () => {
    if (hasAny) result.push(anyLevels);
    hasAny = false;
  };
  for (const part of levels) {
    if (part === anyLevels) hasAny = true;
    else if (part === '+' || part === oneLevel) result.push(oneLevel);
    else {
      endRun();
      result.push(part);
    }
  }
  endRun();
  return result;
}
