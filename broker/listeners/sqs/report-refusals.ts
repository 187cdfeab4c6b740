// Notifies the node's `RefusedProgramTracker` about the refused calls of SQS.
import type { FastifyRequest } from 'fastify';
import type { CallTarget } from '../../router/diagnosis/refused-program-tracker.ts';
import type { ListenerContext } from '../listener.ts';
import { decodeRequest } from './decode-request.ts';
import { receiveOperations } from './receive-operations.ts';
import { sendOperations } from './send-operations.ts';
import { kindIn, nameIn, type SqsCall } from './sqs-call.ts';
import type { SqsError } from './sqs-error.ts';

/** The largest body that the node reads only to learn which queue a refused key has asked for. */
const refusedBodyBytesMax = 4_096;

export const hasSmallBody = ({ headers }: FastifyRequest): boolean =>
  Number(headers['content-length']) <= refusedBodyBytesMax;

/** Records a request that has failed before its key and signature were accepted. */
export function recordKeyRefused(
  { router, auth }: ListenerContext,
  request: FastifyRequest,
  accessKeyId: string,
  { type }: SqsError,
): void {
  const isOfKey = type === 'InvalidClientTokenId' || type === 'SignatureDoesNotMatch';
  const claimant = isOfKey && auth.claimants.ofAccessKey(accessKeyId);
  if (claimant) {
    const origin = { protocol: 'SQS', ip: request.ip ?? '' } as const;
    router.programs.noteLoginRefused(claimant, origin, targetOf(request));
  }
}

/** The queue that a refused request names. Undefined if its body is large or invalid. */
function targetOf(request: FastifyRequest): CallTarget | undefined {
  const { body, headers, url } = request;
  if (!Buffer.isBuffer(body) || !hasSmallBody(request)) {
    return undefined;
  }

  try {
    const { fields } = decodeRequest(body, headers['x-amz-target'] as string | undefined);
    const named = fields.text('QueueUrl') ?? fields.text('QueueName') ?? url.split('?')[0]!;
    return { kind: kindIn(named), name: nameIn(named) };
  } catch {
    return undefined;
  }
}

/** Records a failed call of a worker. To a key without any permission, a queue does not exist. */
export function recordForbidden(
  { router, identity, fields, kind, queueName }: SqsCall,
  operation: string,
  { type }: SqsError,
  ip = '',
): void {
  const action = actionOf(operation);
  if (action === undefined || (type !== 'AccessDenied' && type !== 'QueueDoesNotExist')) {
    return;
  }

  const name = operation === 'GetQueueUrl' ? (fields.text('QueueName') ?? '') : queueName;
  router.programs.noteForbidden(identity, { protocol: 'SQS', ip }, action, { kind, name });
}

/** The action of an operation that workers need. Many begin by looking up their queue. */
function actionOf(operation: string) {
  if (operation in sendOperations) {
    return 'send';
  }
  if (operation in receiveOperations) {
    return 'receive';
  }
  return operation === 'GetQueueUrl' || operation === 'GetQueueAttributes' ? 'see' : undefined;
}
