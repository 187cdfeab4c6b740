import { type ContextMark, contextColors } from '../client/context-mark.ts';
import { checkContextName, checkNodeAddress } from '../commands/context/contexts.ts';
import { FieldProblem, type FieldSpec, type FormSpec } from './form-spec.ts';
import { readPassword } from './user-forms.ts';

/** Others of a cluster are learned from these. */
const nodesMax = 16;

function check(field: number, isRight: () => void): void {
  try {
    isRight();
  } catch (error) {
    throw new FieldProblem(field, (error as Error).message);
  }
}

function readNodes(values: readonly string[], field: number): readonly string[] {
  const nodes = (values[field] ?? '').split(/[\s,]+/).filter((node) => node !== '');
  if (nodes.length === 0 || nodes.length > nodesMax)
    throw new FieldProblem(field, `Write http://HOST:PORT of one node, or of up to ${nodesMax}.`);
  for (const node of nodes) check(field, () => checkNodeAddress(node));
  return nodes;
}

const markFields: readonly FieldSpec[] = [
  {
    label: 'Colour',
    hint: 'how it is told apart',
    choices: ['none', ...contextColors],
    initial: ({ context }) => context?.color ?? 'none',
  },
  {
    label: 'Protected',
    hint: 'yes: whoever deletes something there writes its name out',
    choices: ['no', 'yes'],
    initial: ({ context }) => (context?.protected ? 'yes' : 'no'),
  },
];

function readMark(values: readonly string[]): ContextMark {
  const color = contextColors.find((each) => each === values[0]);
  return { ...(color && { color }), ...(values[1] === 'yes' && { protected: true }) };
}

/** The connections that are saved on this machine. */
export const contextForms: Readonly<Record<'add-context' | 'mark-context' | 'log-in', FormSpec>> = {
  'add-context': {
    title: () => 'Add a context',
    verb: 'try its nodes, and add it',
    fields: [
      { label: 'Name', hint: 'what it is called here, such as production' },
      { label: 'Nodes', hint: 'http://HOST:PORT; one is enough, several help while it is down' },
      { label: 'CA', hint: 'optional: a file, the authority that signed their certificates' },
      ...markFields,
    ],
    read: (values) => {
      const name = (values[0] ?? '').trim();
      check(0, () => checkContextName(name));
      const nodes = readNodes(values, 1);
      const ca = values[2]?.trim() || undefined;
      return { kind: 'add-context', name, nodes, ca, ...readMark(values.slice(3)) };
    },
  },
  'mark-context': {
    title: ({ context }) => `Mark ${context?.name}`,
    verb: 'mark it',
    fields: markFields,
    isConfirmation: true,
    read: (values, { context }) => {
      const { color = 'none', protected: isProtected = false } = readMark(values);
      return { kind: 'mark-context', name: context?.name ?? '', color, protected: isProtected };
    },
  },
  'log-in': {
    title: ({ context }) => `Log in to ${context?.name}`,
    verb: 'log in',
    about: ({ context }) => [`It is at ${context?.nodes.join(', ')}.`],
    fields: [
      { label: 'User', hint: 'who you are there', initial: ({ context }) => context?.username ?? '' },
      { label: 'Password', hint: '', isSecret: true },
      { label: 'Once more', hint: 'only for a new account, which is made then', isSecret: true },
    ],
    isConfirmation: true,
    read: (values, { context }) => {
      const [username = '', password = '', again = ''] = values;
      if (username.trim() === '') throw new FieldProblem(0, 'Write the name of a user.');
      if (password === '') throw new FieldProblem(1, 'Write the password.');
      const isNew = again !== '';
      if (isNew) readPassword(values, 1);
      return { kind: 'log-in', context: context?.name ?? '', username: username.trim(), password, isNew };
    },
  },
};
