import { joinSearches } from '../../proto/shared/text/search/search-term.ts';
import { duration, flag, type OptionSet, text, type ValuesOf } from './option.ts';

/** Options of every command. */
export const outputOptions = {
  json: flag('Print one JSON object per line to stdout, and errors as JSON to stderr'),
  table: flag('Print tables and text as on a terminal, even in a pipe'),
  decode: flag('In JSON output, show the bytes of a message as payload if they are JSON or text'),
  quiet: flag('Print no notes and no headings', { short: 'q' }),
} satisfies OptionSet;

/** Options of every command that connects to a node. */
export const connectionOptions = {
  url: text(
    'url',
    'Comma-separated node addresses, instead of the context (CHASQUI_URL); the others are discovered, but one of these must respond at first, and after a restore or a recovery',
  ),
  ca: text(
    'file',
    'CA certificate of the nodes, for a private CA (CHASQUI_CA, which may also contain PEM text)',
  ),
  token: text('token', 'Access token, instead of the context (CHASQUI_TOKEN)'),
  context: text('name', 'Saved connection to use (CHASQUI_CONTEXT)', { names: 'context' }),
  timeout: duration('How long to wait for the response; default 10s'),
} satisfies OptionSet;

export const commonOptions = { ...outputOptions, ...connectionOptions };
export type CommonValues = ValuesOf<typeof commonOptions>;

/** Options that filter a list by name. */
export const namesOptions = {
  prefix: text('text', 'Only names with this prefix'),
  match: text(
    'text',
    'Only names with this text, or that match an expression such as ^eu.*paid; a leading ! inverts the match',
  ),
};

/** The --search option of the commands that list messages. */
export const searchOption = text(
  'search',
  'Only messages that match every term: words, "two words", json.customer.id:4711, json.total:>1000, !json.note:* (missing), exact.json.id:4711 (not "4711"), exact.json.total:100..200, size:>64KiB, name:resize, dedup:remind-42, error:timeout, key:order-*, header.NAME:value, address:orders/#, sender:ana, after:2h, before:2030-01-31; a leading ! negates a term. JSON in base64, such as a Celery task, is searched too. Given twice, both must match',
  { join: joinSearches },
);

/** The --search option of the commands that list names. Given twice, both must match. */
export const nameSearchOption = (describe: string) =>
  text('words', describe, { join: (earlier, later) => `${earlier} ${later}` });
