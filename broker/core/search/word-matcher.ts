import { deadHeaderPrefix } from '../../../proto/options.ts';
import { decodeUtf8, utf8Length } from '../../../proto/shared/bytes.ts';
import type { Steps } from '../../../proto/shared/stepwise-work.ts';
import { mayBeBase64Json, unwrapInSteps } from '../../../proto/shared/text/json/json-in-base64.ts';
import { JsonReader, stepBytes } from '../../../proto/shared/text/json/json-reader.ts';
import { withoutPrivatePrefix } from '../routing/topic-filter.ts';
import { JsonUnescaper } from './json-unescaper.ts';
import {
  deadLetterFact,
  failureOf,
  type SearchedMessage,
  type SearchInSteps,
  type SearchRules,
} from './search-predicate-types.ts';
import type { WholeTerm } from './value-matchers.ts';

/**
 * Builds the matcher of the terms without a field. Each is looked for in all texts of a message,
 * whatever the case, and with or without JSON's escapes. An id matches only as a whole.
 * A compressed, binary or deleted payload may contain a word that is not found in its bytes.
 */
export function wordMatcher(
  terms: readonly WholeTerm[],
  { isUncorrected = false }: SearchRules,
): SearchInSteps {
  const words = terms.map(({ value, isInverse }) => ({ word: value.toLowerCase(), isInverse }));
  return function* (searched) {
    const finder = new WordFinder(
      words.map(({ word }) => word),
      isUncorrected ? undefined : new JsonUnescaper(),
    );

    for (const id of [searched.id, deadLetterFact(searched, 'id')]) {
      if (isUncorrected) {
        finder.readText(`${id}\n`);
      } else {
        finder.missing.delete(id.toLowerCase());
      }
    }
    finder.readText(textBesidePayload(searched));
    yield* finder.readPayload(searched.message.payload ?? new Uint8Array());

    const { missing, hasReadBinary } = finder;
    if (words.some(({ word, isInverse }) => isInverse && !missing.has(word))) {
      return false;
    }
    if (missing.size > 0 && (hasReadBinary || searched.payloadDeleted)) {
      return undefined;
    }
    return words.every(({ word, isInverse }) => isInverse || !missing.has(word));
  };
}

/** The texts of a message, except for its payload and its ids. */
function textBesidePayload(searched: SearchedMessage): string {
  const { address, headers, key } = searched.message;
  const named = (headers ?? []).flatMap(({ name, value }) =>
    name === `${deadHeaderPrefix}id` ? [name] : [name, value],
  );
  return [key, withoutPrivatePrefix(address ?? ''), failureOf(searched), ...named].join('\n');
}

const isInsideCharacter = (byte: number | undefined): boolean =>
  byte !== undefined && (byte & 0xc0) === 0x80;

/** The control characters that no text has: all but white space and the escape of colour codes. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they mark binary data
const binaryCharacter = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

/** Whether `size` bytes that decode to this text are binary. Invalid UTF-8 grows when decoded. */
const isBinary = (text: string, size: number): boolean =>
  binaryCharacter.test(text) || utf8Length(text) !== size;

/** Looks for words in a text that arrives piece by piece. */
class WordFinder {
  /** The words that have not been found yet. */
  readonly missing: Set<string>;
  hasReadBinary = false;
  readonly #longest: number;
  readonly #unescaper: JsonUnescaper | undefined;
  /** The ends of the raw and the unescaped text so far, where a word may have begun. */
  #rawTail = '';
  #unescapedTail = '';

  /** Without an `unescaper`, it searches only in the raw text. */
  constructor(words: readonly string[], unescaper: JsonUnescaper | undefined) {
    this.missing = new Set(words);
    this.#longest = Math.max(...words.map(({ length }) => length));
    this.#unescaper = unescaper;
  }

  readText(piece: string): void {
    const raw = this.#rawTail + piece;
    const unescaped = this.#unescapedTail + (this.#unescaper?.read(piece) ?? piece);

    this.#searchIn(raw);
    if (unescaped !== raw) {
      this.#searchIn(unescaped);
    }

    this.#rawTail = raw.slice(-this.#longest);
    this.#unescapedTail = unescaped.slice(-this.#longest);
  }

  #searchIn(text: string): void {
    const lowerCase = text.toLowerCase();
    for (const word of this.missing) {
      if (lowerCase.includes(word)) {
        this.missing.delete(word);
      }
    }
  }

  *readPayload(payload: Uint8Array): Steps<void> {
    yield* this.#readWithWrappedJson(payload);
    const json = this.missing.size === 0 ? undefined : yield* unwrapInSteps(payload, 'payload');
    if (json !== undefined) {
      yield* this.#readWithWrappedJson(json);
    }
  }

  /** Reads a text. If it is JSON, reads the JSON that its strings hold in base64 too. */
  *#readWithWrappedJson(bytes: Uint8Array): Steps<void> {
    yield* this.#readBytes(bytes);
    const reader = new JsonReader(bytes);
    while (this.missing.size > 0 && reader.next()) {
      if (reader.isYieldPoint) {
        yield;
      }
      if (reader.isYieldPoint || !mayBeBase64Json(bytes, reader.start + 1)) {
        continue;
      }
      const inner = yield* unwrapInSteps(bytes.subarray(reader.start, reader.end), 'string');
      if (inner !== undefined) {
        yield* this.#readWithWrappedJson(inner);
      }
    }
  }

  *#readBytes(bytes: Uint8Array): Steps<void> {
    this.readText('\n');
    for (let start = 0; start < bytes.length && this.missing.size > 0;) {
      if (start > 0) {
        yield;
      }
      let end = Math.min(bytes.length, start + stepBytes);
      // A character has at most three bytes after its first.
      for (let added = 0; added < 3 && isInsideCharacter(bytes[end]); added++) {
        end += 1;
      }
      const text = decodeUtf8(bytes, start, end);
      this.hasReadBinary ||= isBinary(text, end - start);
      this.readText(text);
      start = end;
    }
  }
}
