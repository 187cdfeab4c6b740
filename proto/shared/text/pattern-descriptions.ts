// The patterns of names and ids in words, because a regular expression helps nobody who mistyped.
import { limits } from '../../limits.ts';
import { mosquittoHashPattern, mosquittoHashRule } from './mosquitto-hash.ts';

export const contextNamePattern = '^[A-Za-z0-9._:@-]{1,128}$';
export const nodeNamePattern = '^[A-Za-z0-9._-]{1,64}$';
export const granteePattern = `^\\*$|${limits.usernamePattern}`;

interface NameRule {
  readonly noun: string;
  readonly lengthMax: number;
  /** The characters that are allowed besides letters and digits, with `-` last. */
  readonly signs: string;
  /** The end of the rule's sentence. */
  readonly more?: string;
}

const resource: NameRule = { noun: 'name', lengthMax: limits.nameLengthMax, signs: '._-' };
const user: NameRule = { noun: 'user name', lengthMax: limits.usernameLengthMax, signs: '._@:-' };

const nameRules = new Map<string, NameRule>([
  [limits.namePattern, resource],
  [limits.topicPattern, resource],
  [limits.grantPattern, { ...resource, more: ', with an optional * at its end' }],
  [limits.usernamePattern, user],
  [granteePattern, { ...user, more: ', or only * for every user' }],
  [nodeNamePattern, { ...resource, noun: 'node name', lengthMax: 64 }],
  [contextNamePattern, { ...user, noun: 'context name', lengthMax: 128 }],
]);

const messageId = '^(0|[1-9][0-9]{0,3})-(0|[1-9][0-9]{0,15})$';

/** The rules of the REST API's other patterns. A test checks that none is missing. */
const otherRules = new Map([
  [mosquittoHashPattern, `must be ${mosquittoHashRule}`],
  [messageId, 'must be a message id, such as 7-1234'],
  [
    `${messageId}|^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`,
    'must be a message id, such as 7-1234, or a UUID',
  ],
  ['^[\\x20-\\x7e]*$', 'must have only printable ASCII characters'],
  ['^[A-Za-z0-9_-]+$', 'must have only letters, digits, _ and -'],
  ['^[A-Za-z0-9_-]{1,64}$', 'must be the id of a token, as the list of tokens shows it'],
  ['^[0-9a-f]{8}$', 'must be the id of a cause, which has 8 hexadecimal digits'],
]);

const charactersText = ({ lengthMax, signs, more = '' }: NameRule): string =>
  `1 to ${lengthMax} characters: English letters, digits and signs (${[...signs].join(' ')})${more}`;

/** Rewrites a validator's `must match pattern "…"` in words. Any other message stays. */
export function withPatternInWords(message: string): string {
  const [, pattern = ''] = /^must match pattern "(.*)"$/s.exec(message) ?? [];
  const rule = nameRules.get(pattern);
  return rule ? `must have ${charactersText(rule)}` : (otherRules.get(pattern) ?? message);
}

/** A sentence for each invalid field, after a space. */
export const issuesText = (issues: readonly { path: string; message: string }[]): string =>
  issues.map(({ path, message }) => ` ${path.replace(/^\/body\//, '')} ${message}.`).join('');

/**
 * Explains why a name is invalid, and suggests a similar one. Undefined if the name is valid, or if
 * the pattern is not that of a name.
 */
export function nameProblem(pattern: string, name: string): string | undefined {
  const rule = nameRules.get(pattern);
  if (rule === undefined || new RegExp(pattern).test(name)) {
    return undefined;
  }
  if (name === '.' || name === '..') {
    return `A ${rule.noun} cannot be "${name}". Add a letter or a digit.`;
  }

  const similar = similarName(name, rule);
  const suggestion = new RegExp(pattern).test(similar) ? ` Try "${similar}".` : '';
  return `A ${rule.noun} has ${charactersText(rule)}.${suggestion}`;
}

/** A name without its accents, and with `-` for other signs. Empty if that would lose letters. */
function similarName(name: string, { lengthMax, signs }: NameRule): string {
  // A long text or a URL was pasted by mistake, and may hold a secret.
  if (name.length > lengthMax || name.includes('://')) {
    return '';
  }

  const plain = name.normalize('NFKD').replace(/\p{M}/gu, '');
  const words = plain.match(new RegExp(`[\\p{L}\\d${signs}]+`, 'gu')) ?? [];
  return words.join('-');
}
