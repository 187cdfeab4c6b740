import { BrokerError } from '../../core/broker-error.ts';

/**
 * Encodes an opaque paging cursor. `kind` tags the type of list, and `value` says where the next
 * page starts.
 */
export function formatCursor(kind: string, value: string | number): string {
  return Buffer.from(`${kind}${value}`).toString('base64url');
}

/**
 * Returns the value of a cursor. Throws `invalid_cursor` unless `formatCursor` made it with the
 * same kind.
 */
export function parseCursor(kind: string, cursor: string): string {
  const text = Buffer.from(cursor, 'base64url').toString();
  if (!text.startsWith(kind) || formatCursor(kind, text.slice(kind.length)) !== cursor) {
    throw new BrokerError('invalid_cursor');
  }
  return text.slice(kind.length);
}

export function parseNumberCursor(kind: string, cursor: string): number {
  const value = Number(parseCursor(kind, cursor));
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new BrokerError('invalid_cursor');
  }
  return value;
}
