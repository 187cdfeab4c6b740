import { formatCommand } from '../../text/suggested-commands.ts';
import type { CommandContext } from '../command.ts';
import { details, text } from '../print/output-view.ts';
import { rowPrinter } from '../print/row-printer.ts';
import type { ServingNode } from './run-node.ts';

const howToGetAdmin =
  'none yet. To get one, start the node with up instead of serve, add --admin-password-file FILE, or set CHASQUI_NODE_ADMIN_PASSWORD';

/** Formats the startup text that says where a node listens and how to reach it. */
export function startupText(serving: ServingNode): string {
  const { addresses, data, registration, context, attached } = serving;
  const at = { url: addresses[0] };
  return details([
    ['node', addresses.join(', ')],
    ['data', data],
    ...(context === undefined
      ? ([
          [
            'register',
            registration === 'open' ? formatCommand(at, 'register', ['USER']) : undefined,
          ],
          ['log in', formatCommand(at, 'login', ['USER'])],
        ] as const)
      : ([['context', `chasqui context use ${context}`]] as const)),
    ['admin', serving.lacksAdmin && howToGetAdmin],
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
