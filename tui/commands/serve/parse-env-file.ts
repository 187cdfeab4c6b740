import { usageError } from '../command-error.ts';

/** One `NAME=value` of a file of settings. */
export interface Setting {
  readonly name: string;
  readonly value: string;
  readonly line: number;
  /** The value without its trailing comment, if it has an unquoted "#" after a space. */
  readonly beforeComment: string | undefined;
  /** Whether the value has an unquoted "#". */
  readonly hasBareHash: boolean;
}

type Value = Pick<Setting, 'value' | 'beforeComment' | 'hasBareHash'>;

/** Matches blank lines and comment lines. */
const emptyLines = /(?:[ \t]*(?:[#;].*)?\n)*[ \t]*(?:[#;].*$)?/y;
const nameAndSign = /(?:export[ \t]+)?(\w+)[ \t]*=/y;
const toEndOfLine = /(?:\\[\s\S]|[^\\\n])*/y;
const quoted = { "'": /[ \t]*'([^'\n]*)'/y, '"': /[ \t]*"((?:\\[\s\S]|[^"\\\n])*)"/y } as const;
/**
 * Matches typographic quotes and spaces, as word processors insert them, at either end of a value.
 */
const lookalike =
  /^[\u2018-\u201f\xab\xbb\xa0\u2000-\u200f]|[\u2018-\u201f\xab\xbb\xa0\u2000-\u200f]$/;

/**
 * Parses settings as systemd parses an `EnvironmentFile=`. A "#" or ";" starts a comment only at
 * the start of a line. Quotes are removed, and a trailing "\" continues the line. As in a shell,
 * `export` is skipped and a comment may follow a quoted value. Lines that systemd would silently
 * skip or change are refused.
 * @throws CommandError `usage`, with the line number
 */
export function parseEnvFile(text: string, path: string): Setting[] {
  const reader = new SettingsReader(text.replace(/\r\n?/g, '\n'), path);
  const settings: Setting[] = [];
  for (let setting = reader.next(); setting !== undefined; setting = reader.next()) {
    settings.push(setting);
  }
  return settings;
}

class SettingsReader {
  readonly #text: string;
  readonly #path: string;
  #at = 0;
  /** The line number of the setting being parsed, for error messages. */
  #line = 1;

  constructor(text: string, path: string) {
    this.#text = text;
    this.#path = path;
  }

  next(): Setting | undefined {
    this.#take(emptyLines);
    if (this.#at >= this.#text.length) {
      return undefined;
    }
    this.#line = this.#text.slice(0, this.#at).split('\n').length;
    const name = this.#take(nameAndSign)?.[1];
    if (name === undefined) {
      throw this.#refusal('write CHASQUI_NODE_LOG_LEVEL=warn, or # and a comment');
    }
    const inQuotes = this.#inQuotes();
    const rest = this.#take(toEndOfLine)![0].trimStart();
    const isComment = inQuotes !== undefined && rest.startsWith('#');
    const read = this.#plain(inQuotes ?? '', isComment ? '' : rest);
    const found = lookalike.exec(read.value)?.[0];
    if (found === undefined) {
      return { name, line: this.#line, ...read };
    }
    const code = found.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0');
    throw this.#refusal(
      `the value begins or ends with U+${code}, which only looks like a quote or a space`,
    );
  }

  #inQuotes(): string | undefined {
    let value: string | undefined;
    for (;;) {
      const single = this.#take(quoted["'"])?.[1];
      const double = single ?? this.#take(quoted['"'])?.[1]?.replace(/\\([\s\S])/g, unescapeQuoted);
      if (double === undefined) {
        break;
      }
      value = (value ?? '') + double;
    }
    const [, open] = /^[ \t]*(['"])/.exec(this.#text.slice(this.#at)) ?? [];
    if (open !== undefined) {
      throw this.#refusal(`the quote ${open} is not closed`);
    }
    return value;
  }

  /**
   * Parses the unquoted rest of a value in a settings file. `before` is the quoted text that
   * precedes it.
   */
  #plain(before: string, rest: string): Value {
    const trimmed = rest.replace(/(?<!\\)[ \t]+$/, '');
    const [, lost] = /(?<!\\)\\(\w)/.exec(trimmed) ?? [];
    if (lost !== undefined) {
      throw this.#refusal(`a "\\" before "${lost}" gets lost: put the value in single quotes`);
    }
    const unescaped = (text: string): string => before + text.replace(/\\([\s\S])/g, unescapePlain);
    const commentAt = trimmed.search(/[ \t]+#/);
    return {
      value: unescaped(trimmed),
      beforeComment: commentAt < 0 ? undefined : unescaped(trimmed.slice(0, commentAt)),
      hasBareHash: /(?<!\\)#/.test(trimmed),
    };
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text);
    if (found === null) {
      return undefined;
    }
    this.#at = pattern.lastIndex;
    return found;
  }

  #refusal(reason: string) {
    return usageError(`${this.#path}, line ${this.#line}: ${reason}.`);
  }
}

const unescapePlain = (_: string, char: string): string => (char === '\n' ? '' : char);

function unescapeQuoted(both: string, char: string): string {
  if (char === '\n') {
    return '';
  }
  return /["\\`$]/.test(char) ? char : both;
}
