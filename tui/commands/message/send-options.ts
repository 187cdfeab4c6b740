import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { messageOptions } from '../../../proto/options.ts';
import { CommandError } from '../command-error.ts';
import { type Argument, flag, optional, text } from '../option.ts';
import { flagsOf } from '../option-flags.ts';

/** The flags of every command that sends. */
export const sendOptions = {
  file: text('file', 'Read the payload from a file; - is stdin', { short: 'f', shellOnly: true }),
  lines: flag('Send each line of the file (-f) or of stdin (-) as a message of its own', { shellOnly: true }),
  raw: flag('Send the payload as text, even when it is JSON, such as an id or a hash', { shellOnly: true }),
  ...flagsOf(messageOptions),
  idempotencyKey: text('key', 'Sending the same again under the same key sends it once', { shellOnly: true }),
};

export const payloadArgument: Argument<string | undefined> = {
  ...optional('The payload; - reads it from stdin'),
  hint: 'JSON or any text',
  multiline: true,
  required: true,
};

const topicName = new RegExp(limits.namePattern);

/**
 * Splits a publish address: `orders/eu/created` is the topic `orders` and the path `eu/created`.
 * @throws CommandError `invalid_address`
 */
export function parseAddress(typed: string): { readonly topic: string; readonly path?: string } {
  const slash = typed.indexOf('/');
  const topic = slash < 0 ? typed : typed.slice(0, slash);
  if (!topicName.test(topic) || slash === typed.length - 1) {
    const detail = `${JSON.stringify(typed)} is not a valid address.`;
    throw new CommandError('invalid_address', `${errorCatalogue.invalid_address.sentence} ${detail}`);
  }
  return slash < 0 ? { topic } : { topic, path: typed.slice(slash + 1) };
}
