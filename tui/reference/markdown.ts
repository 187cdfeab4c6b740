/** Escapes characters that are Markdown syntax or end a table cell. */
export const prose = (text: string): string =>
  text.replace(/[*|<\\]/g, '\\$&').replaceAll('\n', ' ');

export const code = (text: string): string => `\`${text.replaceAll('|', '\\|')}\``;

/** Cells are Markdown. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** Links to the sections of the same page that have these headings. */
export const sectionLinks = (headings: readonly string[]): string =>
  headings
    .map((heading) => `[${heading}](#${heading.toLowerCase().replaceAll(' ', '-')})`)
    .join(', ');

/** Paragraphs, lists and tables with empty lines between. */
export const page = (...blocks: readonly string[]): string => `${blocks.join('\n\n')}\n`;
