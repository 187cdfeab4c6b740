import { limits } from '../../proto/limits.ts';
import { rightOptions } from '../commands/grant/grant-commands.ts';
import { tokenOptions } from '../commands/token/token-commands.ts';
import { FieldProblem, type FieldSpec, type FormSpec } from './form-spec.ts';
import type { Rights } from './operation.ts';
import { optionField, readOption } from './option-fields.ts';
import { readName, unquoted } from './read-field.ts';

const names = Object.keys(rightOptions) as Rights;

const rightFields: readonly FieldSpec[] = names.map((name) => ({
  ...optionField(name, rightOptions[name]),
  choices: ['no', 'yes'],
  initial: ({ grant }) => (grant?.rights.includes(name) ? 'yes' : 'no'),
}));

function readRights(values: readonly string[], first: number): Rights {
  const rights = names.filter((_, index) => values[first + index] === 'yes');
  if (rights.length === 0) throw new FieldProblem(first, 'Say yes to one of them at least: Space chooses.');
  return rights;
}

const patternHint = 'orders, or orders.* for all names that begin so; *: all';

function readPattern(values: readonly string[], field: number): string {
  const pattern = unquoted(values[field]);
  if (!new RegExp(limits.grantPattern).test(pattern))
    throw new FieldProblem(field, 'A name such as orders, or how names begin and *, such as orders.*');
  return pattern;
}

const user = { pattern: limits.usernamePattern, sentence: 'The name of a user.' };

/** Who may do more than everybody, and programs that may do less than who runs them. */
export const accessForms: Readonly<Record<'add-grant' | 'create-token', FormSpec>> = {
  'add-grant': {
    title: ({ user: name }) => (name === undefined ? 'Grant rights' : `Grant rights to ${name}`),
    verb: 'grant',
    about: () => ['For what is private, and to change what belongs to others.'],
    fields: [
      { label: 'User', hint: 'whom', initial: ({ user }) => user ?? '' },
      { label: 'Names', hint: patternHint, initial: ({ grant }) => grant?.pattern ?? '' },
      ...rightFields,
    ],
    begin: ({ grant, user }) => (grant === undefined ? Number(user !== undefined) : 2),
    read: (values) => ({
      kind: 'add-grant',
      username: readName(values, 0, user),
      pattern: readPattern(values, 1),
      rights: readRights(values, 2),
    }),
  },
  'create-token': {
    title: () => 'Make a token for a program',
    verb: 'make it',
    about: () => ['The program acts as you, and does no more than is said here.'],
    fields: [
      { label: 'Name', hint: 'what it is for: letters, digits and . _ -' },
      { label: 'For', hint: patternHint, initial: '*' },
      ...rightFields,
      { ...optionField('expires', tokenOptions.expires), initial: '90d' },
    ],
    read: (values) => ({
      kind: 'create-token',
      name: readName(values, 0),
      pattern: readPattern(values, 1),
      rights: readRights(values, 2),
      lifetimeMs: readOption(tokenOptions.expires, values, 2 + names.length) ?? limits.serviceTokenMsDefault,
    }),
  },
};
