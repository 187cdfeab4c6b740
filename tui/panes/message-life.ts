import { eventText, reasonText } from '../commands/message/event-text.ts';
import { formatAge, formatCount, formatLeft } from '../layout/format-quantity.ts';
import { wrapWords } from '../layout/wrap-text.ts';
import type { MessagePlace } from '../state/broker-port.ts';
import { whyOf } from '../state/dead-letters.ts';
import { heldLease, nodeNow } from '../state/selectors.ts';
import { nameOf } from '../state/subject.ts';
import type { Dialog, MessageRow, UiState } from '../state/ui-state.ts';
import { type Line, lineWidth, type Span, span } from '../theme/line.ts';
import { instantText } from './instant-text.ts';

type Places = Extract<Dialog, { kind: 'inspector' }>['places'];

/** A step of its life: what it came to, and what more is known of that. */
interface Step {
  readonly mark: Span;
  readonly text: string;
  /** What happened on the way there. */
  readonly events?: readonly { readonly at: string; readonly text: string }[];
}

/** From its publishing to where it is or ended, in every queue and subscription that it reached, and what happened on the way. */
export function lifeLines(state: UiState, message: MessageRow, places: Places, width: number): Line[] {
  const { publishedAt, publishedBy } = message;
  const age = formatAge(nodeNow(state) - publishedAt);
  const published = `published ${instantText(publishedAt)}, ${age} ago, by ${publishedBy}`;
  const steps = stepsOf(state, message, places);
  return [
    ...stepLines([span('● ', 'accent')], '  ', published, width),
    ...steps.flatMap(({ events = [], mark, text }, index) => {
      const isLast = index === steps.length - 1;
      const below = isLast ? '    ' : '│   ';
      return [
        ...stepLines([span(isLast ? '└ ' : '├ ', 'muted'), mark], below, text, width),
        ...events.flatMap((event) => {
          const start = `${below}${event.at}`;
          return stepLines([span(start, 'muted')], below.padEnd(start.length), event.text, width);
        }),
      ];
    }),
  ];
}

function stepLines(first: Line, below: string, text: string, width: number): Line[] {
  return wrapWords(text, width - Math.max(below.length, lineWidth(first))).map((row, index) => [
    ...(index === 0 ? first : [span(below, 'muted')]),
    span(row),
  ]);
}

/** As the list had it, until the node has said it. */
function stepsOf(state: UiState, message: MessageRow, places: Places): readonly Step[] {
  const { attempts, consumer, dueAt, error, leaseUntil, reason } = message;
  if (places === undefined) {
    const known = { attempts, consumer, dueAt, leaseUntil, reason: whyOf({ error, reason }) };
    return message.state === undefined ? [] : [stepOf(state, message.id, { ...known, state: message.state })];
  }
  if ('code' in places) return [{ mark: span('? ', 'warn'), text: places.sentence }];
  if (places.length === 0) return [{ mark: span('○ ', 'muted'), text: 'kept by its topic; no subscription got it' }];
  return places.map((place) => {
    const step = stepOf(state, message.id, place);
    return { ...step, text: `${nameOf(place.group)}: ${step.text}`, events: eventTexts(place, message.publishedAt) };
  });
}

function eventTexts({ events = [], eventsMissing }: MessagePlace, publishedAt: number): NonNullable<Step['events']> {
  const day = instantText(publishedAt).slice(0, 10);
  return [
    ...(eventsMissing ? [{ at: '', text: 'what happened before is not in the log any more, or too far back' }] : []),
    ...events.map((event) => {
      const at = instantText(Date.parse(event.at)).replace(' UTC', '');
      return { at: `${at.startsWith(day) ? at.slice(11) : at} `, text: eventText(event) };
    }),
  ];
}

const marks: Readonly<Record<MessagePlace['state'], Span>> = {
  ready: span('○ ', 'accent'),
  leased: span('▸ ', 'warn'),
  scheduled: span('◌ ', 'accent'),
  dead: span('✖ ', 'danger'),
  acked: span('✔ ', 'ok'),
  expired: span('✖ ', 'warn'),
  dropped: span('✖ ', 'warn'),
};

function stepOf(state: UiState, id: string, place: Omit<MessagePlace, 'group'>): Step {
  const { attempts, dueAt, events = [], expiresAt, reason, state: became } = place;
  const more = [
    became === 'leased' ? leaseText(state, id, place) : '',
    became === 'scheduled' && dueAt !== undefined
      ? `due ${instantText(dueAt)}, in ${formatLeft(dueAt - nodeNow(state))}`
      : '',
    triesText(became, attempts),
    expiresAt === undefined ? '' : `expires in ${formatLeft(expiresAt - nodeNow(state))}`,
    // What happened last says why.
    events.length === 0 ? reasonText(reason) : '',
  ];
  return { mark: marks[became], text: [became, ...more.filter((part) => part !== '')].join(', ') };
}

/** Of what ended otherwise than as a dead letter nobody counts them. */
function triesText(became: MessagePlace['state'], attempts: number): string {
  if (attempts > 0) return `${formatCount(attempts)} ${attempts === 1 ? 'try' : 'tries'}`;
  return became === 'ready' ? 'not delivered yet' : '';
}

function leaseText(
  state: UiState,
  id: string,
  { consumer = 'someone', leaseUntil }: Omit<MessagePlace, 'group'>,
): string {
  const held = heldLease(state, id);
  const until = held?.message.leaseUntil ?? leaseUntil;
  if (until === undefined) return '';
  return `by ${held === undefined ? consumer : 'you here'}, ${formatLeft(until - nodeNow(state))} left`;
}
