// Prints advice. A command on its own line is safe to run at once. Any other follows the step that
// must come first.
import { followedBy } from '../../../proto/diagnosis/advice.ts';
import type { Advice, Command } from '../../../proto/diagnosis/cause-row.ts';
import { shellLine } from '../../text/shell-line.ts';
import type { CommandContext } from '../command.ts';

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

/**
 * Builds a command line that reaches the same broker as the running command. A name must be the
 * third word.
 */
export function commandLine({ common }: CommandContext, words: Command): string {
  const where = (['context', 'url', 'ca'] as const).flatMap((key) =>
    common[key] ? [`--${key}`, common[key]] : [],
  );
  const [noun, verb, name, ...rest] = words;
  if (!name?.startsWith('-')) {
    return shellLine(['chasqui', ...words, ...where]);
  }
  // Such a name would be read as an option. It must follow `--`, and all options must come before
  // that.
  const firstOption = rest.findIndex((word) => word.startsWith('--'));
  const options = firstOption < 0 ? [] : rest.splice(firstOption);
  return shellLine(['chasqui', noun!, verb!, ...options, ...where, '--', name, ...rest]);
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
