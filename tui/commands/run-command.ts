import { emptyVariableProblem } from '../../proto/shared/text/empty-variables.ts';
import type { Chasqui } from '../client/client.ts';
import { safeText } from '../text/safe-text.ts';
import { addConnectionFlags, type CommandTarget } from '../text/suggested-commands.ts';
import { type CommandContext, isHumanReadable, rowsOf } from './command.ts';
import { CommandError, exitCodeOf, usageError } from './command-error.ts';
import { connectionTargetOf } from './connection/connection-target.ts';
import { openClient } from './connection/open-client.ts';
import { suggestOtherContext } from './connection/suggest-context.ts';
import { notFoundHint } from './not-found-hint.ts';
import type { ParsedCommand } from './parse-arguments.ts';
import { describeRefusal } from './print/describe-error.ts';
import { endOutput } from './print/forbidden-row-count.ts';
import { withConnectionFlags } from './print/output-view.ts';
import { isRefused, type RefusedItem, reportError, reportRefused } from './print/report-error.ts';
import { rowPrinter } from './print/row-printer.ts';
import { warnUnusedDecoding } from './print/unused-decoding-warning.ts';
import { ClosedPipe, type Shell } from './shell/shell.ts';

/** Time for cleanup after the second interrupt, such as killing child programs. */
const graceMs = 1_000;

/** Runs one command, prints its results and returns the exit code. Never rejects. */
export async function runCommand(run: ParsedCommand, shell: Shell): Promise<number> {
  const { quiet, json } = run.common;
  const target = targetOfRun(run, shell);
  const interrupts = listenForInterrupts(shell);
  const note = (sentence: string): void => {
    if (!quiet) {
      shell.writeError(`${safeText(addConnectionFlags(sentence, target))}\n`);
    }
  };
  run.warnings?.forEach(note);

  // A command that waits for messages has its own --timeout, or --wait.
  const waits = 'timeout' in run.options || run.options.wait === true;
  let opened: Promise<Chasqui> | undefined;
  let advice: Promise<string | undefined> | undefined;
  const advise = () =>
    (advice ??= suggestOtherContext(run.common, shell.env).catch(() => undefined));
  let isRunning = true;
  const onUnreachable = () =>
    void advise().then((sentence) => sentence && isRunning && note(sentence));
  const context: CommandContext = {
    shell,
    common: run.common,
    signal: interrupts.first,
    forced: interrupts.second,
    call: { signal: interrupts.first },
    client: () => (opened ??= openClient(run.common, shell.env, note, { waits, onUnreachable })),
    note,
    confirm: async () => (await import('./confirm.ts')).confirm(run.command, { ...run, context }),
  };
  const work = async (): Promise<Tally> => {
    refuseEmptyVariables(run, shell);
    try {
      return await printRows(run, context);
    } catch (error) {
      isRunning = false;
      throw await withAdvice(error, run, context, opened && advise);
    } finally {
      isRunning = false;
      await (await opened?.catch(() => undefined))?.close();
    }
  };
  try {
    const tally = await Promise.race([work(), interrupts.forced]);
    return exitCodeOfTally(tally, context);
  } catch (error) {
    if (error instanceof ClosedPipe) {
      return 0;
    }
    if (interrupts.isCleanStop() && run.command.stopsCleanly?.(run.options) === true) {
      return 0;
    }
    return reportError(
      interrupts.first.aborted ? interrupts.first.reason : error,
      shell,
      json,
      target,
    );
  } finally {
    interrupts.dispose();
  }
}

/** Checks the variables of a command whose options name no broker. @throws CommandError `usage` */
function refuseEmptyVariables({ command, common }: ParsedCommand, { env }: Shell): void {
  const readsVariables = command.client && (common.url ?? common.context) === undefined;
  const problem = readsVariables && emptyVariableProblem(env);
  if (problem) {
    throw usageError(problem);
  }
}

/** Adds the next step, or the name of the missing resource, to a command's error. */
async function withAdvice(
  error: unknown,
  run: ParsedCommand,
  context: CommandContext,
  adviseContext: (() => Promise<string | undefined>) | undefined,
): Promise<unknown> {
  const { code, detail } = error as { code?: CommandError['code']; detail?: string };
  const other = code === 'unreachable' && detail && (await adviseContext?.());
  const step = code === 'outcome_unknown' ? resendAdvice(run) : other;
  if (step) {
    const said = detail ? `${detail.replace(/\.$/, '')}. ` : '';
    return Object.assign(error as Error, { detail: said + step });
  }

  const named =
    code && !detail && !(error instanceof CommandError) && (await notFoundHint(code, run, context));
  return named ? new CommandError(code, describeRefusal(code, named).message) : error;
}

