import { limits } from '../../../proto/limits.ts';

/**
 * Most payload bytes per batch. Half of the node's limit leaves space for base64 and field names.
 */
const payloadBytesMax = limits.batchBytesMax / 2;

/**
 * Splits payloads into batches within the node's limits, without waiting for more input. With
 * `fill` it waits until each batch is full, so the same input always gives the same batches.
 */
export async function* gatherBatches<Payload extends { readonly length: number }>(
  groups: AsyncIterable<readonly Payload[]>,
  { fill }: { readonly fill: boolean },
): AsyncGenerator<Payload[], void, undefined> {
  let batch: Payload[] = [];
  let bytes = 0;
  for await (const group of groups) {
    for (const payload of group) {
      // An oversized payload fails its batch. It must not end the batch early, because its
      // correction would not.
      const overflows =
        bytes + payload.length > payloadBytesMax && payload.length <= limits.payloadBytesMax;
      if (batch.length === limits.batchMessagesMax || (batch.length > 0 && overflows)) {
        yield batch;
        batch = [];
        bytes = 0;
      }
      batch.push(payload);
      bytes += payload.length;
    }
    if (fill || batch.length === 0) {
      continue;
    }
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) {
    yield batch;
  }
}
