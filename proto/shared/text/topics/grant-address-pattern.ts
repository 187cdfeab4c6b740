// Address patterns give permissions to a part of a topic. They are MQTT filters, in which `%u`
// stands for the user's name and `%c` for the MQTT client id.
import { limits } from '../../../limits.ts';
import { firstLevel, reservedTopic, topicOfName } from './mqtt-names.ts';

/** The user name that makes a grant apply to every user. */
export const everyUser = '*';

/**
 * Whether the pattern of a grant or token is meant as an address pattern, and not as a name or a
 * prefix.
 */
export const isAddressPattern = (pattern: string): boolean => /[/+#%]/.test(pattern);

/**
 * The topic that an address pattern belongs to. Undefined if its first level has a wildcard or a
 * placeholder.
 */
export function topicOfPattern(pattern: string): string | undefined {
  return /[+#]|%[uc]/.test(firstLevel(pattern)) ? undefined : topicOfName(pattern);
}

/** The name of the queue, topic or subscription whose deletion ends a grant for this pattern. */
export function nameOfPattern(pattern: string): string {
  return (isAddressPattern(pattern) && topicOfPattern(pattern)) || pattern;
}

/** Says what is wrong with an address pattern. Undefined if it is valid. */
export function addressPatternProblem(pattern: string): string | undefined {
  const levels = pattern.split('/');
  const { addressPatternBytesMax: bytesMax, addressLevelsMax: levelsMax } = limits;
  const checks: [applies: boolean, sentence: string][] = [
    [/[\p{Cc}\p{Cs}]/u.test(pattern), 'An address pattern has no control characters.'],
    [
      new TextEncoder().encode(pattern).length > bytesMax,
      `An address pattern has at most ${bytesMax} bytes.`,
    ],
    [levels.length > levelsMax, `An address pattern has at most ${levelsMax} levels.`],
    [
      pattern.includes('*'),
      'An address pattern has no *. Write + for one level, or # for all further levels.',
    ],
    [
      levels.some((level) => level.length > 1 && /[+#]/.test(level)),
      'The wildcards + and # must fill a whole level.',
    ],
    [levels.slice(0, -1).includes('#'), 'The wildcard # must be the last level.'],
    [
      /%(?![uc])/.test(pattern),
      'The only placeholders are %u for the user and %c for the client id.',
    ],
    [
      levels[0] === '$SYS' || levels[0] === '$share',
      `Permissions do not apply to ${levels[0]}. Name the topic itself.`,
    ],
    [
      levels[0] === reservedTopic,
      `Write the MQTT topic name without ${reservedTopic}/, such as /devices/#.`,
    ],
  ];
  return checks.find(([applies]) => applies)?.[1];
}

/** Says what is wrong with the pattern of a grant or token. Undefined if it is valid. */
export function grantPatternProblem(pattern: string): string | undefined {
  if (isAddressPattern(pattern)) {
    return addressPatternProblem(pattern);
  }
  if (new RegExp(limits.grantPattern).test(pattern)) {
    return undefined;
  }
  return 'Give a name, a prefix followed by *, or an address pattern such as fleet/%u/#.';
}
