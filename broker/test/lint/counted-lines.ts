const comment = /^\s*(?:\/\/|\/\*|\*(?:\/| |$))/;
const onlyBrackets = /^[\s()[\]{},;]*$/;

/**
 * Whether a line of formatted source counts towards the limits on files and functions. Comments,
 * blank lines and lines of only brackets do not.
 */
export const isCounted = (line: string): boolean => !comment.test(line) && !onlyBrackets.test(line);

/**
 * A table is a list or object that a file declares as a constant. It ends at the next bracket that
 * is not indented.
 */
const table = /^(?:export )?const [^=\n]+ = [[{]\n[\s\S]*?^[\]}].*\n/gm;

/** The number of counted lines in a formatted file, without its tables. */
export function countedLines(text: string): number {
  return text.replace(table, '').split('\n').filter(isCounted).length;
}
