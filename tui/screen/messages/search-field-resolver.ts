import {
  guessJsonTerm,
  jsonField,
  readsPayload,
  termsOf,
} from '../../../proto/shared/text/search/search-term.ts';
import { type Line, span } from '../terminal/styled-line.ts';
import type { ShownMessage } from './message-model.ts';
import { fieldsOf, isEncoded, jsonFieldsOf } from './payload-rendering.ts';

export const notSearchedText = 'A search cannot see decoded fields.';

const fieldsMax = 200;
/** The fields of a search that do not belong to the payload. */
const ownField =
  /^(name|key|dedup|address|sender|consumer|priority|attempts|error|cause|after|before|json(\..*)?|header\..+|exact\..+)$/i;
/**
 * A name with a value, as in `id=42`, `"id": 42` or `total>9`. Other words and quoted texts match
 * without a name.
 */
const termPattern =
  /(!?)(?:"([^"\s]+)":\s*|([^\s":=<>!]+)(:|==?|(?=[<>])))("(?:[^"\\]|\\.)*"|[^\s"]+)|!?"(?:[^"\\]|\\.)*"|\S+/g;

/** The names and paths of a payload's fields. The row of a decoded payload keeps only the names. */
function namedPathsOf(message: ShownMessage): { name: string; path: readonly string[] }[] {
  return isEncoded(message)
    ? Array.from(fieldsOf(message).keys(), (name) => ({ name, path: name.split('.') }))
    : jsonFieldsOf(message);
}

/**
 * The payload fields that a list has shown. It turns a column's name in a typed search into its
 * `json.` term.
 */
export class SearchFieldResolver {
  readonly #paths = new Map<string, readonly string[]>();
  #hasDecoded = false;

  /** Records whether the list has decoded payloads, which a search cannot read. */
  recordDecoded(messages: readonly ShownMessage[]): void {
    this.#hasDecoded ||= messages.some(isEncoded);
  }

  /** The warning for a search that may miss decoded payloads. */
  warningFor(search: string): Line {
    return this.#hasDecoded && termsOf(search).some(readsPayload)
      ? [span(`${notSearchedText} `, 'warn')]
      : [];
  }

  add(messages: readonly ShownMessage[]): void {
    for (const message of messages) {
      const isKnown = [...fieldsOf(message).keys()].every(
        (name) => name === '' || this.#paths.has(name),
      );
      if (isKnown || this.#paths.size >= fieldsMax) {
        continue;
      }
      for (const { name, path } of namedPathsOf(message)) {
        this.#paths.set(name, path);
      }
    }
  }

  /** Rewrites `customer.id:4711`, `order_id=42` and the like. Other terms stay as they are. */
  searchOf(typed: string): string {
    return typed.replace(termPattern, (term, not, quotedName, name, sign, value) => {
      if (quotedName !== undefined) {
        return (
          this.#jsonTerm(not, quotedName, value.replace(/[,}]+$/, '')) ??
          guessJsonTerm(term) ??
          term
        );
      }
      return (name === undefined ? undefined : this.#plainTerm(not, name, sign, value)) ?? term;
    });
  }

  /**
   * The term for a name without quotation marks. Undefined leaves the typed text, because `a=b` may
   * be text to find.
   */
  #plainTerm(not: string, name: string, sign: string, value: string): string | undefined {
    const isOwn = ownField.test(name);
    const term = isOwn && sign === ':' ? undefined : this.#jsonTerm(not, name, value);
    if (term !== undefined) {
      return term;
    }
    if (isOwn) {
      return `${not}${name}:${value}`;
    }
    // The node would refuse a path without `json.`.
    return sign === ':' && /^[a-z]+\.[a-z]/i.test(name) ? `${not}json.${name}:${value}` : undefined;
  }

  #jsonTerm(not: string, name: string, value: string): string | undefined {
    const path = this.#pathOf(name);
    return path && `${not}${jsonField(path)}:${value}`;
  }

  /** The path of a field. The end of its name is enough, if no other field ends like that. */
  #pathOf(name: string): readonly string[] | undefined {
    const alike = [...this.#paths.keys()].filter((each) =>
      each.endsWith(name.replace(/^\.?/, '.')),
    );
    return this.#paths.get(alike.length === 1 && !this.#paths.has(name) ? alike[0]! : name);
  }
}
