// Finds and reads the files of Mosquitto: `mosquitto.conf`, the files that it includes, its ACL and
// its passwords.
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { invalidFileError } from './converter-base.ts';

/** A line that is neither empty nor a comment. `at` is its `file:line`. */
export interface MosquittoLine {
  readonly words: string;
  readonly at: string;
}

export interface MosquittoSetting {
  readonly key: string;
  readonly value: string;
  readonly at: string;
}

export interface MosquittoFiles {
  /** The `file:line` of the notes that concern everything. */
  readonly start: string;
  /** Undefined if only an ACL file was given. */
  readonly settings?: readonly MosquittoSetting[];
  /** The files and directories that were read. Undefined if only an ACL file was given. */
  readonly paths?: readonly string[];
  /**
   * An `include_dir` outside the directory of `mosquitto.conf`. If that file is a copy, it may be
   * the wrong machine's.
   */
  readonly foreignDirectory?: MosquittoSetting | undefined;
  readonly acl?: readonly MosquittoLine[] | undefined;
  readonly passwords?: readonly MosquittoLine[] | undefined;
}

type ReadText = (file: string) => Promise<string>;

const yamlField = /^[ \t{"'-]*\w+["']?:/m;
const usualSetting =
  /^[ \t]*(?:listener|port|include_dir|allow_anonymous|password_file|acl_file|persistence|pid_file|log_dest|(?:global_)?plugin|plugin_load)\s/m;
const passwordFile =
  'This is a password file of Mosquitto. Apply the mosquitto.conf that names it, or a file with the line "password_file PATH".';

/** Whether a text has a line of an ACL file, and no field of YAML or JSON. */
export const isAclFile = (text: string): boolean =>
  /^[ \t]*(?:user|topic|pattern)\s/m.test(text) && !yamlField.test(text);

export function linesOf(file: string, text: string): MosquittoLine[] {
  const lines = text
    .split('\n')
    .map((words, index) => ({ words: words.trim(), at: `${file}:${index + 1}` }));
  return lines.filter(({ words }) => /^[^#]/.test(words));
}

/**
 * Reads the files that belong to `file`, whose content is `text`. Undefined if it is not a file of
 * Mosquitto.
 */
export async function readMosquittoFiles(
  file: string,
  text: string,
  read: ReadText,
): Promise<MosquittoFiles | undefined> {
  const start = `${file}:1`;
  const lines = linesOf(file, text);
  if (/^[^"']+:\$\w+\$/.test(lines[0]?.words ?? '')) {
    throw invalidFileError(file, passwordFile);
  }
  if (!usualSetting.test(text) || yamlField.test(text)) {
    return isAclFile(text) ? { start, acl: lines } : undefined;
  }
  const settings: MosquittoSetting[] = [];
  const paths = [file];
  let foreignDirectory: MosquittoSetting | undefined;
  for (const setting of settingsOf(file, text)) {
    if (setting.key !== 'include_dir') {
      settings.push(setting);
      continue;
    }
    const directory = locate(setting, file);
    const included = filesIn(directory, setting);
    if (!isInside(dirname(file), directory)) {
      foreignDirectory ??= setting;
    }
    paths.push(join(directory, sep), ...included);
    for (const other of included) {
      settings.push(...settingsOf(other, await read(other)));
    }
  }
  const linesNamedBy = async (key: string) => {
    const named = settings.filter((setting) => setting.key === key);
    const [path, other] = new Set(named.map((setting) => locate(setting, file)));
    const cause = `Chasqui has one set of users and permissions for all listeners. Join the files of ${key}, or remove one.`;
    if (other !== undefined) {
      throw invalidFileError(named.at(-1)!.at, cause);
    }
    if (path === undefined) {
      return undefined;
    }
    paths.push(path);
    return linesOf(path, await read(path));
  };
  const acl = await linesNamedBy('acl_file');
  return {
    start,
    settings,
    paths,
    foreignDirectory,
    acl,
    passwords: await linesNamedBy('password_file'),
  };
}

function settingsOf(file: string, text: string): MosquittoSetting[] {
  return linesOf(file, text).map(({ words, at }) => {
    // Mosquitto 2.1 also takes the two files as options of its own plugins.
    const [, key, value = ''] =
      /^(?:plugin_opt_(?=(?:acl|password)_file))?([\w.-]+)\s+(.+)$/.exec(words) ?? [];
    if (key === undefined) {
      throw invalidFileError(at, 'Write the name of a setting, a space, and its value.');
    }
    return { key, value, at };
  });
}

/**
 * Finds the path that a setting names. A relative one is tried beside `mosquitto.conf`, then in the
 * working directory. Last come the ends of the path beside `mosquitto.conf`, for the paths of a
 * container or another machine.
 */
function locate({ key, value, at }: MosquittoSetting, conf: string): string {
  const beside = join(dirname(conf), basename(value));
  const copy = value
    .split('/')
    .filter(Boolean)
    .map((_, index, steps) => join(dirname(conf), ...steps.slice(index)))
    .find(existsSync);
  const found =
    [isAbsolute(value) ? value : join(dirname(conf), value), value].find(existsSync) ?? copy;
  if (found === undefined) {
    throw invalidFileError(
      at,
      `There is no ${key} ${value}. Correct the path, or copy it to ${beside}.`,
    );
  }
  if (
    copy === undefined ||
    isInside(dirname(conf), found) ||
    realpathSync(found) === realpathSync(copy)
  ) {
    return found;
  }
  const wayOut =
    'For the second one, write its path here. For the first one, move the second one away.';
  throw invalidFileError(
    at,
    `${key} can mean this machine's ${found}, or its copy ${copy}. ${wayOut}`,
  );
}

const isInside = (directory: string, path: string) =>
  join(resolve(path), sep).startsWith(join(resolve(directory), sep));

function filesIn(directory: string, setting: MosquittoSetting): string[] {
  try {
    const names = readdirSync(directory).filter((name) => name.endsWith('.conf'));
    return names
      .sort(new Intl.Collator('en', { caseFirst: 'upper' }).compare)
      .map((name) => join(directory, name));
  } catch (error) {
    throw invalidFileError(setting.at, (error as Error).message);
  }
}
