import type { QueueOptionsPatch } from '../../proto/http/queues.ts';
import { changeableTopicOptions, groupOptions, type OptionTable } from '../../proto/options.ts';
import { FieldProblem, type FormSpec, type FormSubject } from './form-spec.ts';
import { optionFields, readChanged, type Settings, subscriptionOptions } from './option-fields.ts';

const currentOfGroup = ({ group }: FormSubject): Settings | undefined => group?.options;
const currentOfTopic = ({ topic }: FormSubject): Settings | undefined => topic?.options;

/** @throws FieldProblem also when nothing is different */
function readChange(table: OptionTable, values: readonly string[], set: Settings | undefined): Settings {
  const change = set === undefined ? {} : readChanged(table, values, 0, set);
  if (Object.keys(change).length === 0) throw new FieldProblem(0, 'Nothing is different; Esc closes the form.');
  return change;
}

function groupForm(table: OptionTable): FormSpec {
  return {
    title: ({ of }) => `Options of ${of?.name}`,
    verb: 'set them',
    fields: optionFields(table, currentOfGroup),
    isConfirmation: true,
    read: (values, subject) => {
      const change: QueueOptionsPatch = readChange(table, values, currentOfGroup(subject));
      const { kind, name } = subject.group!;
      return { kind: 'alter-group', of: { kind, name }, change };
    },
  };
}

/** They begin with what is set, and only what was changed is sent: what somebody else set meanwhile stays. */
export const optionForms: Readonly<Record<'alter-queue' | 'alter-subscription' | 'alter-topic', FormSpec>> = {
  'alter-queue': groupForm(groupOptions),
  'alter-subscription': groupForm(subscriptionOptions),
  'alter-topic': {
    title: ({ of }) => `Options of ${of?.name}`,
    verb: 'set them',
    fields: optionFields(changeableTopicOptions, currentOfTopic),
    isConfirmation: true,
    read: (values, subject) => {
      const change = readChange(changeableTopicOptions, values, currentOfTopic(subject));
      return { kind: 'alter-topic', name: subject.topic!.name, change };
    },
  },
};
