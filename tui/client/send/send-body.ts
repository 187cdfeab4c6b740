import type { Receipt, ReceiptRun, Refused, SendResults } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { encodeBase64, joinPieces, utf8Length } from '../../../proto/shared/bytes.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { RequestBody } from '../connections/connection-pool-types.ts';
import { hasResults, type MessageResponse } from '../transport/message-call-types.ts';
import type { EncodedMessage } from './outgoing-message.ts';

/** From this average size on, a write for each payload costs less than joining the payloads. */
const ownWriteBytes = 32 * 1024;

/** A message with its position in the sequence of its producer. */
export interface NumberedMessage extends EncodedMessage {
  readonly route: { readonly isTopic: boolean };
  readonly partition: number;
  readonly sequence: number;
}

/** Builds the body of a send request as JSON, for a proxy that refuses packed batches. */
export function jsonBody(producerId: string, batch: readonly NumberedMessage[]): string {
  const messages = batch.map((message) => `${fieldsOf(message)},${payloadField(message)}}`);
  return `{"producerId":"${producerId}","messages":[${messages.join()}]}`;
}

/** A message's payload as a field of JSON. */
export function payloadField({ payload }: EncodedMessage): string {
  return typeof payload === 'string'
    ? `"payload":${payload}`
    : `"payloadBase64":"${encodeBase64(payload)}"`;
}

/**
 * Builds the body of a send request as a packed batch. `decidedBelow` has a sequence number for
 * each partition.
 */
export function packedBody(
  producerId: string,
  batch: readonly NumberedMessage[],
  decidedBelow: readonly (readonly [partition: number, sequence: number])[],
): RequestBody {
  const below = decidedBelow.map(([partition, sequence]) => `"${partition}":${sequence}`);
  let head = `{"producerId":"${producerId}","decidedBelow":{${below.join()}},"messages":[`;

  let previous: NumberedMessage | undefined;
  for (const message of batch) {
    const continues =
      previous?.fields === message.fields &&
      previous.partition === message.partition &&
      previous.sequence + 1 === message.sequence;
    if (continues) {
      head += `,${message.size}`;
    } else {
      const endOfPrevious = previous ? ']},' : '';
      head += `${endOfPrevious}${fieldsOf(message)},"payload":[${message.size}`;
    }
    previous = message;
  }
  head += ']}]}\n';

  const payloadBytes = sumOf(batch, (message) => message.size);
  const mayFitSocket = payloadBytes <= limits.socketMessageBytesMax;
  if (mayFitSocket && batch.length === 1 && typeof batch[0]!.payload === 'string') {
    return head + batch[0]!.payload;
  }

  const pieces = [head, ...batch.map(({ payload }) => payload)];
  const length = utf8Length(head) + payloadBytes;
  const staysInPieces = !mayFitSocket && payloadBytes >= batch.length * ownWriteBytes;
  return staysInPieces ? { pieces, length } : joinPieces(pieces, length);
}

/** A message's JSON without its payload and the closing brace. */
function fieldsOf({ fields, sequence, route, partition }: NumberedMessage): string {
  const partitionField = route.isTopic ? `,"partition":${partition}` : '';
  return `${fields},"sequence":${sequence}${partitionField}`;
}

/**
 * Results of a send. `repeated` is true after a lost response: the results may then describe the
 * earlier request that this one repeated.
 */
export type SendResponse = SendResults & Omit<MessageResponse, 'body'>;

/** @throws ChasquiError `outcome_unknown` if the response has no results. */
export function sendResponseOf(response: MessageResponse): SendResponse {
  if (!hasResults(response.body)) {
    throw new ChasquiError('outcome_unknown', {
      detail: 'The response did not come from a Chasqui node.',
    });
  }

  const { results, requestId = response.requestId } = response.body as SendResults & {
    requestId?: string;
  };
  return { results, repeated: response.repeated, requestId, node: response.node };
}

/**
 * The result of a send that the client itself has repeated. A message that an earlier try stored is
 * no duplicate.
 */
export function withoutOwnRetry<Result extends Receipt | Refused>(result: Result): Result {
  if (!('repeated' in result)) {
    return result;
  }
  const { duplicate: _duplicate, repeated: _repeated, ...receipt } = result as Receipt;
  return receipt as Result;
}

/** Returns one result per message, from results in which a run stands for several receipts. */
export function expandRuns(
  results: readonly (Receipt | Refused | ReceiptRun)[],
  max: number,
): (Receipt | Refused)[] {
  const expanded: (Receipt | Refused)[] = [];
  for (const result of results) {
    if (!('count' in result)) {
      expanded.push(result);
      continue;
    }

    const { partition, copies, count } = result;
    const end = result.offset + count;
    for (let offset = result.offset; offset < end && expanded.length <= max; offset++) {
      expanded.push({ id: `${partition}-${offset}`, partition, offset, copies });
    }
  }
  return expanded;
}
