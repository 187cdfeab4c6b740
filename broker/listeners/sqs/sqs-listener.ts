// The listener for clients of Amazon SQS. It shares REST's server, and so its rules for TLS,
// connections and uploads.
import { setTimeout as sleep } from 'node:timers/promises';
import type { SecureContextOptions } from 'node:tls';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { sqsConsumerPrefix } from '../../../proto/shared/diagnosis/sqs-worker-text.ts';
import type { FoundAccessKey } from '../../auth/access-keys.ts';
import type { Identity } from '../../auth/auth-interface.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { requireTls } from '../address-and-tls-setup.ts';
import { auditedFields } from '../audited-fields.ts';
import { freeBuffer } from '../free-buffer.ts';
import { createFastify } from '../http/app.ts';
import { collectBody } from '../http/bodies/collect-body.ts';
import { openHttpListener } from '../http/http-listener.ts';
import { LongPolls } from '../http/long-polls.ts';
import { addLifecycleHooks } from '../http/request-middleware.ts';
import { countResponse } from '../http/unsent-responses.ts';
import type { OpenListener } from '../listener.ts';
import type { NodeContext } from '../plugin-session.ts';
import { decodeRequest } from './decode-request.ts';
import { encodeError, encodeResult, type SqsResult } from './encode-response.ts';
import { attributeNames } from './queue-attributes.ts';
import { changingOperations, readingOperations } from './queue-operations.ts';
import { receiveOperations } from './receive-operations.ts';
import { hasSmallBody, recordForbidden, recordKeyRefused } from './report-refusals.ts';
import { sendOperations } from './send-operations.ts';
import { checkSignature, readSignature } from './signature.ts';
import { kindIn, nameIn, type SqsCall } from './sqs-call.ts';
import { SqsError, toSqsError } from './sqs-error.ts';

const bodyBytesMax = 4 * 1024 * 1024;
/** How long a call waits for a new leader. An SDK's own retries may end before a failover does. */
const holdMs = 8_000;
const retryMs = 100;
const passingCodes: readonly ErrorCode[] = [
  'partition_unavailable',
  'catalog_unavailable',
  'not_enough_replicas',
];

const operations = new Map(
  Object.entries({
    ...readingOperations,
    ...changingOperations,
    ...sendOperations,
    ...receiveOperations,
  }),
);

export function openSqsListener(url: URL, context: NodeContext): Promise<OpenListener> {
  const { sqsAnonymousUser: user, log } = context;
  if (user !== undefined) {
    log.warn({ user }, 'SQS clients need no valid key: they act as this user');
  }
  const files = url.protocol === 'sqss:' ? requireTls(url, context) : undefined;
  return openHttpListener(url, context, files, (_, tls) => buildApp(context, tls));
}

function buildApp(context: NodeContext, tls: SecureContextOptions | undefined): FastifyInstance {
  const { auth, router, now = Date.now, earliest = now } = context;
  const waiting = new LongPolls({
    auth,
    now,
    earliest,
    budget: router.memory.connections,
    contact: router.contact,
  });
  const exchanges = new WeakMap<FastifyRequest, Exchange>();
  const app = createFastify(tls, context, (request) => exchanges.get(request)?.payer ?? '');
  addLifecycleHooks(app, waiting);
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', collectBody);
  app.setErrorHandler((error, request, reply) => {
    (exchanges.get(request) ?? new Exchange(context, waiting, reply)).fail(error);
  });
  // The key is looked up before the body is read, so a stranger cannot make the node hold a body.
  const onRequest = (request: FastifyRequest, reply: FastifyReply) =>
    exchanges
      .set(request, new Exchange(context, waiting, reply))
      .get(request)!
      .admit();
  app.all('*', { bodyLimit: bodyBytesMax, onRequest }, (request) =>
    exchanges.get(request)!.respond(),
  );
  return app;
}

/** One request, from its headers to its response. */
class Exchange {
  /** The user in whose share of memory the request counts. It is known once the key is found. */
  payer = '';
  readonly #context: NodeContext;
  readonly #waiting: LongPolls;
  readonly #reply: FastifyReply;
  readonly #request: FastifyRequest;
  /** The header that names the operation. Only the JSON protocol has it. */
  readonly #target: string | undefined;
  readonly #startedAt = performance.now();
  #identify!: (body: Buffer) => Identity;
  #accessKeyId = '';
  /** The call, once its key and signature are accepted. */
  #call: SqsCall | undefined;
  #region = '';
  #operation = '';
  #audit: object | undefined;

