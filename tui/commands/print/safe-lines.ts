import { safeText } from './safe-text.ts';

const lineOrTab = /(\n|\t)/;

/** Like `safeText`, but keeps line feeds and tabs. */
export function safeLines(text: string): string {
  return text
    .split(lineOrTab)
    .map((piece) => (lineOrTab.test(piece) ? piece : safeText(piece)))
    .join('');
}
