import { createInterface } from 'node:readline/promises';
import { safeLines } from '../../tui/text/safe-text.ts';
import { PreflightError } from './errors.ts';

/** Prints a line about one server. */
export function printForServer({ name }: { readonly name: string }, text: string): void {
  console.log(safeLines(`${name}: ${text}`));
}

/** Joins the names of servers for a sentence. */
export const namesOf = (servers: readonly { readonly name: string }[]): string =>
  servers.map(({ name }) => name).join(', ');

/**
 * Asks a question, unless `isYes`. With `word`, only that word counts as yes.
 * @throws PreflightError if the answer is not yes
 */
export async function confirm(question: string, isYes: boolean, word?: string): Promise<void> {
  if (isYes) {
    return;
  }
  if (!process.stdin.isTTY) {
    throw new PreflightError(`${question}\nWithout a terminal, this needs --yes.`);
  }

  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  const choice = word === undefined ? ' [y/N] ' : `\nTo go on, type ${word}: `;
  const answer = await prompt.question(safeLines(`${question}${choice}`)).catch(() => '');
  prompt.close();

  const isAgreed = word === undefined ? /^y(es)?$/i.test(answer.trim()) : answer.trim() === word;
  if (!isAgreed) {
    throw new PreflightError('Nothing was changed.');
  }
}
