import {
  matchesMqttFilter,
  nameOfAddress,
  parseShare,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { MessageStatus } from '../../client/client.ts';
import { fetchResult } from '../../operations/messages/fetch-ack-result.ts';
import { readableResult } from '../../payloads/decoded-text.ts';
import { deadReasonText, messageEventText, progressText } from '../../text/message-event-text.ts';
import { hiddenText } from '../../text/no-access-count-text.ts';
import {
  dayText,
  shortDurationText,
  timeLeftText,
  timeOfDayText,
  zoneSuffix,
} from '../../text/number-text.ts';
import { stateWord } from '../../text/postponement-text.ts';
import { errorText } from '../broker-connection.ts';
import type { PollCall } from '../data-poller.ts';
import type { Screen } from '../screen.ts';
import { hangingIndent } from '../terminal/labelled-values.ts';
import { type Line, span } from '../terminal/styled-line.ts';
import { attemptsOf, type ShownMessage } from './message-model.ts';

/** A message's state and history in one queue or subscription. */
type Delivery = MessageStatus['groups'][number];

const signs = {
  ready: span('○ ', 'accent'),
  leased: span('▸ ', 'warn'),
  scheduled: span('◌ ', 'accent'),
  dead: span('✖ ', 'danger'),
  acked: span('✔ ', 'ok'),
  expired: span('✖ ', 'danger'),
  dropped: span('✖ ', 'danger'),
};

/** The local time of day, with milliseconds. */
export const preciseTime = (instant: string): string =>
  timeOfDayText(Date.parse(instant)) + instant.slice(19, 23);
/** The local date as 2030-01-31, which is the Swedish format. */

/**
 * Draws the history of a message: its publication, what happened in each queue and subscription
 * that got it, and the MQTT clients of its address. `isLatest` is for the newest message of an
 * address: it changes often, so its events are not fetched.
 */
export function historyLines(
  screen: Screen,
  message: ShownMessage,
  width: number,
  isLatest = false,
): Line[] {
  const now = screen.connection.now();
  const day = dayText(message.publishedAt);
  const zone = zoneSuffix(new Date(message.publishedAt));
  const time = isLatest ? '' : `published ${day} ${preciseTime(message.publishedAt)}${zone}, `;
  const lines = hangingIndent([span(' ● ', 'accent')], time + senderText(message, now), width);
  const { deliveries, hidden, result, error } = isLatest
    ? readLatest(screen, message)
    : readEvents(screen, message.id);
  const end = span(' └ ', 'muted');
  if (error !== undefined) {
    return [...lines, ...hangingIndent([end], errorText(error), width)];
  }
  const clients = clientTexts(screen, message, isLatest ? 3 : 20);
  const unseen = hiddenText({ subscription: hidden });
  const receivers = [deliveries ?? [], unseen || [], clients ?? []].flat();
  if (receivers.length === 0) {
    lines.push(...hangingIndent([end], deliveries && clients ? nobodyText : '…', width));
  }
  const linesOf = (receiver: Delivery | string): Line[] => {
    const [branch, stem] =
      receiver === receivers.at(-1) ? [end, '     '] : [span(' ├ ', 'muted'), ' │   '];
    if (typeof receiver === 'string') {
      return hangingIndent([branch, span('→ ', 'accent')], receiver, width, stem);
    }
    const state = hangingIndent(
      [branch, signs[receiver.state]],
      stateText(receiver, now),
      width,
      stem,
    );
    return [...state, ...eventLines(receiver, day, stem, width)];
  };
  lines.push(...receivers.flatMap(linesOf));
  if (result) {
    lines.push(
      ...hangingIndent(
        [span('     result ', 'muted')],
        shortened(readableResult(result)),
        width,
        '     ',
      ),
    );
  }
  return lines;
}

function senderText({ publishedAt, publishedBy, client }: ShownMessage, now: number): string {
  return `${shortDurationText(now - Date.parse(publishedAt))} ago, by ${publishedBy}${client ? `, MQTT client ${client}` : ''}`;
}

function eventLines(
  { events = [], eventsMissing }: Delivery,
  day: string,
  stem: string,
  width: number,
): Line[] {
  const lines = events.flatMap((event) => {
    const time = `${dayText(event.at)} ${preciseTime(event.at)}`.replace(`${day} `, '');
    return hangingIndent([span(`${stem}${time} `, 'muted')], messageEventText(event), width, stem);
  });
  return eventsMissing
    ? [[span(`${stem}earlier events are no longer known`, 'muted')], ...lines]
    : lines;
}

/** The MQTT clients that get the messages of an address, or of `TOPIC/#`. */
export function mqttReceivers(screen: Screen, receives: string, limit: number) {
  const fetch = (call: PollCall) =>
    screen.client.clients.list({ receives, limit, part: 'first' }, call);
  const { value, error } = screen.read(`receivers ${limit} ${receives}`, fetch, {
    everyMs: 3_000,
    delayMs: 100,
  });
  if (value === undefined) {
    return error === undefined ? undefined : { clients: [], more: 0, hidden: undefined, error };
  }
  return {
    clients: value.clients,
    more: Math.max(0, (value.total ?? 0) - limit),
    hidden: value.hidden,
  };
}

/**
 * Describes the MQTT clients that subscribe to a message's address now. Deliveries to them are not
 * recorded.
 */
function clientTexts(
  screen: Screen,
  { address, publishedAt }: ShownMessage,
  limit: number,
): string[] | undefined {
  if (address === undefined) {
    return [];
  }
  const receivers = mqttReceivers(screen, address, limit);
  if (receivers === undefined) {
    return undefined;
  }
  if (receivers.error) {
    return ['MQTT clients cannot be listed here'];
  }
  const texts = receivers.clients.map(({ name, filters, connected, connectedAt = '', waiting }) => {
    const own = filters.find(({ filter }) =>
      matchesMqttFilter(parseShare(filter)?.filter ?? filter, nameOfAddress(address)),
    );
    const state = connected
      ? connectedAt > publishedAt && 'connected after this message'
      : `away, ${waiting} waiting`;
    return [`MQTT client ${name}: filter ${own?.filter}, QoS ${own?.qos}`, state]
      .filter(Boolean)
      .join(', ');
  });
  const more = receivers.more > 0 ? `and ${receivers.more} more MQTT clients` : '';
  return [...texts, more, hiddenText({ 'MQTT client': receivers.hidden })].filter(Boolean);
}

/**
 * Polls the state of an address's newest message. The poll outlives the message, so the pane does
 * not flicker.
 */
function readLatest(screen: Screen, { id, address }: ShownMessage) {
  const fetch = (call: PollCall) => screen.client.messages.status(id, call);
  const { value, error } = screen.read(`latest ${address}`, fetch, { delayMs: 100 });
  return {
    deliveries: value?.groups,
    hidden: value?.hiddenSubscriptions,
    result: undefined,
    error,
  };
}

const nobodyText =
  'no subscription got it, and no MQTT client that you can see subscribes to it now';

const resultLengthMax = 1_000;

const shortened = (text: string): string =>
  text.length <= resultLengthMax
    ? text
    : `${text.slice(0, resultLengthMax)}… (the command message wait prints all of it)`;

/**
 * Polls a message's state. The node reads its log for the history, so that is fetched only after a
 * change.
 */
function readEvents(screen: Screen, id: string) {
  const { messages } = screen.client;
  const { value: status, error } = screen.read(`state ${id}`, (call) => messages.status(id, call));
  const value = status?.groups;
  const history =
    value &&
    screen.read(
      `history ${id}`,
      async (call) => (await messages.status(id, { ...call, history: true })).groups,
      {
        version: value.map(({ name, state, attempts }) => [name, state, attempts]).join(),
      },
    ).value;
  const result =
    value &&
    screen.read(`result ${id}`, (call) => fetchResult(screen.client, { id, groups: value }, call), {
      version: value.map(({ state }) => state).join(),
    }).value;
  const deliveries = value
    ?.toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
    .map((delivery): Delivery => {
      const { events = [], eventsMissing = false } =
        history?.find(({ name }) => name === delivery.name) ?? {};
      return { ...delivery, events, eventsMissing };
    });
  return { deliveries, hidden: status?.hiddenSubscriptions, result, error };
}

function stateText(delivery: Delivery, now: number): string {
  const { kind, name, state, consumer, leaseUntil, dueAt, expiresAt, events, reason } = delivery;
  const left = (instant: string): string => timeLeftText(Date.parse(instant) - now);
  const attempts = attemptsOf(delivery);
  const facts = [
    consumer === undefined ? stateWord(delivery) : `${state} by ${consumer}`,
    leaseUntil && `${left(leaseUntil)} left`,
    delivery.progress !== undefined && `progress ${progressText(delivery.progress)}`,
    state === 'scheduled' &&
      dueAt &&
      `due ${delivery.postponed ? 'within' : 'in'} ${left(dueAt)} (${dayText(dueAt)} ${timeOfDayText(Date.parse(dueAt))})`,
    attempts > 0
      ? `${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}`
      : state === 'ready' && !events?.length && 'not delivered yet',
    expiresAt && `expires in ${left(expiresAt)}`,
    !events?.length && deadReasonText(reason),
  ];
  return `${kind} ${name}: ${facts.filter(Boolean).join(', ')}`;
}
