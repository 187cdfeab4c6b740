import { text } from './option.ts';

/** Options that filter a list by name. */
export const namesOptions = {
  prefix: text('text', 'Only names with this prefix'),
  match: text(
    'text',
    'Only names with this text, or that match an expression such as ^eu.*paid; a leading ! inverts the match',
  ),
};
