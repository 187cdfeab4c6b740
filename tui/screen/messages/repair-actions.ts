// The actions that redrive, resend and delete messages.

import type { FormValues } from '../../commands/command-form.ts';
import {
  commandForms,
  messageValues,
  publishTimeName,
} from '../../commands/command-form-registry.ts';
import { ineffectiveTermsText } from '../../operations/messages/ineffective-search-terms.ts';
import { commaCountText } from '../../text/number-text.ts';
import { hiddenReceiversText } from '../../text/routing-text.ts';
import type { ScreenAction } from '../page.ts';
import { type CommandUse, commandAction, runCommandForm } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import type { GroupName, ShownMessage } from './message-model.ts';
import { deletedRefusal } from './message-model.ts';
import { isBinary } from './payload-rendering.ts';

type NamedMessage = Pick<ShownMessage, 'id' | 'publishedAt'>;

export const targetsOf = (messages: readonly NamedMessage[]): string[] =>
  messages.map(({ id }) => id);

export const idsOf = (messages: readonly NamedMessage[]): string => targetsOf(messages).join('\n');

/**
 * The values that name messages to a command that deletes them. The publish times tell them from
 * later ones with their ids.
 */
export const selectionOf = (messages: readonly NamedMessage[]): FormValues => ({
  id: idsOf(messages),
  ...Object.fromEntries(messages.map(({ id, publishedAt }) => [publishTimeName(id), publishedAt])),
});

/** A redrive of several dead letters. It asks for a rate, and runs in the background. */
export function redriveMany(
  { noun, name }: GroupName,
  what: string,
  values: FormValues = {},
  note = '',
): CommandUse {
  const form = {
    title: 'Redrive',
    text: `Redrive ${what} of ${name}?${note && `\n${note}`}`,
    fields: ['rate'],
  };
  return {
    command: `${noun} redrive`,
    label: 'redrive all',
    values: { name, ...values },
    form,
    isConfirmed: true,
    isJob: true,
  };
}

/**
 * The action for a use of `redriveMany` on the matches of a search. Its form names the negated
 * terms that exclude nothing.
 */
export function redriveMatchesAction(
  screen: Screen,
  { noun, name }: GroupName,
  search: string,
  use: CommandUse & Omit<ScreenAction, 'run'>,
): ScreenAction {
  const run: ScreenAction['run'] = async (signal) => {
    const { messages } = noun === 'queue' ? screen.client.queues : screen.client.subscriptions;
    const warning = await ineffectiveTermsText(
      messages,
      { name, search, state: 'dead' },
      { signal },
    );
    const text = [warning, use.form?.text].filter(Boolean).join('\n');
    return runCommandForm(screen, { ...use, form: { ...use.form, text } }, signal);
  };
  return { ...commandAction(screen, use), run };
}

/**
 * The actions on messages of a queue or subscription. `alternatives` are further answers to
 * "Delete?".
 */
export function repairActions(
  screen: Screen,
  group: GroupName,
  messages: readonly ShownMessage[],
  {
    onDone = () => {},
    alternatives = [],
  }: { onDone?: (() => void) | undefined; alternatives?: readonly CommandUse[] },
): ScreenAction[] {
  const { noun, name } = group;
  const isDead = messages[0]?.state === 'dead';
  const common = {
    values: { name, ...selectionOf(messages) },
    targets: targetsOf(messages),
    inFooter: true,
  };
  const redrive: CommandUse =
    messages.length > 1
      ? redriveMany(group, commaCountText(messages.length, 'marked dead letter'), common.values)
      : { command: `${noun} redrive`, label: 'redrive', isConfirmed: true, onDone };
  return [
    { ...editAction(screen, messages, group, onDone), inFooter: true },
    commandAction(screen, {
      ...common,
      ...redrive,
      key: 'redrive',
      label: 'redrive',
      refusal: !isDead && 'Only dead letters can be redriven.',
    }),
    commandAction(screen, {
      ...common,
      command: `${noun} delete`,
      values: { ...common.values, ifDead: isDead ? 'yes' : 'no' },
      key: 'delete',
      label: 'delete',
      alternatives,
    }),
  ];
}

/** The action that takes messages back from the workers that hold them. */
export function takeBackAction(
  screen: Screen,
  { noun, name }: GroupName,
  messages: readonly ShownMessage[],
): ScreenAction {
  const values = { name, ...selectionOf(messages) };
  return commandAction(screen, {
    command: `${noun} take-back`,
    key: 'release',
    label: 'take back',
    targets: targetsOf(messages),
    inFooter: true,
    values,
  });
}

/**
 * The action that counts the matches of a search in one state, asks, and then deletes only the
 * counted messages.
 */
