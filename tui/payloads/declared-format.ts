// Finds the format that a message states, by its content type, its headers or a magic number.

/** The names of the binary formats, by the word that the user types. */
export const formatNames = { msgpack: 'MessagePack', cbor: 'CBOR', protobuf: 'Protobuf' } as const;
export type BinaryFormat = keyof typeof formatNames;
export const binaryFormats = Object.keys(formatNames) as BinaryFormat[];

/** A payload, with the fields of its message that may state its format. */
export interface TypedPayload {
  readonly bytes: Buffer;
  readonly contentType?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The size of the whole payload, if `bytes` may be only its start. */
  readonly size?: number | undefined;
}

/** Matches a content type with one of the names as its subtype or its suffix. */
const typePattern = (names: string): RegExp =>
  new RegExp(`^[^;]*[/+](x-|vnd\\.)?(${names})\\s*($|[;+])`, 'i');

const typePatterns = {
  msgpack: typePattern('msgpack|messagepack'),
  cbor: typePattern('cbor'),
  protobuf: typePattern('(google[.-])?protobuf|proto'),
  gzip: typePattern('gzip'),
  json: typePattern('json'),
};

const gzipMagic = [0x1f, 0x8b, 0x08];
/** The tag "self-described CBOR". */
const cborMagic = [0xd9, 0xd9, 0xf7];

const startsWith = (bytes: Buffer, magic: readonly number[]): boolean =>
  magic.every((byte, at) => bytes[at] === byte);

function headerOf({ headers = {} }: TypedPayload, wanted: string): string {
  return Object.entries(headers).find(([name]) => name.toLowerCase() === wanted)?.[1] ?? '';
}

/** The compression of a payload, such as `gzip`. Undefined if it states none. */
export function compressionOf(payload: TypedPayload): string | undefined {
  const { bytes, contentType = '' } = payload;
  if (startsWith(bytes, gzipMagic) || typePatterns.gzip.test(contentType)) {
    return 'gzip';
  }
  // Some programs put a character set into this header.
  const encoding = headerOf(payload, 'content-encoding').toLowerCase();
  return /\b(gzip|deflate|br|zstd|snappy|lz4)\b/.exec(encoding)?.[0];
}

/** The format that a payload states. Its bytes must be decompressed already. */
export function declaredFormat({
  bytes,
  contentType = '',
}: TypedPayload): BinaryFormat | 'json' | undefined {
  // JSON comes first, because `application/protobuf+json` is JSON.
  const formats = ['json', ...binaryFormats] as const;
  const named = formats.find((format) => typePatterns[format].test(contentType));
  return named ?? (startsWith(bytes, cborMagic) ? 'cbor' : undefined);
}

/** The Protobuf message type in a content type, as in `…; messageType=shop.Order`. */
export function declaredMessageType({ contentType = '' }: TypedPayload): string | undefined {
  return /;\s*(?:messagetype|proto|type)\s*=\s*"?(?:[^";]*\/)?([\w.]+)/i.exec(contentType)?.[1];
}
