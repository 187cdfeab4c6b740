import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { messageOptions } from '../../../proto/options.ts';
import {
  addressOfName,
  firstLevel,
  reservedTopic,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { CommandError } from '../command-error.ts';
import { flagsOf } from '../flags-from-option-tables.ts';
import { type Argument, flag, optional, text } from '../option.ts';

/** The flags of every command that sends. */
export const sendOptions = {
  file: text('file', 'Read the payload from a file; - is stdin', { short: 'f', shellOnly: true }),
  lines: flag('Send each line of the file (-f) or of stdin (-) as a separate message', {
    shellOnly: true,
  }),
  saved: text(
    'file',
    'Send a file of messages from browse, read or the terminal UI, without their dedup ids; - is stdin',
    { shellOnly: true },
  ),
  raw: flag('Send the payload as text, even when it is JSON, such as an id or a hash', {
    shellOnly: true,
  }),
  ...flagsOf(messageOptions),
  idempotencyKey: text('key', 'Repeating the command with the same key creates no duplicates', {
    shellOnly: true,
  }),
};

export const payloadArgument: Argument<string | undefined> = {
  ...optional('Message body; read from a pipe if omitted; - always reads stdin'),
  hint: 'JSON or any text',
  multiline: true,
  required: true,
};

/** The payload of a command that changes a message. Without it, the old payload stays. */
export const newPayloadArgument: Argument<string | undefined> = {
  ...payloadArgument,
  describe: 'New message body, or - to read it from stdin; if omitted, the old one stays',
  required: false,
};

export const topicName = new RegExp(limits.topicPattern);

/**
 * Converts a user's address or filter to its stored form: a leading `/`, as MQTT allows, maps to a
 * built-in topic.
 */
export const normalizeAddress = (typed: string): string =>
  typed.startsWith('/') ? addressOfName(typed) : typed;

/**
 * Splits a publish address: `orders/eu/created` is the topic `orders` and the path `eu/created`.
 * A leading slash is refused, because a typo would put a private message into a public topic.
 * @throws CommandError `invalid_address`
 */
export function parseAddress(address: string): { readonly topic: string; readonly path?: string } {
  const topic = firstLevel(address);
  if (!topicName.test(topic) || address === `${topic}/`) {
    const detail = `${JSON.stringify(address)} is not a valid address. An MQTT name that does not begin with a topic goes after ${reservedTopic}/, as in ${reservedTopic}//devices/1.`;
    throw new CommandError(
      'invalid_address',
      `${errorCatalogue.invalid_address.sentence} ${detail}`,
    );
  }
  return address === topic ? { topic } : { topic, path: address.slice(topic.length + 1) };
}
