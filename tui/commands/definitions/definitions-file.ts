// Reads and writes a definitions file, YAML or JSON, and finds the line of a mistake in it.

import { Document, visit } from 'yaml';
import { escapeForTerminal } from '../../../proto/shared/text/json/escape-for-terminal.ts';
import { fileTextOf, lineMatching } from '../../../proto/shared/text/text-file.ts';
import type { DefinitionSet, Issue } from '../../client/client.ts';
import { checkDefinitions, fieldsOf, isMapping, mayContainSecret } from '../../client/internal.ts';
import { sizeText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { readAtMost, readFile } from '../parse/read-payload.ts';
import { type DefinitionsConverter, invalidFileError, type SkippedItem } from './converter-base.ts';
import { fromMosquitto } from './mosquitto.ts';
import { type MosquittoFiles, readMosquittoFiles } from './mosquitto-files.ts';
import { parseYaml } from './parse-yaml.ts';
import { fromRabbitMq, isRabbitMq } from './rabbitmq.ts';

const fileBytesMax = 16 * 1024 * 1024;
const mistakesShownMax = 20;

export interface DefinitionsFile {
  readonly definitions: DefinitionSet;
  /** The parts of another broker's file that have no equivalent. */
  readonly skipped: readonly (Omit<SkippedItem, 'path'> & { readonly at: string })[];
  /** Returns `file:line` for a JSON pointer into `definitions`. */
  locationOf(path: string): string;
}

/**
 * Reads and checks a file, or stdin for `-`.
 * @throws CommandError `file_unreadable`, `invalid_definitions`
 */
export async function readDefinitionsFile(
  file: string,
  context: CommandContext,
): Promise<DefinitionsFile> {
  const name = file === '-' ? 'stdin' : file;
  const text = await readText(name, file === '-' ? context.shell.stdin : readFile(file));
  const files = await readMosquittoFiles(name, text, (other) => readText(other, readFile(other)));
  const mosquitto = files && (await convertMosquitto(files, context));
  try {
    return definitionsOf(name, text, context, mosquitto);
  } catch (error) {
    // Text from a web page has no-break spaces. As indentation or after a colon, they cause
    // misleading errors.
    const line = lineMatching(text, /^[ -]*(?:"?\w+"?:)? *\u00a0/);
    throw line
      ? invalidFileError(
          `${name}:${line}`,
          'The line has a no-break space. Replace it with an ordinary one.',
        )
      : error;
  }
}

/** Converts Mosquitto's files. @throws CommandError `forbidden` if the import could only fail */
async function convertMosquitto(
  files: MosquittoFiles,
  { client, call }: CommandContext,
): Promise<DefinitionsConverter> {
  const broker = await (await client()).definitions.export({ ...call, onWarning() {} });
  if (files.settings !== undefined && broker.users === undefined) {
    throw new CommandError(
      'forbidden',
      'Only an admin can import mosquitto.conf. Log in as one: a token is not enough.',
    );
  }
  return fromMosquitto(files, broker);
}

/**
 * Parses and checks a file's text. Throws the last mistake, and prints the earlier ones as notes.
 */
function definitionsOf(
  name: string,
  text: string,
  context: CommandContext,
  mosquitto?: DefinitionsConverter,
): DefinitionsFile {
  const parsed = mosquitto ? undefined : parseYaml(name, text);
  const value = parsed?.value;
  const inFile = (path: string) => (parsed ? `${name}:${parsed.lineOf(path)}` : path);
  const converted = isRabbitMq(value) ? fromRabbitMq(value) : mosquitto;
  const locationOf = (path: string) => inFile(converted?.originOf(path) ?? path);
  const unset: Issue[] = [];
  const filled = converted?.definitions ?? withVariables(value, context.shell.env, unset);
  const { definitions, issues } = checkDefinitions(filled);
  const mistakes = [
    ...(converted?.issues ?? unset).map(({ path, message }) =>
      invalidFileError(inFile(path), message),
    ),
    ...issues
      .slice(0, mistakesShownMax)
      .map(({ path, message }) => invalidFileError(locationOf(path), message)),
  ].slice(0, mistakesShownMax);
  const last = mistakes.pop();
  for (const { message } of mistakes) {
    context.note(`chasqui: ${message}`);
  }
  if (last !== undefined) {
    throw last;
  }
  const skipped = (converted?.skipped ?? []).map(({ path, ...rest }) => ({
    ...rest,
    at: inFile(path),
  }));
  return { definitions, skipped, locationOf };
}

/**
 * Copies parsed definitions, and replaces `${NAME}` in the fields that can contain a secret. Adds
 * the mistakes to `issues`.
 */
function withVariables(
  value: unknown,
  env: NodeJS.ProcessEnv,
  issues: Issue[],
  path = '',
): unknown {
  // Only paths such as /queues/0/field/header, and their beginnings, can lead to a secret.
  const [matched, field] =
    /^(?:\/(?:queue|subscription)s(?:\/\d+(?:\/(\w+)(?:\/[^/]*)?)?)?)?$/.exec(path) ?? [];
  if (matched === undefined || (field && !mayContainSecret(field, fieldsOf.queue[field]))) {
    return value;
  }
  const inner = (one: unknown, step: string | number) =>
    withVariables(one, env, issues, `${path}/${step}`);
  if (Array.isArray(value)) {
    return value.map(inner);
  }
  if (isMapping(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, inner(one, key)]));
  }
  if (!field || typeof value !== 'string') {
    return value;
  }
  return value.replace(/\$\$\{|\$\{(?:(\w+)\})?/g, (found, name?: string) => {
    const text = found === '$${' ? '${' : name && Object.hasOwn(env, name) && env[name]?.trim();
    const cause = name
      ? `the variable ${name}, which is unset or empty`
      : `\${NAME} for a variable, or $\${ for \${`;
    if (!text) {
      issues.push({ path, message: `${field} needs ${cause}.` });
    }
    return text || found;
  });
}

export function toYaml(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_, node) {
      // Without quotes, this name in a payload would be read as YAML's merge key.
      if (node.value === '<<') {
        node.type = 'QUOTE_DOUBLE';
      }
      // Escapes work only in double quotes.
      if (typeof node.value === 'string' && escapeLines(node.value) !== node.value) {
        node.type = 'QUOTE_DOUBLE';
      }
    },
  });
  return escapeLines(document.toString({ lineWidth: 0 }));
}

const escapeLines = (text: string): string => text.replace(/[^\n]+/g, escapeForTerminal);

async function readText(name: string, stream: AsyncIterable<Buffer | string>): Promise<string> {
  const tooLarge = () =>
    invalidFileError(name, `The file is larger than ${sizeText(fileBytesMax)}. Split it.`);
  const bytes = await readAtMost(stream, fileBytesMax, tooLarge);
  try {
    return fileTextOf(bytes);
  } catch (error) {
    throw invalidFileError(name, `${(error as Error).message}.`);
  }
}
