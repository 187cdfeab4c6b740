/** Whether a line of formatted source is a comment, or a part of one. */
export const isComment = (line: string): boolean => /^\s*(?:\/\/|\/\*|\*(?:\/| |$))/.test(line);

/**
 * A table is a list or object that a file declares as a constant. It ends at the next bracket that
 * is not indented.
 */
const table = /^(?:export )?const [^=\n]+ = [[{]\n[\s\S]*?^[\]}].*\n/gm;

/** The lines of a formatted file that count towards its limit: all but comments and tables. */
export function countedLines(text: string): number {
  const lines = text.replace(table, '').trimEnd().split('\n');
  return lines.filter((line) => !isComment(line)).length;
}
