import { limits } from '../../proto/limits.ts';
import { groupOptions, newTopicOptions } from '../../proto/options.ts';
import { FieldProblem, type FieldSpec, type FormSpec } from './form-spec.ts';
import { readText } from './message-fields.ts';
import { optionFields, readChanged, subscriptionOptions } from './option-fields.ts';
import { readName, unquoted } from './read-field.ts';

const nameField: FieldSpec = { label: 'Name', hint: 'letters, digits and . _ -' };

const starts = ['latest', 'earliest'] as const;

function readFilter(values: readonly string[], field: number): string {
  const filter = unquoted(readText(values, field, limits.addressBytesMax));
  if (filter === '') throw new FieldProblem(field, "Write which addresses it gets: 'orders/#', 'orders/*/created'.");
  return filter;
}

/** What is made; its name is enough. */
export const creationForms: Readonly<Record<'create-queue' | 'create-topic' | 'subscribe', FormSpec>> = {
  'create-queue': {
    title: () => 'Create a queue',
    verb: 'create',
    fields: [nameField, ...optionFields(groupOptions)],
    read: (values) => ({
      kind: 'create-queue',
      name: readName(values, 0),
      ...readChanged(groupOptions, values, 1),
    }),
  },
  'create-topic': {
    title: () => 'Create a topic',
    verb: 'create',
    fields: [nameField, ...optionFields(newTopicOptions)],
    read: (values) => ({
      kind: 'create-topic',
      name: readName(values, 0),
      ...readChanged(newTopicOptions, values, 1),
    }),
  },
  subscribe: {
    title: ({ of }) => (of === undefined ? 'Subscribe' : `Subscribe to the topic ${of.name}`),
    verb: 'subscribe',
    fields: [
      nameField,
      {
        label: 'Filter',
        hint: "'orders/#': all of a topic; * or + stand for one level",
        initial: ({ of }) => (of === undefined ? '' : `${of.name}/#`),
      },
      { label: 'Start', hint: 'latest: from now on; earliest: all that is kept, too', choices: starts },
      ...optionFields(subscriptionOptions),
    ],
    read: (values) => ({
      kind: 'subscribe',
      name: readName(values, 0),
      filter: readFilter(values, 1),
      start: starts.find((start) => start === values[2]) ?? 'latest',
      ...readChanged(subscriptionOptions, values, 3),
    }),
  },
};
