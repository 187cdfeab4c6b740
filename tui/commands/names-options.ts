import { text } from './option.ts';

/** Options that filter a list by name. */
export const namesOptions = {
  prefix: text('text', 'Only names that begin so'),
  match: text(
    'text',
    'Only names with this text, or that match an expression such as ^eu.*paid; ! before it: all others',
  ),
};
