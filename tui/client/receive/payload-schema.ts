import { isAnyArrayBuffer } from '../../../proto/shared/bytes.ts';
import { parseExactText } from '../../../proto/shared/text/json/exact-json.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { ChasquiError, type Issue } from '../chasqui-error.ts';
import { encodeJson, invalidFieldError } from '../send/encode-json.ts';
import type { OutgoingMessage } from '../send/outgoing-message.ts';
import { knownOptions } from '../unknown-option-checks.ts';
import { Reject, settleFailure, type WorkOptions } from '../worker/worker.ts';
import { PublishedMessage } from './published-message.ts';
import type { ReceivedMessage } from './received-message.ts';

/** A schema of any library that implements Standard Schema 1, such as Zod, Valibot or ArkType. */
export interface PayloadSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly version: 1;
    readonly validate: (value: unknown) => Result<Output> | Promise<Result<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type Result<Output = unknown> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The options of a handle for a queue, topic or subscription. */
export interface HandleOptions<Input = unknown, Output = Input> {
  /**
   * Checks each payload and gives it its type. A send whose payload does not match the schema is
   * refused. A received message that does not match becomes a dead letter.
   */
  readonly schema?: PayloadSchema<Input, Output> | undefined;
}

/** The reason why a message is not sent. A schema may throw any value. */
interface Refusal {
  readonly error: unknown;
}

/** The refusal of each message of a call. A valid message has none. */
export type SchemaRefusals = readonly (Refusal | undefined)[];

/** The maximum number of issues in an error. */
const issuesMax = 10;

/** Checks the payloads that one handle sends and receives. */
export class PayloadValidator {
  readonly #schema: PayloadSchema['~standard'];
  /**
   * Resolves when all sends so far have been checked. Undefined unless an asynchronous check is
   * running.
   */
  #latest: Promise<unknown> | undefined;

  /**
   * Returns the check for a handle, or undefined if it has no schema. @throws ChasquiError
   * `invalid_request`
   */
  static of(
    kind: string,
    options: HandleOptions<unknown, unknown> | undefined,
  ): PayloadValidator | undefined {
    // Catches `queue(name, schema)`, which would otherwise check nothing.
    if (Object(options)['~standard'] !== undefined) {
      throw invalidFieldError('/schema', 'goes into the options: write { schema }');
    }
    // As a callback of `map`, the method gets an index here.
    if (typeof options !== 'number') {
      knownOptions(options, { call: `${kind}(name, …)`, takes: { schema: true } });
    }
    return options?.schema === undefined ? undefined : new PayloadValidator(options.schema);
  }

  private constructor(schema: PayloadSchema) {
    if (schema?.['~standard']?.version !== 1) {
      throw invalidFieldError(
        '/schema',
        'is not a Standard Schema: use one of Zod, Valibot or ArkType',
      );
    }
    this.#schema = schema['~standard'];
  }

  /**
   * Checks the messages of one call. The result is a promise while this or an earlier check is
   * asynchronous. These promises resolve in the order of their calls. A call with nothing to send
   * waits for no earlier one.
   */
  refusalsOf(messages: readonly OutgoingMessage[]): SchemaRefusals | Promise<SchemaRefusals> {
    const checks = messages.map((message) => this.#refusalOf(message));
    const isChecked = !checks.some((check) => check instanceof Promise);
    const mustWaitForEarlier = this.#latest !== undefined && checks.includes(undefined);
    if (isChecked && !mustWaitForEarlier) {
      return checks as SchemaRefusals;
    }

    const latest = Promise.all([Promise.all(checks), this.#latest]).then(([refusals]) => refusals);
    this.#latest = latest;
    void latest.then(() => {
      if (this.#latest === latest) {
        this.#latest = undefined;
      }
    });
    return latest;
  }

  #refusalOf(message: OutgoingMessage): Refusal | undefined | Promise<Refusal | undefined> {
    try {
      const result = this.#schema.validate(asReceived(message));
      return 'then' in Object(result)
        ? Promise.resolve(result)
            .then(refusalIn)
            .catch((error: unknown) => ({ error }))
        : refusalIn(result as Result);
    } catch (error) {
      return { error };
    }
  }

  /** Returns the messages with a valid payload. The others become dead letters. */
  async keepFitting(
    messages: readonly ReceivedMessage[],
    options: WorkOptions = {},
  ): Promise<ReceivedMessage[]> {
    const fits = await Promise.all(messages.map((message) => this.#admit(message, options)));
    return messages.filter((_, index) => fits[index]);
  }

  async #admit(message: ReceivedMessage, { onError, backoff }: WorkOptions): Promise<boolean> {
    try {
      const result = await this.#schema.validate(parsed(message));
      if (result.issues !== undefined) {
        throw new Reject(sentenceOf(issuesOf(result.issues)));
      }
      PublishedMessage.keepChecked(message, result.value);
      return true;
    } catch (error) {
      // If the schema itself throws, the message may be valid. It is retried, as after a failed
      // handler.
      await settleFailure(message, error, backoff).catch((failure: unknown) =>
        onError?.(failure, message),
      );
      onError?.(error, message);
      return false;
    }
  }
}

/** The payload as a consumer will parse it. A Date, for example, arrives as text. */
function asReceived(message: OutgoingMessage | undefined): unknown {
  const { payload, contentType } = message ?? {};
  if (payload === undefined) {
    throw invalidFieldError('/payload', 'is missing: write send({ payload: … })');
  }
  const isText =
    typeof payload === 'string' && contentType !== undefined && !isJsonContent(contentType);
  const isBytes =
    ArrayBuffer.isView(payload) || isAnyArrayBuffer(payload) || payload instanceof Blob;
  if (isText || isBytes) {
    throw invalidFieldError(
      '/payload',
      'is not a JSON value: send bytes and plain text through a handle without a schema',
    );
  }
  return parseExactText(encodeJson(payload, '/payload'));
}

function refusalIn(result: Result): Refusal | undefined {
  if (result.issues === undefined) {
    return undefined;
  }
  const issues = issuesOf(result.issues);
  return { error: new ChasquiError('invalid_request', { detail: sentenceOf(issues), issues }) };
}

function parsed(message: ReceivedMessage): unknown {
  try {
    return message.json();
  } catch (cause) {
    throw new Reject('The payload does not fit the schema: it is not JSON.', { cause });
  }
}

function issuesOf(issues: readonly SchemaIssue[]): Issue[] {
  return [...issues].slice(0, issuesMax).map(({ message, path = [] }) => {
    const keys = [...path].map((step) => String(typeof step === 'object' ? step.key : step));
    const steps = keys.map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`);
    return { path: `/payload${steps.join('')}`, message };
  });
}

function sentenceOf(issues: readonly Issue[]): string {
  const list = issues.map(({ path, message }) => `${path.slice(1)}: ${message}`).join('; ');
  return `The payload does not fit the schema: ${list}`.toWellFormed();
}
