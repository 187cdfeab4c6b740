// The field of a form that is bound to one topic. It asks for the part of an address or filter that
// follows the topic, so no typed text can lead to another topic.
import {
  firstLevel,
  reservedTopic,
  topicOfName,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { FieldError, linesOf } from '../../commands/command-form.ts';
import { type FormField, formField } from './form.ts';

const hints = {
  address: 'Optional path within the topic, like eu/created',
  filter: 'The paths to match, like eu/#, one in each line; * is one level, # any number',
};
const mqttHint = 'An MQTT name that does not begin with a topic, like /devices/1';

/** A form field that stands in for a command's argument of the same name. */
export interface TopicPathField extends FormField {
  readonly topic: string;
  /** Builds the whole address, or the filters, from the typed paths. @throws FieldError */
  complete(typed: string): string;
}

/** Creates the field for an argument. The first level of `suggested` is the fixed topic. */
export function topicPathField(name: keyof typeof hints, suggested: string): TopicPathField {
  const topic = firstLevel(suggested);
  const isMqtt = topic === reservedTopic;
  // The user may type the slash after the topic. In an MQTT name, a leading slash is part of the
  // name.
  const hasSeparator = (path: string) => !isMqtt && path.trimStart().startsWith('/');
  const prefix = (path: string) => (hasSeparator(path) ? topic : `${topic}/`);

  const completePath = (path: string): string => {
    if (isMqtt) {
      mustBeReservedName(name, path);
    }
    return path === '' ? topic : prefix(path) + path;
  };

  // A path that begins with an empty level keeps its separator.
  const initial = suggested.slice(topic.length).replace(isMqtt ? /^\// : /^\/(?=[^/])/, '');
  const hint = isMqtt ? mqttHint : hints[name];
  return {
    ...formField(name, 'Path', hint, { initial, required: false }),
    topic,
    prefix,
    kind: name === 'filter' ? 'lines' : 'text',
    complete: (typed) => linesOf(typed).map(completePath).join('\n'),
  };
}

/** Throws unless an MQTT name belongs to the reserved topic. */
function mustBeReservedName(field: string, name: string): void {
  if (name === '') {
    throw new FieldError(field, `Path is missing. ${mqttHint}.`);
  }
  const topic = topicOfName(name);
  if (topic !== reservedTopic) {
    throw new FieldError(
      field,
      `${name} belongs to the topic ${topic}. Select that topic, or write /${name} to stay in ${reservedTopic}.`,
    );
  }
}
