// SQS clients expect a UUID as a message's id. This one has version 8, and holds the partition and the offset.

/** Converts a message id such as `7-1234` to a UUID. */
export function toMessageUuid(id: string): string {
  const [partition, offset] = id.split('-').map((number) => Number(number).toString(16).padStart(15, '0'));
  return `${partition!.slice(7)}-0000-8000-8${offset!.slice(0, 3)}-${offset!.slice(3)}`;
}

/** Converts such a UUID back to the message id. Any other text stays as it is. */
export function fromMessageUuid(text: string): string {
  const [, partition, high, low] = /^([\da-f]{8})-0000-8000-8([\da-f]{3})-([\da-f]{12})$/i.exec(text) ?? [];
  return partition === undefined ? text : `${Number(`0x${partition}`)}-${Number(`0x${high}${low}`)}`;
}
