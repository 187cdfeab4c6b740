// The text of a node's settings file, in the syntax of systemd's EnvironmentFile.
import { parseEnvFile, type Setting } from '../../tui/commands/serve/parse-env-file.ts';
import { PreflightError } from './errors.ts';
import { operatorPath, readText } from './read-local-files.ts';

const prefix = 'CHASQUI_NODE_';
export const holdKey = 'MAX_FEATURE_LEVEL';

/** The spellings that the script accepts, and systemd skips or reads differently. */
const shellSyntax = /^[ \t]*export[ \t]|^[^#;\n]*["'][ \t]*#|^[ \t]*[#;].*\\$/m;

/** The path of the operator's settings. `directory` is that of the list. */
export const templatePath = (directory: string): string => operatorPath(directory, 'chasqui.env');

/**
 * Reads the operator's settings, and returns them in a syntax that systemd shares. @throws
 * PreflightError
 */
export function readTemplate(directory: string): string {
  const path = templatePath(directory);
  const text = readText(path);
  try {
    parseEnvFile(text, path);
  } catch (error) {
    throw new PreflightError((error as Error).message);
  }
  return [...valuesOf(text)].map(settingLine).join('');
}

const settingLine = ([name, value]: readonly [string, string]): string =>
  `${name}=${quoted(value)}\n`;

/** The settings in a text. Like systemd, it skips the lines that it cannot read. */
function valuesOf(text: string): Map<string, string> {
  const parse = (part: string): Setting[] | undefined => {
    try {
      return parseEnvFile(part, '');
    } catch {
      return undefined;
    }
  };
  const settings = parse(text) ?? text.split('\n').flatMap((line) => parse(line) ?? []);
  return new Map(settings.map(({ name, value }) => [name, value]));
}

/** The value of `CHASQUI_NODE_${key}`. Undefined if it is absent or empty. */
export const settingIn = (text: string | undefined, key: string): string | undefined =>
  valuesOf(text ?? '').get(`${prefix}${key}`) || undefined;

/** Gives `CHASQUI_NODE_${key}` a value, in the last line. Undefined removes the setting. */
export function withSetting(text: string, key: string, value: string | undefined): string {
  if (settingIn(text, key) === value) {
    return text;
  }

  const oldLines = new RegExp(`^[ \\t]*${prefix}${key}[ \\t]*=(?:\\\\[^]|[^\\\\\\n])*\\n?`, 'gm');
  const others = text.replace(oldLines, '').replace(/[^\n]$/, '$&\n');
  return value === undefined ? others : others + settingLine([`${prefix}${key}`, value]);
}

const quoted = (value: string): string =>
  /[\s"'\\]/.test(value) ? `"${value.replace(/["\\]/g, '\\$&')}"` : value;

/** Only the node's own settings. `--config` refuses other variables, such as NODE_OPTIONS. */
export function nodeSettingsOnly(text: string): string {
  return [...valuesOf(text)]
    .filter(([name]) => name.startsWith(prefix))
    .map(settingLine)
    .join('');
}

/** The feature level that these settings hold, if any. */
export function heldLevelIn(text: string | undefined): number | undefined {
  const level = Number.parseInt(settingIn(text, holdKey) ?? '', 10);
  return Number.isNaN(level) ? undefined : level;
}

/** The lowest of the levels that are held. */
export function lowestLevel(levels: readonly (number | undefined)[]): number | undefined {
  const held = levels.filter((level) => level !== undefined);
  return held.length === 0 ? undefined : Math.min(...held);
}

/** Makes settings hold a level, unless they hold a lower one. */
export const withHeldLevel = (text: string, level: number | undefined): string =>
  withSetting(text, holdKey, lowestLevel([heldLevelIn(text), level])?.toString());

/** Raises a hold to the level that the data has already. Settings without a hold get none. */
export function withHoldAtLeast(text: string, dataLevel: number): string {
  const held = heldLevelIn(text);
  return held !== undefined && held < dataLevel ? withSetting(text, holdKey, `${dataLevel}`) : text;
}

/** Names the settings that differ. The values stay unnamed, because they may be secret. */
export function differencesBetween(before: string, after: string): string[] {
  const old = valuesOf(before);
  const wanted = valuesOf(after);

  const differences = [...new Set([...old.keys(), ...wanted.keys()])].flatMap((name) => {
    if (!wanted.has(name)) {
      return `${name} is removed`;
    }
    if (!old.has(name)) {
      return `${name} is added`;
    }
    return old.get(name) === wanted.get(name) ? [] : `${name} changes`;
  });

  // Release 0.8.0 installed the operator's text as it was.
  if (shellSyntax.test(before) && !shellSyntax.test(after)) {
    differences.push('lines that systemd misreads are rewritten');
  }
  return differences;
}

export interface NodeHostAndZone {
  readonly name: string;
  /** The address on which the node listens. */
  readonly host: string;
  readonly zone: string | undefined;
}

/** Puts a node's name, zone and address into the operator's settings. */
export function settingsForNode(template: string, { name, host, zone }: NodeHostAndZone): string {
  let text = withSetting(template, 'NAME', settingIn(template, 'NAME') && name);
  text = withSetting(text, 'STORE', settingIn(text, 'STORE')?.replaceAll('{node}', name));
  text = withSetting(text, 'ZONE', zone ?? settingIn(text, 'ZONE'));

  // Loopback and 0.0.0.0 are the same on each server.
  const hosts = /(^|:\/\/)(?!127\.0\.0\.1|0\.0\.0\.0|localhost)[\w.-]+(?=:\d|,|\/|$)/g;
  for (const key of ['LISTEN', 'PEER_LISTEN', 'PEER_ADVERTISE']) {
    text = withSetting(text, key, settingIn(text, key)?.replace(hosts, `$1${host}`));
  }
  return text;
}
