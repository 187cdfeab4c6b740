// The actions that redrive, resend and delete messages.

import type { Values } from '../../commands/verb.ts';
import { messageValues, publishTimeName } from '../../commands/verbs.ts';
import { counted } from '../../text/numbers.ts';
import type { Action } from '../page.ts';
import { runVerb, type VerbUse, verbAction } from '../run-verb.ts';
import type { Screen } from '../screen.ts';
import type { GroupName, Message } from './message.ts';
import { formatsOf } from './payload.ts';

export const idsOf = (messages: readonly Message[]): string => messages.map(({ id }) => id).join('\n');

/** The values that name messages to a verb that deletes them. The publish times tell them from later ones with their ids. */
export const selectionOf = (messages: readonly Message[]): Values => ({
  id: idsOf(messages),
  ...Object.fromEntries(messages.map(({ id, publishedAt }) => [publishTimeName(id), publishedAt])),
});

/** A redrive of several dead letters. It asks for a rate, and runs in the background. */
export function redriveMany({ noun, name }: GroupName, what: string, values: Values = {}, note = ''): VerbUse {
  const form = { title: 'Redrive', text: `Redrive ${what} of ${name}?${note && `\n${note}`}`, fields: ['rate'] };
  return {
    verb: `${noun} redrive`,
    label: 'redrive all',
    values: { name, ...values },
    form,
    isConfirmed: true,
    isJob: true,
  };
}

/** The actions on messages of a queue or subscription. `alternatives` are further answers to "Delete?". */
export function repairActions(
  screen: Screen,
  group: GroupName,
  messages: readonly Message[],
  { onDone = () => {}, alternatives = [] }: { onDone?: (() => void) | undefined; alternatives?: readonly VerbUse[] },
): Action[] {
  const { noun, name } = group;
  const isDead = messages[0]?.state === 'dead';
  const common = { values: { name, ...selectionOf(messages) }, inFooter: true };
  const redrive: VerbUse =
    messages.length > 1
      ? redriveMany(group, counted(messages.length, 'marked dead letter'), common.values)
      : { verb: `${noun} redrive`, label: 'redrive', isConfirmed: true, onDone };
  const resend = verbAction(screen, {
    ...common,
    verb: `${noun} resend`,
    key: 'resend',
    label: 'edit',
    refusal: editRefusal(messages),
    form: {
      title: `Edit and resend ${messages[0]?.id}`,
      text: `${noun === 'queue' ? `Sends a new message to ${name}` : 'Publishes it to all matching subscriptions'}, then deletes the dead letter.`,
    },
    onDone,
  });
  return [
    isDead ? resend : sendCopyAction(screen, messages, name),
    verbAction(screen, {
      ...common,
      ...redrive,
      key: 'redrive',
      label: 'redrive',
      refusal: !isDead && 'Only dead letters can be redriven.',
    }),
    verbAction(screen, {
      ...common,
      verb: `${noun} delete`,
      values: { ...common.values, ifDead: isDead ? 'yes' : 'no' },
      key: 'delete',
      label: 'delete',
      alternatives,
    }),
  ];
}

/** The action that edits a message and sends it as a new one, to its topic address or else to `queue`. */
export function sendCopyAction(screen: Screen, messages: readonly Message[], queue = ''): Action {
  const run: Action['run'] = (signal) => {
    const message = messages[0]!;
    const { id, address, bytes } = message;
    const form = {
      title: `Edit and resend ${id}`,
      text: `Sends a new message to ${address ?? queue}. The old one stays.`,
      values: messageValues({ ...message, payloadText: bytes.toString() }),
    };
    const verb = address === undefined ? 'queue send' : 'topic publish';
    return runVerb(screen, { verb, label: 'resend', form, values: address ? { address } : { queue } }, signal);
  };
  return { key: 'resend', label: 'edit', name: 'edit and resend', changes: true, refusal: editRefusal(messages), run };
}

function editRefusal(messages: readonly Message[]): string | false {
  if (messages.length !== 1) return 'Only one message can be edited at a time. Unmark the others.';
  return formatsOf(messages[0]!)[0] === 'bytes' && 'A binary payload cannot be edited here. w saves it as a file.';
}
