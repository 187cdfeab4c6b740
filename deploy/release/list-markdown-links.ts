import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Reads a Markdown file without its blocks of code. */
export const withoutSamples = (document: string): string =>
  readFileSync(document, 'utf8').replace(/^ *```[\s\S]*?^ *```/gm, '');

/** The targets of a document's links and pictures, as paths like that of the document. */
export function linksOf(document: string): string[] {
  const links = withoutSamples(document).matchAll(/\]\((?![a-z]+:)([^)#]*)([^)]*)/g);
  return [...links].map(
    ([, file, anchor]) => (file ? join(dirname(document), file) : document) + anchor,
  );
}
