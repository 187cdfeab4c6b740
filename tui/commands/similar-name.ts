/**
 * Whether two names differ only in case and in one typo: a letter more, another letter, or two
 * letters swapped.
 */
export function isSimilarName(first: string, second: string): boolean {
  const a = first.toLowerCase();
  const b = second.toLowerCase();
  let at = 0;
  while (at < a.length && a[at] === b[at]) {
    at += 1;
  }
  const isSwapped = a.slice(at) === `${b[at + 1]}${b[at]}${b.slice(at + 2)}`;
  return (
    isSwapped ||
    [a.slice(at), a.slice(at + 1)].some((rest) => rest === b.slice(at) || rest === b.slice(at + 1))
  );
}