/** The advice after a lost response, for a command that has the option --idempotency-key. */
function resendAdvice({ command, options }: ParsedCommand): string | undefined {
  if (!('idempotencyKey' in command.options)) {
    return undefined;
  }
  return options.idempotencyKey === undefined
    ? 'Sending again may create a duplicate. Only a send with --idempotency-key is safe to repeat.'
    : 'Send it again with the same --idempotency-key.';
}

/** The broker of a command: its connection, or else the files of the node that it works on. */
function targetOfRun({ command, common, options }: ParsedCommand, shell: Shell): CommandTarget {
  if (command.client) {
    return connectionTargetOf({ common, shell });
  }
  const { data, config } = options as CommandTarget;
  return { data, config };
}

/**
 * Listens for Ctrl-C and other stop signals. The first interrupt asks the command to end, the
 * second gives it a moment to tidy up, the third does not wait.
 */
function listenForInterrupts(shell: Shell) {
  const first = new AbortController();
  const second = new AbortController();
  const { promise: forced, reject } = Promise.withResolvers<never>();
  forced.catch(() => {}); // Avoids an unhandled rejection after the command has ended.
  let grace: NodeJS.Timeout | undefined;
  let isAskedToStop = false;
  const stopListening = shell.onInterrupt((signal) => {
    isAskedToStop ||= signal === 'SIGTERM' && !first.signal.aborted;
    const reason = new CommandError('interrupted', 'Interrupted.');
    if (!first.signal.aborted) {
      return first.abort(reason);
    }
    if (second.signal.aborted) {
      return reject(reason);
    }
    second.abort(reason);
    grace = setTimeout(() => reject(reason), graceMs);
  });
  const dispose = (): void => {
    clearTimeout(grace);
    stopListening();
  };
  const isCleanStop = (): boolean => isAskedToStop && !second.signal.aborted;
  return { first: first.signal, second: second.signal, forced, isCleanStop, dispose };
}

interface Tally {
  readonly done: number;
  readonly refused: number;
  readonly firstRefusal: RefusedItem | undefined;
}

async function printRows(run: ParsedCommand, context: CommandContext): Promise<Tally> {
  const { command, args, options, common } = run;
  const target = targetOfRun(run, context.shell);
  const { terminal, writeOut } = context.shell;
  const forPerson = isHumanReadable(context);
  // A command that runs until it is stopped would otherwise never end in a pipe.
  const stopsWithReader = command.stopsWithReader || command.stopsCleanly?.(options);
  const view = command.view(options, { ...common, ...target });
  warnUnusedDecoding(run, view, context);
  const printer = rowPrinter(withConnectionFlags(view, target), {
    ...terminal,
    ...common,
    terminal: terminal.stdout,
    writeOut: stopsWithReader ? writeOut : (text) => writeOut(text).catch(ignoreClosedPipe),
  });
  let done = 0;
  let refused = 0;
  let firstRefusal: RefusedItem | undefined;
  // Leaving this loop early, also by a write error, closes the command's generator and runs its
  // cleanup.
  for await (const row of rowsOf(command.run({ args, options, context }))) {
    if (isRefused(row)) {
      refused += 1;
      const {
        code,
        detail = refused === 1 ? await notFoundHint(code, { command, args }, context) : undefined,
      } = row.error;
      const named = { ...row, error: { code, detail } };
      firstRefusal ??= named;
      if (forPerson) {
        reportRefused(named, context.shell, false, target);
      } else {
        await printer.write(row);
      }
    } else {
      done += 1;
      await printer.write(row);
    }
  }
  await endOutput(printer, context);
  return { done, refused, firstRefusal };
}

function ignoreClosedPipe(error: unknown): void {
  if (!(error instanceof ClosedPipe)) {
    throw error;
  }
}

/**
 * Chooses a command's exit code: `partly_done` if some items were refused, the first refusal's code
 * if all were. Also prints that error, unless it was already shown.
 */
function exitCodeOfTally({ done, refused, firstRefusal }: Tally, context: CommandContext): number {
  const { shell, common } = context;
  if (firstRefusal === undefined) {
    return 0;
  }
  if (done > 0) {
    const sentence = `${refused} of ${done + refused} were refused.`;
    return reportError(new CommandError('partly_done', sentence), shell, common.json);
  }
  if (isHumanReadable(context)) {
    return exitCodeOf(firstRefusal.error.code);
  }
  return reportRefused(firstRefusal, shell, common.json, connectionTargetOf(context));
}
