import { binaryFormats } from '../../payloads/declared-format.ts';
import type { DecodingChoice } from '../../payloads/decode-payload.ts';
import { readableSummary } from '../../payloads/decoded-text.ts';
import { DecodingBudget } from '../../payloads/decoding-budget.ts';
import { ProtoSchema } from '../../payloads/proto-schema.ts';
import type { Payload } from '../../text/payload-text.ts';
import { usageError } from '../command-error.ts';
import { choice, type OptionSet, repeated, text, type ValuesOf } from '../option.ts';
import type { TableColumn } from '../print/output-view.ts';

/** Options of every command that shows payloads. */
export const decodingOptions = {
  payloadFormat: choice('format', binaryFormats, 'Decode payloads that state no format as this'),
  proto: repeated('file', 'A .proto file with the field names of Protobuf payloads'),
  protoType: text('name', 'The message type in the .proto file, if it has several'),
} satisfies OptionSet;

export type DecodingValues = ValuesOf<typeof decodingOptions>;

/** Reads the files of --proto. Undefined if there are none. */
export function schemaOf(paths: readonly string[]): ProtoSchema | undefined {
  return paths.length === 0 ? undefined : forOption('--proto', () => new ProtoSchema(paths));
}

/** Checks the options and reads their files. A .proto file implies the format Protobuf. */
export function decodingOf(options: DecodingValues): DecodingChoice {
  const { payloadFormat, proto, protoType } = options;
  const schema = schemaOf(proto);

  if (protoType !== undefined) {
    if (schema === undefined) {
      throw usageError('--proto-type needs the file that defines the type. Add --proto FILE.');
    }
    forOption('--proto-type', () => schema.mustFind(protoType));
  }
  return { format: payloadFormat ?? (schema && 'protobuf'), schema, messageType: protoType };
}

/** The table column of payloads, decoded as the options say. */
export function payloadColumn(
  options: DecodingValues,
  budget = new DecodingBudget(),
): TableColumn<Payload> {
  const decoding = { ...decodingOf(options), budget };
  return { title: 'PAYLOAD', cell: (message) => readableSummary(message, decoding) };
}

function forOption<T>(flag: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw usageError(`${flag}: ${(error as Error).message}`);
  }
}
