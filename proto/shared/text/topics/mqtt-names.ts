// Maps MQTT topic names to addresses. A name is its own address if its first level is a valid topic
// name.
import { limits } from '../../../limits.ts';

/**
 * The topic that holds all other MQTT names, such as `/devices/1`. No user can create a topic of
 * this name.
 */
export const reservedTopic = '@mqtt';

const reservedPrefix = `${reservedTopic}/`;
const topicName = new RegExp(limits.namePattern);

export function firstLevel(text: string): string {
  const end = text.indexOf('/');
  return end < 0 ? text : text.slice(0, end);
}

/** The topic that stores the messages of an MQTT topic name. */
export function topicOfName(name: string): string {
  const first = firstLevel(name);
  return topicName.test(first) ? first : reservedTopic;
}

/** The topic that an MQTT filter reads. Undefined if the filter begins with a wildcard. */
export function topicOfMqttFilter(filter: string): string | undefined {
  return filter[0] === '+' || filter[0] === '#' ? undefined : topicOfName(filter);
}

export function addressOfName(name: string): string {
  return topicOfName(name) === reservedTopic ? reservedPrefix + name : name;
}

export function nameOfAddress(address: string): string {
  return address.startsWith(reservedPrefix) ? address.slice(reservedPrefix.length) : address;
}

/**
 * Whether a valid MQTT filter matches a topic name. A leading wildcard does not match a name that
 * begins with `$`.
 */
export function matchesMqttFilter(filter: string, name: string): boolean {
  if (name[0] === '$' && filter[0] !== '$') {
    return false;
  }
  const wanted = filter.split('/');
  const levels = name.split('/');
  for (const [index, level] of wanted.entries()) {
    if (level === '#') {
      return true;
    }
    if (index >= levels.length || (level !== '+' && level !== levels[index])) {
      return false;
    }
  }
  return wanted.length === levels.length;
}

/** Splits `$share/group/filter`. Returns undefined for an ordinary filter. */
export function parseShare(
  text: string,
): { readonly group: string; readonly filter: string } | undefined {
  if (!text.startsWith('$share/')) {
    return undefined;
  }
  const [, group = '', ...levels] = text.split('/');
  return { group, filter: levels.join('/') };
}
