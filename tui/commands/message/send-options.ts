import { messageOptions } from '../../../proto/options.ts';
import { flag, text } from '../option.ts';
import { flagsOf } from '../option-flags.ts';

/** The flags of every command that sends. */
export const sendOptions = {
  file: text('file', 'Read the payload from a file; - is stdin', { short: 'f' }),
  lines: flag('Send each line of the file (-f) or of stdin (-) as a message of its own'),
  raw: flag('Send the payload as text, even when it is JSON, such as an id or a hash'),
  ...flagsOf(messageOptions),
  idempotencyKey: text('key', 'Sending the same again under the same key sends it once'),
};
