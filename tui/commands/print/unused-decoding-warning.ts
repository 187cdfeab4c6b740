import { type CommandContext, isHumanReadable } from '../command.ts';
import type { DecodingValues } from '../messages/decoding-options.ts';
import type { ParsedCommand } from '../parse-arguments.ts';
import type { OutputView } from './output-view.ts';

/** Prints a note if the options ask to decode payloads, but the output is JSON or raw. */
export function warnUnusedDecoding(
  { command, options }: ParsedCommand,
  view: OutputView<unknown>,
  context: CommandContext,
): void {
  if (!('payloadFormat' in command.options)) {
    return;
  }

  const { payloadFormat, proto } = options as DecodingValues;
  const isAsked = payloadFormat !== undefined || proto.length > 0;
  if (isAsked && (!isHumanReadable(context) || view.kind === 'plain')) {
    context.note(
      'JSON and raw output keep the original bytes. Use --table instead to decode them.',
    );
  }
}