  constructor(context: NodeContext, waiting: LongPolls, reply: FastifyReply) {
    this.#context = context;
    this.#waiting = waiting;
    this.#reply = reply;
    this.#request = reply.request;
    this.#target = reply.request.headers['x-amz-target'] as string | undefined;
  }

  /** Makes the checks that need no body. */
  async admit(): Promise<void> {
    const { sqsAnonymousUser, now = Date.now, earliest = now } = this.#context;
    const { raw } = this.#request;
    this.#waiting.mustTakeWork();
    const signature = readSignature(raw, now(), earliest());
    if (raw.method !== 'POST') {
      throw new SqsError('InvalidAction', 'Send the request by POST.');
    }
    this.#accessKeyId = signature.accessKeyId;
    const key = await this.#findKey();
    if (key instanceof BrokerError) {
      this.#identify = () => {
        throw key;
      };
      return;
    }
    if (key === undefined && sqsAnonymousUser === undefined) {
      throw new SqsError(
        'InvalidClientTokenId',
        'This is no key of Chasqui. Use chasqui token create NAME --sqs.',
      );
    }
    this.payer = key?.user ?? sqsAnonymousUser!;
    this.#region = signature.region;
    this.#identify = (body) => {
      if (key !== undefined) {
        checkSignature(raw, body, signature, key);
      }
      return key?.identify() ?? anonymousIdentity(this.#context);
    };
  }

  /**
   * Finds the request's key. The refusal of a key that was once valid is returned instead of
   * thrown. It then follows the body, which names the queue that has lost its worker.
   */
  async #findKey(): Promise<FoundAccessKey | BrokerError | undefined> {
    const { accessKeys, claimants } = this.#context.auth;
    try {
      return await this.#holding(() => accessKeys.find(this.#accessKeyId), true);
    } catch (error) {
      const wasValid = claimants.ofAccessKey(this.#accessKeyId) !== undefined;
      if (error instanceof BrokerError && wasValid && hasSmallBody(this.#request)) {
        return error;
      }
      throw error;
    }
  }

  async respond(): Promise<string> {
    const body = (this.#request.body as Buffer | undefined) ?? Buffer.alloc(0);
    const identity = this.#identify(body);
    const { operation: name, fields } = decodeRequest(body, this.#target);
    freeBuffer(body);
    const operation = operations.get(name);
    if (operation === undefined) {
      throw new SqsError('InvalidAction', `SQS has no operation "${name}".`);
    }
    this.#operation = name;
    using reservation = this.#context.router.memory.answers.open(identity.user);
    const call = this.#callOf(identity, fields, reservation);
    this.#call = call;
    if (name in changingOperations) {
      this.#audit = auditOf(name, call);
    }
    if (call.kind === 'subscription') {
      mustSuitSubscription(name);
    }
    // After an unknown outcome, a repeated send could double a message, and a purge could delete
    // newer ones.
    const isRepeatable =
      name in sendOperations ? call.invocationId !== undefined : !/^(Purge|Delete)Queue/.test(name);
    const result: SqsResult = await this.#holding(() => operation(call), isRepeatable);
    this.#finish(200);
    const response = encodeResult(this.#target !== undefined, name, result, this.#request.id);
    countResponse(this.#context.router.memory.answers, identity.user, this.#reply, response.length);
    return response;
  }

  fail(cause: unknown): void {
    const { log, metrics } = this.#context;
    const { id: requestId } = this.#request;
    const error = toSqsError(cause);
    if (error.status === 500) {
      log.error({ err: cause, requestId, operation: this.#operation }, 'request failed');
    }
    metrics.refused(cause instanceof BrokerError ? cause.code : error.type);
    this.#finish(error.status);
    // SDKs take the code from this header, also in the JSON protocol.
    this.#reply.header('x-amzn-query-error', `${error.code};${error.fault}`);
    this.#reply.send(encodeError(this.#target !== undefined, error, requestId));

    if (this.#call !== undefined) {
      recordForbidden(this.#call, this.#operation, error, this.#request.ip);
    } else {
      recordKeyRefused(this.#context, this.#request, this.#accessKeyId, error);
    }
  }

  #finish(status: number): void {
    const { log, metrics } = this.#context;
    const { id: requestId } = this.#request;
    const type =
      this.#target === undefined ? 'text/xml; charset=utf-8' : 'application/x-amz-json-1.0';
    this.#reply.code(status).header('content-type', type).header('x-amzn-requestid', requestId);
    metrics.answered(
      'POST',
      `sqs:${this.#operation}`,
      status,
      (performance.now() - this.#startedAt) / 1000,
    );
    if (this.#audit) {
      log.info({ ...this.#audit, status, requestId }, 'audit');
    }
  }

  #callOf(
    identity: Identity,
    fields: SqsCall['fields'],
    reservation: SqsCall['reservation'],
  ): SqsCall {
    const { router, log, now = Date.now } = this.#context;
    const { headers, protocol, ip, url } = this.#request;
    const queueUrl = fields.text('QueueUrl') ?? url.split('?')[0]!;
    return {
      router,
      log,
      now,
      identity,
      fields,
      reservation,
      region: this.#region,
      queueName: nameIn(queueUrl),
      kind: kindIn(queueUrl),
      origin: `${protocol}://${headers.host}`,
      consumer: `${sqsConsumerPrefix}${ip} ${headers['user-agent']?.split(' ')[0] ?? ''}`
        .trim()
        .slice(0, 128),
      invocationId: /^[\w-]{16,128}$/.exec(String(headers['amz-sdk-invocation-id']))?.[0],
      trace: /^[ -~]{1,512}$/.exec(String(headers['x-amzn-trace-id'] ?? ''))?.[0],
      beginWait: (waitMs) => {
        const call = this.#waiting.begin(this.#reply, identity, waitMs);
        const leftMs = Math.max(0, Math.ceil(this.#startedAt + waitMs - performance.now()));
        return { ...call, leftMs, ...(this.#hasLeft && { signal: AbortSignal.abort() }) };
      },
    };
  }

  get #hasLeft(): boolean {
    return this.#request.socket.destroyed;
  }

  /** Runs `attempt`, and repeats it for a while if a partition has no leader. */
  async #holding<T>(attempt: () => Promise<T>, isRepeatable: boolean): Promise<T> {
    for (let until: number | undefined; ; await sleep(retryMs)) {
      try {
        return await attempt();
      } catch (error) {
        const code = error instanceof BrokerError ? error.code : 'internal';
        const mayPass = passingCodes.includes(code) || (isRepeatable && code === 'outcome_unknown');
        until ??= performance.now() + holdMs;
        if (!mayPass || performance.now() > until || this.#waiting.ended || this.#hasLeft) {
          throw error;
        }
      }
    }
  }
}

/** Refuses a send to a subscription, and every change but a purge. */
function mustSuitSubscription(operation: string): void {
  const refusal = (way: string) =>
    new SqsError('UnsupportedOperation', `This URL is a subscription's. ${way}`);
  if (operation in sendOperations) {
    throw refusal('Publish to its topic over REST or MQTT, or with chasqui topic publish.');
  }
  if (operation in changingOperations && operation !== 'PurgeQueue') {
    throw refusal('Change it with chasqui sub update, or delete it with chasqui sub rm.');
  }
}

function anonymousIdentity({ auth, sqsAnonymousUser }: NodeContext): Identity {
  const connection = auth.connectAs(sqsAnonymousUser!, 'of --sqs-anonymous-user');
  try {
    return connection.identify();
  } finally {
    connection.close();
  }
}

/** The fields of the audit log's line about a change. */
function auditOf(
  operation: string,
  { identity: { user, token }, fields, queueName }: SqsCall,
): object {
  const { name } = auditedFields({ name: fields.text('QueueName') ?? queueName }, ['name']);
  const change = auditedFields(Object.fromEntries(fields.map('Attributes')), attributeNames);
  return {
    audit: `sqs:${operation}`,
    by: user,
    token: token?.name,
    tokenId: token?.id,
    on: name,
    change,
  };
}
