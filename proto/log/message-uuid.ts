// A message's UUID has version 8, and holds its partition and offset. Those repeat after a restore
// and in other brokers, so it also holds the message's term nonce (`mark`): a random number that is
// stored with it. Messages from before feature level 6 have no nonce, and keep their own form.

const formWithNonce = /^([\da-f]{8})-([\da-f]{4})-8([\da-f]{3})-9([\da-f]{3})-([\da-f]{12})$/i;
const formWithoutNonce = /^([\da-f]{8})-0000-8000-8([\da-f]{3})-([\da-f]{12})$/i;

const toHex = (number: number, digits: number) => number.toString(16).padStart(digits, '0');
const fromHex = (...parts: string[]) => Number.parseInt(parts.join(''), 16);

/** Converts a message id such as `7-1234`, and the message's term nonce, to a UUID. */
export function toMessageUuid(id: string, termNonce = 0): string {
  const [partition, offset] = id.split('-').map(Number);
  const end = toHex(offset!, 15).replace(/^.{3}/, '$&-');
  if (termNonce === 0) {
    return `${toHex(partition!, 8)}-0000-8000-8${end}`;
  }
  return `${toHex(termNonce, 12).replace(/^.{8}/, '$&-')}-8${toHex(partition!, 3)}-9${end}`;
}

/** Converts such a UUID back to the message id. Any other text stays as it is. */
export function fromMessageUuid(text: string): string {
  const [partition, ...offset] =
    formWithNonce.exec(text)?.slice(3) ?? formWithoutNonce.exec(text)?.slice(1) ?? [];
  return partition === undefined ? text : `${fromHex(partition)}-${fromHex(...offset)}`;
}

interface NamedMessage {
  readonly id: string;
  readonly mark?: number | undefined;
  readonly origin?: string | undefined;
}

/** The `MessageId` of SQS. The copy of a dead letter keeps that of the letter. */
export function sqsIdOf({ id, mark, origin }: NamedMessage): string {
  return origin ?? toMessageUuid(id, mark);
}
