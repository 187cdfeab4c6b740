import type { Receiver, RouteExplanation } from '../client/client.ts';
import { hiddenText } from './no-access-count-text.ts';

interface ExplanationLine {
  readonly text: string;
  readonly indent: number;
  readonly tone: 'title' | 'plain' | 'muted' | 'warn' | 'danger';
}

/** Lays out an explanation for a terminal or the screen. The texts are not escaped. */
export function explanationLines({
  address,
  refusal,
  receivers,
  hidden,
  notes,
}: RouteExplanation): ExplanationLine[] {
  const line = (text: string, tone: ExplanationLine['tone'] = 'plain', indent = 0) => ({
    text,
    tone,
    indent,
  });
  const describe = ({ kind, name, filter, cause, sentence }: Receiver) => [
    line(`${kind === 'client' ? 'MQTT client' : kind} ${name}  ${filter}`, 'plain', 2),
    ...(cause === 'matches'
      ? []
      : [line(sentence, cause === 'full' || cause === 'paused' ? 'warn' : 'muted', 4)]),
  ];
  const section = (title: string, lines: ExplanationLine[]) =>
    lines.length === 0 ? [] : [line(''), line(title, 'title'), ...lines];
  const getting = receivers.filter(({ gets }) => gets).flatMap(describe);
  const unseen = hiddenReceiversText(hidden);
  if (unseen) {
    getting.push(line(unseen, 'plain', 2));
  }
  const nobody = hidden ? 'nobody' : 'nobody that you may see';
  return [
    refusal === undefined
      ? line(`A message to ${address} would be accepted.`)
      : line(`A message to ${address} would be refused. ${refusal.sentence}`, 'danger'),
    ...(refusal === undefined
      ? section('Would get it', getting.length > 0 ? getting : [line(nobody, 'warn', 2)])
      : section('Would get it if it were accepted', getting)),
    ...section('Would not get it', receivers.filter(({ gets }) => !gets).flatMap(describe)),
    ...(notes.length > 0 ? ['', ...notes] : []).map((note) => line(note, 'muted')),
  ];
}

/** Counts the receivers of a message that the user may not see. Empty if none are known. */
export const hiddenReceiversText = (hidden: RouteExplanation['hidden']): string =>
  hiddenText({ subscription: hidden?.subscriptions, 'MQTT client': hidden?.clients });

/** The reasons why a tree may lack addresses. */
export const incompleteText = {
  reading: 'Still reading …',
  unavailable: 'A partition is unavailable.',
  memory: 'Some are missing: the node needs a larger heap.',
};
