/** Quotes words and joins them into a shell command. */
export const quoteCommand = (words: readonly string[]): string => words.map(quoteWord).join(' ');

/** A word that needs no quotes. zsh expands a word such as `=ls`, and fish expands `%self`. */
const plainWord = /^(?![=%])[\w@%+=:,./-]+$/;

/**
 * The characters that must stand outside single quotes. Inside them, fish reads `\'` and `\\` as
 * escapes.
 */
const outsideQuotes = /'|\\(?=['\\]|$)/g;

/** Quotes a word for sh, bash, zsh and fish. */
export const quoteWord = (word: string): string =>
  plainWord.test(word) ? word : `'${word.replace(outsideQuotes, "'\\$&'")}'`;
