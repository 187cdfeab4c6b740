// Shortens the sentence of a finding for a pane that already shows the title of its cause.

/** The starts of sentences that mix their title with a fact, and their shorter forms. */
const mixedStarts = [
  [/^Rate limit (\S+) is used up/, 'at most $1'],
  [/^Dead letters cannot move to/, 'target'],
  [/^A key is at its limit of /, ''],
  [/^(Key ".*") is at its limit of/s, '$1 has'],
] as const;

/** The words of a text, in lower case and without a final s. */
const stemsOf = (text: string): string[] => text.toLowerCase().replace(/s\b/g, '').split(' ');

/** Removes the first clause of a sentence if it only repeats the title. */
export function withoutTitle(sentence: string, title: string): string {
  const mixed = mixedStarts.find(([start]) => start.test(sentence));
  if (mixed) {
    return sentence.replace(mixed[0], mixed[1]);
  }

  const [start, clause = ''] = /^(.+?)(?: yet)?[:,] (?:so )?/.exec(sentence) ?? [];
  const known = stemsOf(title);
  const isRepeated = start !== undefined && stemsOf(clause).every((stem) => known.includes(stem));
  return isRepeated ? sentence.slice(start.length) : sentence;
}

/** Starts a shortened sentence with a capital. A first word that may be a name stays as it is. */
export const withCapital = (text: string): string =>
  /^(a|about|all|at|partition|refuses|sends|target|the|they) /.test(text)
    ? text[0]!.toUpperCase() + text.slice(1)
    : text;
