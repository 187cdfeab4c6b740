/** Quotes words and joins them into a shell command. */
export const shellLine = (words: readonly string[]): string => words.map(shellWord).join(' ');

export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
