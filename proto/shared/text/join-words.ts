/** Joins words as a sentence does: `a, b and c`. */
export function joinWords(words: readonly (string | number)[]): string {
  if (words.length < 2) {
    return words.join('');
  }
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

const listedMax = 8;

/** Lists names as `n1, n2 and n3`. A long list ends with the number of the other names. */
export function listText(names: readonly (string | number)[]): string {
  const listed =
    names.length > listedMax
      ? [...names.slice(0, listedMax), `${names.length - listedMax} more`]
      : names;
  return joinWords(listed);
}
