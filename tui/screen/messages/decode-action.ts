// The key and the form with which the user chooses the format of binary payloads.
import { FieldError, type FormValues } from '../../commands/command-form.ts';
import { binaryFormats, declaredMessageType, formatNames } from '../../payloads/declared-format.ts';
import { type DecodingChoice, decodingText } from '../../payloads/decode-payload.ts';
import { ProtoSchema } from '../../payloads/proto-schema.ts';
import { formField, openForm } from '../dialogs/form.ts';
import type { ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type DecodingCache, scopesOf } from './decoding-cache.ts';
import type { ShownMessage } from './message-model.ts';
import { contentOf, decodedOf, formatsOf } from './payload-rendering.ts';

const formatFields = [
  formField('format', 'Format', 'For payloads that state no format; gzip is always recognised', {
    kind: 'choice',
    choices: ['none', ...binaryFormats],
  }),
  formField('file', '.proto file', 'For Protobuf; without a file, the fields have numbers', {
    required: false,
  }),
  formField('type', 'Message type', 'For a .proto file with several messages, like shop.Order', {
    required: false,
  }),
];

const scopeField = formField('scope', 'For this', 'The whole topic, or only this address', {
  kind: 'choice',
  choices: ['topic', 'address'],
});

/** The action that chooses a format for the queue, topic or address of a message. None for JSON. */
export function decodeActions(screen: Screen, message: ShownMessage | undefined): ScreenAction[] {
  if (message?.decodings === undefined) {
    return [];
  }
  const { decodings: decodingCache } = message;
  const run = () => askFormat(screen, decodingCache, message);
  return [{ key: 'decode', label: 'decode as', inFooter: mayNeedChoice(message), run }];
}

/** Whether a payload still shows as bytes, or could use a .proto file. */
const mayNeedChoice = (message: ShownMessage): boolean =>
  formatsOf(contentOf(message))[0] === 'bytes' ||
  decodedOf(message)?.label.endsWith(formatNames.protobuf) === true;

function askFormat(screen: Screen, decodingCache: DecodingCache, message: ShownMessage): void {
  const scopes = scopesOf(message);
  const { format = 'none', schema, messageType = '' } = decodingCache.choiceFor(message);
  const startScope = decodingCache.chosenScope(message) ?? scopes.at(-1)!;

  const submit = (values: FormValues): void => {
    const scope = scopes.find(({ kind }) => kind === values.scope) ?? startScope;
    decodingCache.choose(message, scope, choiceOf(values, message, schema));

    const decoded = decodingCache.whole(message);
    const result = decoded === undefined ? 'not decoded' : decodingText(decoded);
    const sentence = `Set for ${scope.kind} ${scope.name}. ${message.id}: ${result}.`;
    screen.activity.report(decoded?.failure === undefined ? 'ok' : 'note', sentence);
  };

  openForm(screen, {
    title: `Decode the payloads of ${scopes[0]!.name}`,
    text: 'Changes only how this screen shows them, until you quit.',
    fields: scopes.length > 1 ? [...formatFields, scopeField] : formatFields,
    values: { format, file: filesText(schema), type: messageType, scope: startScope.kind },
    submit,
  });
}

const filesText = (schema: ProtoSchema | undefined): string => schema?.paths.join(', ') ?? '';

/** Checks the form's values. The files are read again, because the user may have edited them. */
function choiceOf(values: FormValues, message: ShownMessage, before?: ProtoSchema): DecodingChoice {
  const file = values.file?.trim() ?? '';
  const messageType = values.type?.trim() || undefined;
  const chosenFormat = binaryFormats.find((format) => format === values.format);
  if (file === '') {
    if (messageType !== undefined) {
      throw new FieldError('file', `Name the .proto file that defines ${messageType}.`);
    }
    return { format: chosenFormat };
  }

  const isNewFile = file !== filesText(before);
  const schema = forField('file', () => new ProtoSchema(isNewFile ? [file] : before!.paths));
  const format = chosenFormat ?? (isNewFile ? 'protobuf' : undefined);
  if (format === 'protobuf' || messageType !== undefined) {
    forField('type', () => schema.mustFind(messageType ?? declaredMessageType(message)));
  }
  return { format, schema, messageType };
}

function forField<T>(field: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new FieldError(field, (error as Error).message);
  }
}
