/** A request on the wire. The handshake has no number and no type. */
export interface SentFrame {
  readonly bytes: Buffer;
  readonly xid: number;
  readonly type: number;
}

export const readType = 4;
export const multiType = 14;
export const setWatchesType = 101;
const pingXid = -2;
const authXid = -4;

/** Reads what a client has sent on one connection. */
function framesOf(sent: readonly Buffer[]): readonly SentFrame[] {
  const frames: SentFrame[] = [];
  let rest = Buffer.concat(sent);
  while (rest.length >= 4) {
    const end = 4 + rest.readInt32BE();
    const bytes = rest.subarray(4, end);
    frames.push({ bytes, xid: bytes.readInt32BE(), type: bytes.readInt32BE(4) });
    rest = rest.subarray(end);
  }
  return frames;
}

/** Returns the numbered requests of a connection. */
export function requestsOf(sent: readonly Buffer[]): readonly SentFrame[] {
  return framesOf(sent)
    .slice(1)
    .filter(({ xid }) => xid !== pingXid && xid !== authXid);
}

/** Returns the last seen transaction id from a connection's handshake. */
export function zxidOfConnect(sent: readonly Buffer[]): bigint {
  return framesOf(sent)[0]!.bytes.readBigInt64BE(4);
}

/** Replaces the error code of a response; undefined for other frames. */
export function withErrorCode(response: Buffer, code: number): Buffer | undefined {
  if (response.length < 20 || response.readInt32BE(4) <= 0) {
    return undefined;
  }
  const changed = Buffer.from(response);
  changed.writeInt32BE(code, 16);
  return changed;
}

/** Replaces the type of a watch event; undefined for other frames. */
export function withEventType(response: Buffer, type: number): Buffer | undefined {
  if (response.length < 24 || response.readInt32BE(4) !== -1) {
    return undefined;
  }
  const changed = Buffer.from(response);
  changed.writeInt32BE(type, 20);
  return changed;
}
