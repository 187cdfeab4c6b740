// Prints advice. A command on its own line is safe to run at once. Any other follows the step that
// must come first.

import { followedBy } from '../../../proto/diagnosis/advice.ts';
import type { Advice, Command } from '../../../proto/diagnosis/cause-row.ts';
import { writeCommand } from '../../text/command-line.ts';
import type { CommandContext } from '../command.ts';
import { targetOf } from '../connection/target-of.ts';

/** Advice as a command prints it in JSON. */
export interface PrintedAdvice {
  /** The commands that only look. */
  readonly look: readonly string[];
  readonly advice: string;
  /** The repair, if it is safe to run now. */
  readonly next?: string;
  /** The repair, if the advice must be followed first. */
  readonly afterRepair?: string;
  /** The one command that a script should run. */
  readonly command: string | undefined;
}

/** Writes an advised command. Its first two words are its name. The third is an argument. */
export function commandLine(context: CommandContext, words: Command): string {
  const firstOption = words.findIndex((word, index) => index > 2 && word.startsWith('--'));
  const end = firstOption < 0 ? words.length : firstOption;
  const name = words.slice(0, 2).join(' ');
  return writeCommand(targetOf(context), name, words.slice(2, end), words.slice(end));
}

export function printedAdvice(
  { look, alsoLook, text, repair }: Advice,
  context: CommandContext,
): PrintedAdvice {
  const looks = [look, alsoLook]
    .filter((words) => words !== undefined)
    .map((words) => commandLine(context, words));
  const line = repair && commandLine(context, repair.command);
  return {
    look: looks,
    advice: text,
    ...(line && (repair.isSafe ? { next: line } : { afterRepair: line })),
    command: repair?.isForScripts ? line : looks[0],
  };
}

export function adviceLines({ look, advice, next, afterRepair }: PrintedAdvice): string[] {
  const lines = [...look, afterRepair ? followedBy(advice, afterRepair) : advice, next ?? ''];
  return lines.filter((line) => line !== '');
}
