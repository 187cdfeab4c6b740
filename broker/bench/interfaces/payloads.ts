/** The sizes of messages, in bytes. The largest is the limit of SQS. */
export const sizes = { '256 B': 256, '1 KiB': 1_024, '64 KiB': 65_536, '1 MiB': 1_048_576 };

export type Size = keyof typeof sizes;

/**
 * Builds a JSON text of exactly this size. It has many small values, like most documents. One long
 * string would hide the cost of checking and escaping JSON.
 */
export function jsonDocument(size: Size): string {
  const frame = (items: string, note: string) =>
    `{"order":4711,"items":[${items}],"note":"${note}"}`;
  const item = (n: number) =>
    JSON.stringify({ sku: `A-${100_000 + n}`, name: 'knotted cord', price: 12.5, stocked: true });

  const count = Math.floor((sizes[size] - frame('', '').length) / (item(0).length + 1));
  const items = Array.from({ length: count }, (_, n) => item(n)).join();
  return frame(items, 'x'.repeat(sizes[size] - frame(items, '').length));
}
