// Prints advice. A command that stands alone in its line is safe to run at once. Any other has the
// step that must come first beside it.

import type { PermissionsQuery } from '../../../proto/http/users.ts';
import { commandLines, withoutPermission } from '../../../proto/shared/diagnosis/advice.ts';
import {
  type Advice,
  type AdvisedCommand,
  fullAdviceText,
} from '../../../proto/shared/diagnosis/cause-definition.ts';
import { advisedCommand } from '../../text/suggested-commands.ts';
import { type CommandContext, isHumanReadable } from '../command.ts';
import { connectionTargetOf } from '../connection/connection-target.ts';
import { openClient } from '../connection/open-client.ts';

/** Advice as a command prints it in JSON. */
export interface PrintedAdvice {
  /** The commands that only read. */
  readonly look: readonly string[];
  readonly advice: string;
  /** The repair, if it is safe to run now. */
  readonly next?: string;
  /** The repair, if the advice must be followed first. */
  readonly afterRepair?: string;
  /** The command that declares the state normal. */
  readonly allow?: string;
  /** The one command that a script should run. */
  readonly command: string | undefined;
  /** Only for a person, and so never in JSON: the action, and then any further advice. */
  readonly lines?: readonly string[];
}

/** Writes an advised command for the broker of this invocation. */
export const commandLine = (context: CommandContext, words: AdvisedCommand): string =>
  advisedCommand(connectionTargetOf(context), words);

/** The permissions of the user who reads an advice. */
export interface ReaderPermissions {
  /** Whether the user may repair the queue or subscription. */
  readonly mayChange: boolean;
  readonly mayBrowse: boolean;
  readonly isAdmin: boolean;
}

/**
 * Asks for the user's permissions. A node cannot report them while the catalog has no leader. The
 * advice is needed most then, so the command does not wait, and holds nothing back.
 */
export async function fetchReaderPermissions(
  context: CommandContext,
  group: PermissionsQuery = {},
): Promise<ReaderPermissions> {
  const { common, shell, note, call } = context;
  await using client = await openClient(common, shell.env, note, { isOptional: true });
  const permissions = await client.users.rights(group, call).catch(() => undefined);
  return {
    mayChange: permissions?.actions.includes('redrive') ?? true,
    mayBrowse: permissions?.actions.includes('browse') ?? true,
    isAdmin: permissions?.actions.includes('manageNodes') ?? true,
  };
}

/** Leaves out the commands that the reader may not run, and says whom to ask instead. */
function adviceFor({ mayChange, mayBrowse, isAdmin }: ReaderPermissions, advice: Advice): Advice {
  const mayRun = ([noun, verb]: AdvisedCommand) => {
    if (verb === 'browse') {
      return mayBrowse;
    }
    const isForAdmins = noun === 'cluster' && verb === 'events';
    return isAdmin || (noun === 'user' ? mayChange : !isForAdmins);
  };

  const offered = [advice.look, advice.alsoLook].filter((words) => words !== undefined);
  const [look, alsoLook] = offered.filter(mayRun);
  const inspections = { look, ...(alsoLook && { alsoLook }) };

  const { text, more, repair } = mayChange || !advice.repair ? advice : withoutPermission(advice);
  return { ...inspections, text, more, repair };
}

export function printedAdvice(
  advice: Advice,
  context: CommandContext,
  reader: ReaderPermissions,
): PrintedAdvice {
  const allowed = adviceFor(reader, advice);
  const { look, alsoLook, repair } = allowed;
  const inspections = [look, alsoLook]
    .filter((words) => words !== undefined)
    .map((words) => commandLine(context, words));
  const line = repair && commandLine(context, repair.command);
  const isHidden = advice.hidesHang && isHumanReadable(context);
  const allow = reader.mayChange && !isHidden && advice.allow;

  return {
    look: inspections,
    advice: fullAdviceText(allowed),
    ...(line && (repair.isSafe ? { next: line } : { afterRepair: line })),
    ...(allow && { allow: commandLine(context, allow) }),
    command: repair?.isForScripts ? line : inspections[0],
    ...(isHumanReadable(context) && { lines: commandLines(allowed, line) }),
  };
}

/** The commands that only read, and then the action with its further advice. */
export const adviceLines = ({ lines = [], look }: PrintedAdvice): string[] => [...look, ...lines];
