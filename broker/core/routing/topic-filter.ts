import { limits } from '../../../proto/limits.ts';
import {
  addressOfName,
  firstLevel,
  nameOfAddress,
  reservedTopic,
  topicOfMqttFilter,
} from '../../../proto/shared/text/topics/mqtt-names.ts';

/** The topic filter wildcard for exactly one level. Users may also write `+`. */
export const oneLevel = '*';
/** The topic filter wildcard for zero or more levels. */
export const anyLevels = '#';

/**
 * Prefix of the logged address of a private topic's message. No topic name can begin with it, and a
 * filter that begins with a wildcard does not match it. The prefix is in the log so that a replay
 * gives the same result whatever the catalog says by then. That is why a topic's privacy changes
 * only when it is adopted (broker/core/topics/adopted-topic-privacy.ts).
 */
const privatePrefix = '$';

/**
 * An extra first level that lets the leading wildcard of the rest of a filter match private topics
 * too. Only the broker adds it: `parseFilter` refuses it. A prefix such as `shop.*` may follow it,
 * and matches the private topics whose names begin so.
 */
export const evenPrivate = '$*';

export function withPrivatePrefix(address: string): string {
  return privatePrefix + address;
}

/** Strips the internal prefix of private topics, giving the address as its publisher wrote it. */
export function withoutPrivatePrefix(address: string): string {
  return address.startsWith(privatePrefix) ? address.slice(privatePrefix.length) : address;
}

/** The slash-separated segments of a topic filter or address. Never empty. */
export type Levels = readonly string[];

/** Control characters and lone surrogates. No address or filter contains them. */
const unprintable = /[\p{Cc}\p{Cs}]/u;
/** The most `#` in one filter. Each one adds to the work for every level of an address. */
const anyLevelsMax = 8;

/**
 * Whether messages can be published to this address. Its levels may be empty, and contain anything
 * but `+` and `#`.
 */
export function isAddress(text: string): boolean {
  if (!fitsLimits(text) || text.includes('+') || text.includes(anyLevels)) {
    return false;
  }
  if (!text.startsWith(reservedTopic)) {
    return true;
  }
  // Otherwise a message to `@mqtt/home` would reach MQTT clients as a message of the topic `home`.
  const name = nameOfAddress(text);
  return (
    name !== '' && addressOfName(name) === text && !['$SYS', '$share'].includes(firstLevel(name))
  );
}

/**
 * Parses a filter into canonical form, in which filters that differ only in the order of adjacent
 * wildcards are equal.
 */
export function parseFilter(text: string): Levels | undefined {
  if (!fitsLimits(text)) {
    return undefined;
  }
  const levels = canonical(text.split('/'));
  if (levels.some((level) => level.length > 1 && /[*+#]/.test(level))) {
    return undefined;
  }
  return levels.filter((level) => level === anyLevels).length > anyLevelsMax ? undefined : levels;
}

/**
 * Converts an MQTT filter to one or two canonical filters, or returns undefined if it is invalid.
 * They may match too much: a level with a literal `*` becomes a wildcard, and a leading wildcard
 * also matches names that begin with `$`.
 */
export function canonicalFiltersOf(mqttFilter: string): string[] | undefined {
  const any = mqttFilter.indexOf(anyLevels);
  if (mqttFilter === '' || (any >= 0 && any !== mqttFilter.length - 1)) {
    return undefined;
  }
  const stored =
    topicOfMqttFilter(mqttFilter) === undefined ? mqttFilter : addressOfName(mqttFilter);
  if (!fitsLimits(stored)) {
    return undefined;
  }
  const widened = stored
    .split('/')
    .map((level) => (level.includes(oneLevel) && !/[+#]/.test(level) ? oneLevel : level));
  const levels = parseFilter(formatLevels(widened));
  if (levels === undefined) {
    return undefined;
  }
  const filter = formatLevels(levels);
  return levels[0] === oneLevel ? [filter, `${reservedTopic}/${filter}`] : [filter];
}

/**
 * The error for an address without a topic: either the address is invalid, or the topic does not
 * exist.
 */
export function topicRefusal(address: string): 'invalid_address' | 'topic_not_found' {
  return isAddress(address) ? 'topic_not_found' : 'invalid_address';
}

export function formatLevels(levels: Levels): string {
  return levels.join('/');
}

/**
 * The topic that a filter names. Undefined if it begins with a wildcard and so covers all present
 * and future topics.
 */
export function topicOfFilter(filter: Levels): string | undefined {
  const [first] = filter;
  return first === oneLevel || first === anyLevels || first === evenPrivate ? undefined : first;
}

/**
 * Whether an address or filter begins with a topic, is printable, and has neither too many bytes
 * nor levels.
 */
function fitsLimits(text: string): boolean {
  if (text === '' || text[0] === '/' || unprintable.test(text)) {
    return false;
  }
  // A short text cannot reach either limit.
  if (text.length < limits.addressLevelsMax) {
    return true;
  }
  const bytes = new TextEncoder().encode(text).length;
  return bytes <= limits.addressBytesMax && text.split('/').length <= limits.addressLevelsMax;
}

/**
 * Normalises a topic filter: adjacent wildcards become their `*`s and then at most one `#`. It
 * matches the same addresses with less work.
 */
function canonical(levels: Levels): Levels {
  const result: string[] = [];
  let hasAny = false;
  const endRun = () => {
    if (hasAny) {
      result.push(anyLevels);
    }
    hasAny = false;
  };
  for (const part of levels) {
    if (part === anyLevels) {
      hasAny = true;
    } else if (part === '+' || part === oneLevel) {
      result.push(oneLevel);
    } else {
      endRun();
      result.push(part);
    }
  }
  endRun();
  return result;
}
