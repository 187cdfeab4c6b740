// In a form, one field with three choices stands for the options `private` and `shared`.
import type { GroupAccess } from '../text/access-text.ts';
import type { CommandField } from './command-field.ts';

/** The options that each choice sets. Turning on one of them turns the other off. */
const accessOptions: Record<GroupAccess, Readonly<Record<string, string>>> = {
  'not shared': { private: 'no', shared: 'no' },
  shared: { shared: 'yes' },
  private: { private: 'yes' },
};

const hints: Record<GroupAccess, string> = {
  'not shared':
    'Every user sees it. Only you, admins and people you allow can read or take its messages',
  shared: 'Every user can read and take its messages',
  private: 'Only you, admins and people you allow can see it or use it',
};

const accessField: CommandField = {
  name: 'access',
  label: 'Access',
  hint: 'Who may see it, and read and take its messages',
  kind: 'choice',
  choices: Object.keys(accessOptions),
  choiceHints: hints,
  initial: 'not shared' satisfies GroupAccess,
  required: false,
  rare: false,
  options: ['private', 'shared'],
};

/** Replaces the fields `private` and `shared`. A topic has only `private`, and keeps that field. */
export function withAccessField(fields: readonly CommandField[]): readonly CommandField[] {
  if (!fields.some(({ name }) => name === 'shared')) {
    return fields;
  }
  return fields
    .filter(({ name }) => name !== 'shared')
    .map((field) => (field.name === 'private' ? accessField : field));
}

/** Adds the options that the chosen access stands for to a form's changed values. */
export function withAccessOptions(given: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const access = given.get('access') as GroupAccess | undefined;
  return access ? new Map([...given, ...Object.entries(accessOptions[access])]) : given;
}
