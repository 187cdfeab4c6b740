import { text } from './option.ts';

/** The --search option of the commands that list messages. */
export const searchOption = text(
  'search',
  'Only messages that match every term: words, "two words", key:order-*, header.NAME:value, address:orders/#, after:2h, before:2030-01-31; a leading ! negates a term',
);
