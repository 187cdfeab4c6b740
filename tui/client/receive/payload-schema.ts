import { isAnyArrayBuffer } from '../../../proto/bytes.ts';
import { isJsonContent } from '../../../proto/text/json-text.ts';
import { ChasquiError, type Issue } from '../chasqui-error.ts';
import { knownOptions } from '../known-options.ts';
import { encodeJson, wrongField } from '../send/encode-json.ts';
import type { OutgoingMessage } from '../send/outgoing-message.ts';
import type { SendOne } from '../send/sender.ts';
import { PublishedMessage } from './published-message.ts';
import type { ReceivedMessage } from './received-message.ts';
import { Reject, settleFailure, type WorkOptions } from './worker.ts';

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

type Send<T> = (message: OutgoingMessage) => Promise<T>;

/** The maximum number of issues in an error. */
const issuesMax = 10;

/** Checks the payloads that one handle sends and receives. */
export class PayloadCheck {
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
  ): PayloadCheck | undefined {
    // Catches `queue(name, schema)`, which would otherwise check nothing.
    if (Object(options)['~standard'] !== undefined) {
      throw wrongField('/schema', 'goes into the options: write { schema }');
    }
    // As a callback of `map`, the method gets an index here.
    if (typeof options !== 'number') {
      knownOptions(options, { call: `${kind}(name, …)`, takes: { schema: true } });
    }
    return options?.schema === undefined ? undefined : new PayloadCheck(options.schema);
  }

  private constructor(schema: PayloadSchema) {
    if (schema?.['~standard']?.version !== 1) {
      throw wrongField('/schema', 'is not a Standard Schema: use one of Zod, Valibot or ArkType');
    }
    this.#schema = schema['~standard'];
  }

  /**
   * Wraps `send` so that it gets only valid messages. They keep their order, even with an
   * asynchronous schema.
   */
  before(send: SendOne): SendOne {
    return (message, turn) => this.#send(message, (valid) => send(valid, turn));
  }

  async #send<T>(message: OutgoingMessage, send: Send<T>): Promise<T> {
    const result = this.#schema.validate(asReceived(message));
    if (this.#latest === undefined && !(result instanceof Promise)) {
      return send(ifFits(message, result));
    }
    // The receipt is wrapped, so that the next message does not wait for it.
    const passed = Promise.all([result, this.#latest]).then(([one]) => ({
      receipt: send(ifFits(message, one)),
    }));
    const latest = Promise.allSettled([passed, this.#latest]).then(() => {
      if (this.#latest === latest) {
        this.#latest = undefined;
      }
    });
    this.#latest = latest;
    return (await passed).receipt;
  }

  /** Returns the messages with a valid payload. The others become dead letters. */
  async keepFitting(
    messages: readonly ReceivedMessage[],
    options: WorkOptions = {},
  ): Promise<ReceivedMessage[]> {
    const fits = await Promise.all(messages.map((message) => this.#admit(message, options)));
    return messages.filter((_, place) => fits[place]);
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
    throw wrongField('/payload', 'is missing: write send({ payload: … })');
  }
  const isText =
    typeof payload === 'string' && contentType !== undefined && !isJsonContent(contentType);
  if (isText || ArrayBuffer.isView(payload) || isAnyArrayBuffer(payload)) {
    throw wrongField(
      '/payload',
      'is not a JSON value: send bytes and plain text through a handle without a schema',
    );
  }
  return JSON.parse(encodeJson(payload, '/payload'));
}

function ifFits(message: OutgoingMessage, result: Result): OutgoingMessage {
  if (result.issues === undefined) {
    return message;
  }
  const issues = issuesOf(result.issues);
  throw new ChasquiError('invalid_request', { detail: sentenceOf(issues), issues });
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
