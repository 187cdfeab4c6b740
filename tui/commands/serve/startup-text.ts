import { formatCommand } from '../../text/suggested-commands.ts';
import type { CommandContext } from '../command.ts';
import { details, text } from '../print/output-view.ts';
import { rowPrinter } from '../print/row-printer.ts';
import type { ServingNode } from './run-node.ts';

const withPassword =
  'Or give the user admin a password, with --admin-password-file FILE or CHASQUI_NODE_ADMIN_PASSWORD';

type Row = readonly [label: string, value: string | undefined];

/** The rows that say how to get an account and log in. */
function accountRows(serving: ServingNode): Row[] {
  const { addresses, data, registration, lacksUsers, lacksAdmin, localAdmin } = serving;
  const at = { url: addresses[0] };
  const logIn = formatCommand(at, 'login', ['USER']);
  const logInAsAdmin = formatCommand({}, 'login', [], ['--data', data]);
  const getAdmin = `none yet. Start the node again with --local-admin, then run: ${logInAsAdmin}`;
  const adminRows: Row[] = [
    ['admin', lacksAdmin ? getAdmin : localAdmin && logInAsAdmin],
    ['', lacksAdmin && withPassword],
  ];
  if (registration === 'open' || registration === 'local') {
    return [['register', formatCommand(at, 'register', ['USER'])], ['log in', logIn], ...adminRows];
  }
  return [
    ...adminRows,
    ['register', registration && 'closed. An admin adds a user with: chasqui user create USER'],
    ['log in', lacksUsers ? undefined : logIn],
  ];
}

/** Formats the startup text that says where a node listens and how to reach it. */
export function startupText(serving: ServingNode): string {
  const { addresses, data, context, attached } = serving;
  return details([
    ['node', addresses.join(', ')],
    ['data', data],
    ...(context === undefined
      ? accountRows(serving)
      : ([['context', `chasqui context use ${context}`]] as const)),
    [
      'stop',
      attached === true
        ? undefined
        : `Ctrl-C in the foreground, or ${formatCommand({ data }, 'down')}`,
    ],
  ]);
}

/**
 * Repeats a startup text on stderr if stdout is a pipe and gets JSON, so that a log has it in
 * readable form.
 */
export function logStartupText(text: string, { shell, note }: CommandContext): void {
  if (shell.terminal.stdout) {
    return;
  }
  for (const line of text.split('\n')) {
    note(line);
  }
}

/**
 * Prints the startup text of a node in this process. The node serves on if stdout is full, closed
 * or not read.
 */
export function announceOwnNode(serving: ServingNode, context: CommandContext): void {
  const { terminal, writeOut } = context.shell;
  logStartupText(startupText(serving), context);
  rowPrinter(text(startupText), {
    ...terminal,
    ...context.common,
    terminal: terminal.stdout,
    writeOut,
  })
    .write(serving)
    .catch(async () => {
      const { stderrOutput } = await import('../../../broker/main.ts');
      stderrOutput().droppedLines += 1;
    });
}
