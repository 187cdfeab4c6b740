/**
 * Matches a search text of name characters only. It is used as a substring, any other text as an
 * expression.
 */
const ofNames = /^[\w.-]*$/;
/**
 * The regular expressions allowed in a name search. `.*` is the only repetition, so matching stays
 * fast.
 */
const simple = /^(?:[\w.@-]|\.\*|\\\.|\||\^|\$)*$/;

/**
 * Compiles a filter for names, ignoring case: a substring, or an expression of text, `.`, `.*`,
 * `^`, `$` and `|`. A leading `!` negates it. Returns undefined for any other expression.
 */
export function nameMatcher(written: string): ((name: string) => boolean) | undefined {
  const isInverse = written.startsWith('!');
  const text = (isInverse ? written.slice(1) : written).replace(/^\/(.+)\/$/, '$1');
  if (!simple.test(text)) {
    return undefined;
  }
  const finds = ofNames.test(text) ? containing(text) : anyOf(text.split('|').map(inOrder));
  return isInverse && text !== '' ? (name) => !finds(name) : finds;
}

type Finds = (name: string) => boolean;

function containing(text: string): Finds {
  const wanted = text.toLowerCase();
  return (name) => name.toLowerCase().includes(wanted);
}

function anyOf(ways: readonly Finds[]): Finds {
  return (name) => ways.some((finds) => finds(name));
}

/**
 * Matches the pieces between `.*` from left to right, each at its earliest position. This needs no
 * backtracking.
 */
function inOrder(way: string): Finds {
  const expressions = way.split('.*').map((piece) => new RegExp(piece, 'gi'));
  return (name) => {
    let from = 0;
    return expressions.every((expression) => {
      expression.lastIndex = from;
      const isThere = expression.test(name);
      from = expression.lastIndex;
      return isThere;
    });
  };
}