export function deleteMatchesAction(
  screen: Screen,
  { noun, name }: GroupName,
  state: string,
  search: string,
): ScreenAction {
  return commandAction(screen, {
    command: `${noun} delete`,
    key: 'deleteMatches',
    label: 'delete matches',
    name: `${noun} delete --search`,
    inFooter: true,
    values: { name, search, state },
    refusal:
      (search === '' && 'Find the messages first, with / or =.') ||
      (state === 'leased' && 'A search deletes no running job. Mark the messages, and press d.'),
  });
}

/**
 * The action that replaces a dead letter or a queue's waiting message, and sends a copy of any
 * other message.
 */
export function editAction(
  screen: Screen,
  messages: readonly ShownMessage[],
  group?: GroupName,
  onDone = () => {},
): ScreenAction {
  const run: ScreenAction['run'] = async (signal) => {
    const message = messages[0]!;
    const replacement = group && (await replacementOf(screen, group, message, signal));
    const use = replacement
      ? { ...replacement, onDone }
      : await copyOf(screen, message, group?.name ?? '', signal);
    return runCommandForm(screen, use, signal);
  };
  const name = group ? `${group.noun} resend` : 'edit and send a copy';
  return {
    key: 'resend',
    label: 'edit',
    name,
    changes: true,
    targets: targetsOf(messages.slice(0, 1)),
    refusal: editRefusal(messages),
    run,
  };
}

/**
 * The use of `resend` for a message. Undefined if its state, or the user's permissions, allow only
 * a copy.
 */
async function replacementOf(
  { client }: Screen,
  group: GroupName,
  message: ShownMessage,
  signal: AbortSignal,
) {
  const { noun, name } = group;
  const { id, address } = message;
  const command = `${noun} resend` as const;
  const use = {
    command,
    key: 'resend',
    label: 'replace',
    values: { name, ...selectionOf([message]), waiting: 'no' },
  } as const;
  // A feed does not know the state of its messages.
  const state =
    message.state ??
    (await client.messages.status(id, { signal }).catch(() => {}))?.groups[0]?.state;
  if (message.state === 'dead' || (state === 'dead' && address === undefined)) {
    const text =
      address === undefined
        ? `Replaces the dead letter with a new message to ${name}.`
        : 'Publishes it to all matching subscriptions, then deletes the dead letter.';
    return { ...use, form: { title: `Edit and resend ${id}`, text } };
  }
  const isWaiting = address === undefined && (state === 'ready' || state === 'scheduled');
  if (!isWaiting || (await commandForms[command].refusal(client, use.values)) !== undefined) {
    return undefined;
  }
  const values = { ...use.values, waiting: 'yes' };
  const overtaking = await commandForms[command].prepare(values).question(client);
  const text = `Replaces it with a new message, which ${keptText(message)}.${overtaking ? `\n${overtaking}` : ''}`;
  return { ...use, values, form: { title: `Edit and replace ${id}`, text } };
}

function keptText({ attempts, postponed }: ShownMessage): string {
  if (postponed) {
    return 'keeps the expiry. A running rule may postpone it again';
  }
  return attempts ? 'keeps the expiry, and is ready at once' : 'keeps the due time and the expiry';
}

/** The use of the command that sends a copy, to the message's topic address or else to `queue`. */
async function copyOf(
  { client }: Screen,
  message: ShownMessage,
  queue: string,
  signal: AbortSignal,
): Promise<CommandUse> {
  const { id, address, bytes } = message;
  const route =
    address === undefined
      ? undefined
      : await client.topics.explain({ address }, { signal }).catch(() => {});
  const names = route?.receivers.filter(({ gets }) => gets).map(({ name }) => name) ?? [];
  const listed = names.slice(0, 5).join(', ') + (names.length > 5 ? ' and others' : '');
  const known = [listed, hiddenReceiversText(route?.hidden)].filter(Boolean).join(', and ');
  const such = known && `: ${known}`;
  const receivers =
    address === undefined ? `A consumer of ${queue}` : `Every subscriber of ${address}`;
  const form = {
    title: `Edit and send a copy of ${id}`,
    text: `${receivers} gets the copy${such}. The original stays as it is.`,
    values: messageValues({ ...message, payloadText: bytes.toString() }),
  };
  const command = address === undefined ? 'queue send' : 'topic publish';
  return { command, label: 'send a copy', form, values: address ? { address } : { queue } };
}

function editRefusal(messages: readonly ShownMessage[]): string | false {
  if (messages.length !== 1) {
    return false;
  }
  return (
    deletedRefusal(messages[0]!) ||
    (isBinary(messages[0]!) && 'A binary payload cannot be edited here. w saves it as a file.')
  );
}
