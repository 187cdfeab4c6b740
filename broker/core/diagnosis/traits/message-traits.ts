import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import { decodeUtf8 } from '../../../../proto/shared/bytes.ts';
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { jobNameHeader } from '../../../../proto/shared/text/job-name-header.ts';
import { childrenOf } from '../../../../proto/shared/text/json/json-children.ts';
import {
  mayBeBase64Json,
  payloadJson,
  unwrapInSteps,
} from '../../../../proto/shared/text/json/json-in-base64.ts';
import { isJsonContent, trimmedJson } from '../../../../proto/shared/text/json/json-scan.ts';
import {
  anyItem,
  exactTerm,
  type JsonStep,
  jsonField,
  looseTerms,
  presenceTerm,
  type SearchField,
  searchTerm,
} from '../../../../proto/shared/text/search/search-term.ts';
import { withoutPrivatePrefix } from '../../routing/topic-filter.ts';

/**
 * The facts by which a message is compared with others. Each is a search term that the message
 * matches.
 */
export interface Traits {
  /**
   * The terms, one on each line: `json.total:7` for a value, `exact.json.total:7` for the value
   * with its type, `json.total:*` for the field itself, and `size:11` for the payload's bytes.
   */
  readonly terms: string;
  /** The JSON fields whose content was not read to its end, such as `json.items`. */
  readonly unread: readonly string[];
}

const traitLimits = {
  /** The most JSON values that are read in one message. */
  values: 256,
  itemsOfList: 20,
  depth: 5,
  /** A longer value counts only as a field that is present. */
  valueLength: 100,
  /** A larger object is not opened, unless it is the payload itself and was checked at its send. */
  nestedBytes: 64 * 1024,
};

const quote = 0x22;
const openList = 0x5b;
const openObject = 0x7b;

/**
 * Reads the traits of a message. It takes steps, because the fields of a large payload may lie
 * megabytes apart.
 */
export function* traitsOf(message: IMessage): Steps<Traits> {
  const reader = new TraitReader();
  if (message.key) {
    reader.addValue('key', message.key);
  }
  if (message.address) {
    reader.addValue('address', withoutPrivatePrefix(message.address));
  }
  if (message.publishedBy) {
    reader.addValue('sender', message.publishedBy);
  }
  for (const { name, value } of message.headers ?? []) {
    const header = (name ?? '').toLowerCase();
    const field = header === jobNameHeader ? 'name' : { header };
    reader.add(searchTerm(field, undefined)?.slice(1));
    reader.addValue(field, value ?? '');
  }
  const payload = message.payload ?? new Uint8Array();
  reader.add(`size:${payload.length}`);
  if (isJsonContent(message.contentType ?? '')) {
    yield* reader.readJson(trimmedJson(payload));
  } else if (payload.length > traitLimits.nestedBytes) {
    reader.unread.add('json');
  } else {
    yield* reader.readJson(payloadJson(payload));
  }
  return { terms: [...reader.terms].join('\n'), unread: [...reader.unread] };
}

interface JsonValue {
  readonly json: Uint8Array;
  readonly path: readonly JsonStep[];
}

const isTooLarge = ({ json, path }: JsonValue): boolean =>
  path.length >= traitLimits.depth || (path.length > 0 && json.length > traitLimits.nestedBytes);

class TraitReader {
  readonly terms = new Set<string>();
  readonly unread = new Set<string>();
  /**
   * The JSON values, outer ones first. So a large inner part cannot use up the limit before the
   * job's name is read.
   */
  readonly #values: JsonValue[] = [];

  add(...terms: (string | undefined)[]): void {
    for (const term of terms) {
      if (term !== undefined) {
        this.terms.add(term);
      }
    }
  }

  addValue(field: SearchField, value: string): void {
    if (value.length <= traitLimits.valueLength) {
      this.add(searchTerm(field, value));
    }
  }

  *readJson(payload: Uint8Array | undefined): Steps<void> {
    if (payload === undefined) {
      return;
    }
    this.#values.push({ json: payload, path: [] });
    for (const { json, path } of this.#values) {
      this.add(presenceTerm(path));
      if (json[0] === openList || json[0] === openObject) {
        yield* this.#open(json, path);
      } else {
        yield* this.#readScalar(json, path);
      }
    }
  }

  *#readScalar(json: Uint8Array, path: readonly JsonStep[]): Steps<void> {
    if (json.length <= traitLimits.valueLength) {
      const text = decodeUtf8(json, 0, json.length);
      this.add(...looseTerms(path, text), exactTerm(path, text));
    }
    if (json[0] !== quote || !mayBeBase64Json(json, 1)) {
      return;
    }
    if (json.length > traitLimits.nestedBytes) {
      this.unread.add(jsonField(path));
    } else {
      const inner = yield* unwrapInSteps(json, 'string');
      if (inner !== undefined) {
        yield* this.#open(inner, path);
      }
    }
  }

  *#open(json: Uint8Array, path: readonly JsonStep[]): Steps<void> {
    const isList = json[0] === openList;
    const countMax = isList ? traitLimits.itemsOfList : traitLimits.values;
    const children = isTooLarge({ json, path }) ? [] : yield* childrenOf(json, countMax + 1);
    let isCut = isTooLarge({ json, path }) || children.length > countMax;
    // The last of several fields with one name counts, as in a search.
    for (const [name, value] of isList ? children : new Map(children)) {
      if (this.#values.length >= traitLimits.values || name.length > traitLimits.valueLength) {
        isCut = true;
      } else {
        this.#values.push({ json: value, path: [...path, isList ? anyItem : name] });
      }
    }
    if (isCut) {
      this.unread.add(jsonField(path));
    }
  }
}
