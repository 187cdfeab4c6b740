import { traceHeadersOf } from '../../proto/shared/text/trace-headers.ts';
import type { GroupRecord } from '../core/catalog/catalog-record.ts';
import type { Delivery } from '../router/messages/message-types.ts';
import { signatureHeaders } from '../webhook-security/signature.ts';

/**
 * Builds the headers of the request that pushes a message. Text from the sender is percent-encoded.
 */
export function requestHeaders(
  { id: group, kind, name, options }: GroupRecord,
  { id, mark, attempt, contentType, key, address, headers, payload }: Delivery,
  { cluster, now }: { readonly cluster: string; readonly now: number },
): Record<string, string> {
  // Targets drop requests with a repeated id. The message id is not unique across subscriptions,
  // clusters or restores.
  const webhookId = `msg_${cluster.slice(0, 8)}_${group}_${id}${mark ? `_${mark.toString(16)}` : ''}`;
  const encoded = new URLSearchParams(
    headers.map(({ name, value }): [string, string] => [name, value]),
  ).toString();
  const trace = traceHeadersOf((wanted) => headers.find(({ name }) => name === wanted)?.value);
  return {
    ...Object.fromEntries(trace.map(({ name, value }) => [name, value])),
    ...Object.fromEntries(options.webhook?.headers?.map(({ name, value }) => [name, value]) ?? []),
    'content-type': /^[ -~]+$/.test(contentType) ? contentType : 'application/octet-stream',
    'user-agent': 'chasqui',
    ...signatureHeaders(options.webhook?.secret ?? '', webhookId, now, payload),
    [`chasqui-${kind}`]: name,
    'chasqui-message-id': id,
    'chasqui-attempt': String(attempt),
    ...(key !== '' && { 'chasqui-key': encodeURIComponent(key) }),
    ...(address !== undefined && {
      'chasqui-address': address.split('/').map(encodeURIComponent).join('/'),
    }),
    ...(encoded !== '' && { 'chasqui-headers': encoded }),
  };
}
