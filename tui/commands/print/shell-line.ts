/** Quotes words and joins them into a shell command. */
export const shellLine = (words: readonly string[]): string => words.map(quoted).join(' ');

function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
