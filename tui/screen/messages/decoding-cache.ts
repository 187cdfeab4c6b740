// Keeps decoding from slowing the terminal UI. A list has thousands of rows, each poll fetches them
// again, and a small payload may expand to megabytes. So a row keeps only its label and its fields,
// by the message's id. Rows are decoded when they are drawn, and wait once a frame has used its
// time.
import { topicOfName } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { TypedPayload } from '../../payloads/declared-format.ts';
import {
  type DecodedPayload,
  type DecodingChoice,
  decodePayload,
  isEncoded,
} from '../../payloads/decode-payload.ts';
import type { Screen } from '../screen.ts';

/** The fields of a message that identify it, and that decide how it is decoded. */
interface Decodable extends TypedPayload {
  readonly id: string;
  readonly publishedAt: string;
  readonly address?: string | undefined;
  readonly queue?: string | undefined;
}

/** The part of a decoded payload that a row of a list shows. */
export interface DecodedRow {
  readonly label: string;
  readonly hasFailed: boolean;
  readonly fields: ReadonlyMap<string, string>;
}

/** The row of a payload that a later frame decodes. */
export const pendingRow: DecodedRow = {
  label: 'decoding …',
  hasFailed: false,
  fields: new Map([['', '']]),
};

/** A queue, topic or address for which the user can choose a format. */
export interface FormatScope {
  readonly kind: 'queue' | 'topic' | 'address';
  readonly name: string;
}

/** The time for decoding rows before the screen draws and takes keys again. */
const timeSliceMs = 100;
/** The number of rows to keep. It is more than any list has. */
const rowsMax = 8_000;
const wholePayloadsMax = 4;

const scopeKey = ({ kind, name }: FormatScope): string => `${kind} ${name}`;
const messageKey = ({ id, publishedAt, bytes }: Decodable): string =>
  `${id} ${publishedAt} ${bytes.length}`;

/** The scopes that a message belongs to, the narrowest first. */
export function scopesOf({ address, queue = '' }: Decodable): FormatScope[] {
  if (address === undefined) {
    return [{ kind: 'queue', name: queue }];
  }
  return [
    { kind: 'address', name: address },
    { kind: 'topic', name: topicOfName(address) },
  ];
}

type DecodingScreen = Pick<Screen, 'options' | 'read' | 'steadyNow'>;

/** The formats that the user has chosen during one login, and the payloads decoded with them. */
export class DecodingCache {
  /** The number of choices so far. Anything derived from payloads is stale once it changes. */
  version = 0;
  readonly #screen: DecodingScreen;
  readonly #choices = new Map<string, DecodingChoice>();
  readonly #rows = new Map<string, DecodedRow>();
  readonly #whole = new Map<string, DecodedPayload>();
  #isEncoded = new WeakMap<Buffer, boolean>();
  /** The time at which this tick of the event loop began to decode rows. */
  #tickStart: number | undefined;

  constructor(screen: DecodingScreen) {
    this.#screen = screen;
  }

  /** The narrowest scope of a message that has a choice. */
  chosenScope(message: Decodable): FormatScope | undefined {
    return scopesOf(message).find((scope) => this.#choices.has(scopeKey(scope)));
  }

  choiceFor(message: Decodable): DecodingChoice {
    const scope = this.chosenScope(message);
    return scope ? this.#choices.get(scopeKey(scope))! : { schema: this.#screen.options.schema };
  }

  /** Sets the choice for one of a message's scopes, and removes that of a narrower one. */
  choose(message: Decodable, scope: FormatScope, choice: DecodingChoice): void {
    this.#choices.delete(scopeKey(scopesOf(message)[0]!));
    this.#choices.set(scopeKey(scope), choice);

    this.version += 1;
    this.#rows.clear();
    this.#whole.clear();
    this.#isEncoded = new WeakMap();
  }

  /** Whether a payload has something to decode. */
  isEncoded(message: Decodable): boolean {
    return this.#isEncoded.getOrInsertComputed(message.bytes, () =>
      isEncoded(message, this.choiceFor(message)),
    );
  }

  /** Decodes a whole payload at once. Use it only for the selected message. */
  whole(message: Decodable): DecodedPayload | undefined {
    if (!this.isEncoded(message)) {
      return undefined;
    }
    return cached(this.#whole, messageKey(message), wholePayloadsMax, () => this.#decode(message));
  }

  /** The row of a payload, or `pendingRow`. Undefined if there is nothing to decode. */
  row(message: Decodable, toRow: (decoded: DecodedPayload) => DecodedRow): DecodedRow | undefined {
    if (!this.isEncoded(message)) {
      return undefined;
    }

    const key = messageKey(message);
    if (!this.#rows.has(key) && !this.#hasTime()) {
      // The end of this poll asks for the next frame, and a snapshot waits for it.
      this.#screen.read(`decoding ${this.#tickStart}`, async () => {});
      return pendingRow;
    }
    return cached(this.#rows, key, rowsMax, () =>
      toRow(this.#whole.get(key) ?? this.#decode(message)),
    );
  }

  #decode(message: Decodable): DecodedPayload {
    return decodePayload(message, this.choiceFor(message))!;
  }

  #hasTime(): boolean {
    const now = this.#screen.steadyNow();
    if (this.#tickStart === undefined) {
      this.#tickStart = now;
      setImmediate(() => {
        this.#tickStart = undefined;
      });
    }
    return now - this.#tickStart < timeSliceMs;
  }
}

/** Reads a cache of at most `sizeMax` entries. A new entry replaces the oldest. */
function cached<T>(cache: Map<string, T>, key: string, sizeMax: number, create: () => T): T {
  const value = cache.getOrInsertComputed(key, create);
  if (cache.size > sizeMax) {
    cache.delete(cache.keys().next().value!);
  }
  return value;
}
