import type { FeedMessage as FeedMessageJson } from '../../../proto/http/feeds.ts';
import { decodeUtf8, joinBytes } from '../../../proto/shared/bytes.ts';
import { jobNameOf } from '../../../proto/shared/text/job-name-header.ts';
import { parseExactJson } from '../../../proto/shared/text/json/exact-json.ts';
import { reviveBigint } from '../../../proto/shared/text/json/json-format.ts';
import { knownOptions, type MethodUsage, refuseAnyOptions } from '../unknown-option-checks.ts';
import { isRawPayload, payloadBytes } from './payload-bytes.ts';

/** The fields that every message from the broker has. */
export type PublishedJson = Omit<FeedMessageJson, 'queue' | 'dueAt'>;

const jsonUsage: MethodUsage<{ readonly bigint?: boolean }> = {
  call: 'json(…)',
  takes: { bigint: true },
};

/** The content and the metadata of a stored message. */
export class PublishedMessage<Payload = unknown> {
  /** Exists only for the compiler, which tells messages of different payload types apart by it. */
  declare readonly '~payload'?: Payload;
  readonly #json: PublishedJson;
  #checked: { readonly value: unknown } | undefined;
  /** The parsed payload, if it came as bytes. */
  #parsed: unknown;

  /** Makes `json()` return the value that a schema made of the payload. */
  static keepChecked(message: PublishedMessage, value: unknown): void {
    message.#checked = { value };
  }

  /**
   * Whether two deliveries are of one message. The id alone is not enough, because it can repeat
   * after a restore.
   */
  static areSame(one: PublishedMessage, other: PublishedMessage): boolean {
    return one.id === other.id && one.#json.publishedAt === other.#json.publishedAt;
  }

  constructor(json: PublishedJson) {
    this.#json = json;
  }

  /** The id of the message, such as `7-1234`. */
  get id(): string {
    return this.#json.id;
  }

  /** The job's name, if any. */
  get name(): string | undefined {
    return jobNameOf(this.#json);
  }

  /** The message's key, if any. */
  get key(): string | undefined {
    return this.#json.key;
  }

  /** The message's dedup id, if any. */
  get dedupId(): string | undefined {
    return this.#json.dedupId;
  }

  /** From 0 to 9. Messages with a higher priority are delivered first. */
  get priority(): number {
    return this.#json.priority ?? 0;
  }

  /** The topic and path that the message was published to. Undefined for a queue message. */
  get address(): string | undefined {
    return this.#json.address;
  }

  /** The message's headers. */
  get headers(): Readonly<Record<string, string>> {
    return this.#json.headers ?? {};
  }

  /** The media type of the payload, such as `application/json`. */
  get contentType(): string {
    return this.#json.contentType;
  }

  /** When the broker accepted the message. */
  get publishedAt(): Date {
    return new Date(this.#json.publishedAt);
  }

  /** The sender's user name. */
  get publishedBy(): string {
    return this.#json.publishedBy;
  }

  /**
   * Parses the payload as JSON. An integer is a `bigint` if a number would change its digits. With
   * `bigint: true`, every integer beyond `Number.MAX_SAFE_INTEGER` is one, and `bigint: false`
   * rounds instead. If the handle has a schema, returns the schema's output.
   * @throws SyntaxError when it is not JSON.
   */
  json<T extends Payload = Payload>(options?: { readonly bigint?: boolean }): T {
    const bigint = options === undefined ? undefined : knownOptions(options, jsonUsage).bigint;
    if (this.#checked !== undefined) {
      return this.#checked.value as T;
    }
    if (bigint === false) {
      return JSON.parse(this.text()) as T;
    }
    if (bigint) {
      const text = this.text();
      // A reviver is slow, and only an integer of 16 digits or more needs it.
      return JSON.parse(text, /\d{16}/.test(text) ? reviveBigint : undefined) as T;
    }
    const { payload } = this.#json;
    if (payload !== undefined && !isRawPayload(payload)) {
      return payload as T;
    }
    this.#parsed ??= parseExactJson(payloadBytes(this.#json));
    return this.#parsed as T;
  }

  /** The payload as it was sent, read as UTF-8. */
  text(): string;
  text(...given: unknown[]): string {
    refuseAnyOptions(given, 'text()');
    return decodeUtf8(payloadBytes(this.#json));
  }

  /** The payload as it was sent. */
  bytes(): Uint8Array;
  bytes(...given: unknown[]): Uint8Array {
    refuseAnyOptions(given, 'bytes()');
    return joinBytes([payloadBytes(this.#json)]);
  }
}
