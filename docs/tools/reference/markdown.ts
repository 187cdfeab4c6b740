/** Escapes characters that are Markdown syntax or end a table cell. */
export const prose = (text: string): string =>
  text.replace(/[*|<\\]/g, '\\$&').replaceAll('\n', ' ');

export const code = (text: string): string => `\`${text.replaceAll('|', '\\|')}\``;

/** Cells are Markdown. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** A link to the section of the same page that has this heading. */
export const sectionLink = (heading: string, text = heading): string =>
  `[${text}](#${heading.toLowerCase().replaceAll(' ', '-')})`;

export const sectionLinks = (headings: readonly string[]): string =>
  headings.map((heading) => sectionLink(heading)).join(', ');

/** Paragraphs, lists and tables with empty lines between. */
export const page = (...blocks: readonly string[]): string => `${blocks.join('\n\n')}\n`;
