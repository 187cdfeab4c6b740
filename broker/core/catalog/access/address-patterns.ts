// Compares address patterns with addresses and filters. All levels here are those of MQTT names.
import { isAddressPattern } from '../../../../proto/shared/text/topics/grant-address-pattern.ts';
import type { Levels } from '../../routing/topic-filter.ts';

interface Pattern {
  readonly pattern: string;
}

interface Caller {
  readonly user: string;
  readonly client?: string | undefined;
}

/**
 * Caches the levels of each grant's address pattern, because permissions are checked for every
 * message.
 */
const levelsByGrant = new WeakMap<Pattern, Levels | null>();

const splitPattern = ({ pattern }: Pattern) =>
  isAddressPattern(pattern) ? pattern.split('/') : null;

/** The levels of a grant's address pattern, with its placeholders. Null for a name or a prefix. */
export function patternLevels(grant: Pattern): Levels | null {
  return levelsByGrant.getOrInsertComputed(grant, splitPattern);
}

/**
 * Fills in the placeholders of one level. Undefined if a name is missing, or would act as a
 * wildcard or a separator.
 */
function filledIn(level: string, { user, client = '' }: Caller): string | undefined {
  if (!level.includes('%')) {
    return level;
  }
  if (level.includes('%u') && !isLiteral(user)) {
    return undefined;
  }
  if (level.includes('%c') && !isLiteral(client)) {
    return undefined;
  }
  return level === '%u'
    ? user
    : level.replace(/%[uc]/g, (found) => (found === '%u' ? user : client));
}

const isLiteral = (name: string) => name !== '' && !/[/+#*]/.test(name);

/** Whether a pattern matches an address, or every address that a filter matches. */
export function patternCovers(pattern: Levels, caller: Caller, wanted: Levels): boolean {
  for (let at = 0; at < pattern.length; at++) {
    const level = pattern[at]!;
    if (level === '#') {
      return true;
    }
    if (at >= wanted.length || wanted[at] === '#') {
      return false;
    }
    if (level !== '+' && filledIn(level, caller) !== wanted[at]) {
      return false;
    }
  }
  return pattern.length === wanted.length;
}

/**
 * The filter that matches the addresses which both a pattern and a filter match. Undefined if there
 * are none. Levels after a `#` are ignored, so the result may match more than such a filter.
 */
export function intersectFilter(
  pattern: Levels,
  caller: Caller,
  filter: Levels,
): Levels | undefined {
  const levels = pattern.map((level) => filledIn(level, caller));
  if (!levels.every((level) => level !== undefined)) {
    return undefined;
  }
  const common: string[] = [];
  for (let at = 0; at < Math.max(levels.length, filter.length); at++) {
    const own = levels[at];
    const other = filter[at];
    if (own === '#') {
      return [...common, ...filter.slice(at)];
    }
    if (other === '#') {
      return [...common, ...levels.slice(at)];
    }
    if (
      own === undefined ||
      other === undefined ||
      (own !== other && own !== '+' && other !== '+')
    ) {
      return undefined;
    }
    common.push(own === '+' ? other : own);
  }
  return common;
}
