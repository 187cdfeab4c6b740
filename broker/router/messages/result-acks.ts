import { type AckWithResult, SettleRequest } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { MessageResult } from '../../core/partition/input-and-effect-types.ts';
import { requireJournalCapacity } from '../../runtime/store/group-commit-journal.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkFields, contentTypeProblem, invalidField, payloadProblem } from '../input-checks.ts';

type ResultAck = readonly [
  lease: string,
  action: { readonly kind: 'ack'; readonly result: MessageResult },
];

/** Checks that these results are valid and may be stored now. Returns the acks that store them. */
export function resultAcks(
  { runtime }: CatalogService,
  kind: 'queue' | 'subscription',
  ackWithResult: readonly AckWithResult[],
): ResultAck[] {
  checkFields(SettleRequest, { ackWithResult });
  if (kind !== 'queue') {
    throw invalidField('ackWithResult', 'is for queues only');
  }
  let bytes = 0;
  const acks = ackWithResult.map((ack, index): ResultAck => {
    const result = resultOf(ack, `ackWithResult/${index}`);
    bytes += result.payload.length;
    if (bytes > limits.batchBytesMax) {
      throw new BrokerError('batch_too_large');
    }
    return [ack.lease, { kind: 'ack', result }];
  });
  requireJournalCapacity(runtime);
  return acks;
}

function resultOf(ack: AckWithResult, path: string): MessageResult {
  const { result, resultBase64 } = ack;
  if ((result === undefined) === (resultBase64 === undefined)) {
    throw invalidField(`${path}/result`, 'or resultBase64 is needed, but not both');
  }
  const { contentType = result === undefined ? 'application/octet-stream' : 'application/json' } =
    ack;
  const typeProblem = contentTypeProblem(contentType);
  if (typeProblem) {
    throw invalidField(`${path}/contentType`, typeProblem);
  }
  const payload =
    resultBase64 === undefined ? bytesOf(result, contentType) : Buffer.from(resultBase64, 'base64');
  if (payload === undefined) {
    throw invalidField(`${path}/result`, `cannot be written as ${contentType}`);
  }
  if (payload.length > limits.resultBytesMax) {
    const detail = `${path} has ${payload.length} bytes, and a result has at most ${limits.resultBytesMax}.`;
    throw new BrokerError('result_too_large', { detail });
  }
  if (resultBase64 !== undefined && payload.toString('base64') !== resultBase64) {
    throw invalidField(`${path}/resultBase64`, 'is not padded base64');
  }
  const problem = payloadProblem(payload, contentType);
  if (problem) {
    throw invalidField(`${path}/result`, problem);
  }
  return { contentType, payload };
}

/**
 * Encodes a result, or returns undefined if it does not fit its content type. Bytes are copied
 * unchanged.
 */
function bytesOf(result: unknown, contentType: string): Buffer | undefined {
  if (result instanceof Uint8Array) {
    return Buffer.from(result);
  }
  if (!isJsonContent(contentType)) {
    return typeof result === 'string' ? Buffer.from(result) : undefined;
  }
  try {
    return Buffer.from(JSON.stringify(result));
  } catch {
    return undefined;
  }
}
