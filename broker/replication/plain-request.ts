import type { PeerCall } from '../cluster/peer-network.ts';
import type { NodeReport } from '../core/controller/controller-view.ts';
import { Malformed } from './malformed.ts';

type Input = Extract<PeerCall, { type: 'request' }>['input'];
/** Requests that are sent as plain data, because they have no protobuf message. */
type PlainInput = Exclude<Input, { type: 'publish' | 'receive' | 'cancelReceive' | 'settle' | 'applyDefinitions' }>;

type Check = (value: unknown) => boolean;
const isNatural: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isNumber: Check = (value) => typeof value === 'number' && !Number.isNaN(value);
const isText: Check = (value) => typeof value === 'string';
const areOffsets: Check = (value) => value === undefined || (Array.isArray(value) && value.every(isNatural));

type Fields<T> = { readonly [K in Exclude<keyof T, 'type'>]-?: Check };

/**
 * Checks for the fields of each request. A leader writes these fields to its log unchanged, and an entry that cannot be
 * encoded or decoded would stop every replica. So even a peer's requests are checked.
 */
const requests: { readonly [T in PlainInput['type']]: Fields<Extract<PlainInput, { type: T }>> } = {
  purgeTopic: { topic: isNatural, by: isText },
  seal: { group: isNatural, definedAt: isNatural },
  handOver: {},
  purge: { group: isNatural, scope: (value) => ['waiting', 'dead', 'all'].includes(value as string), by: isText },
  redrive: { group: isNatural, offsets: areOffsets, by: isText },
  seek: { group: isNatural, from: isNatural, time: isNumber, by: isText },
  deleteMessage: { group: isNatural, offset: isNatural, from: isNatural, size: isNatural, by: isText },
};

const isMaybeTrue: Check = (value) => value === undefined || typeof value === 'boolean';

const reportFields: { readonly [K in keyof NodeReport]-?: Check } = {
  at: isNumber,
  isClockOff: isMaybeTrue,
  isFull: isMaybeTrue,
  unreachable: (value) => value instanceof Set,
  logs: (value) => value instanceof Map,
  cannotCommit: (value) => value instanceof Set,
};

/** Throws `Malformed`. */
export function toPlainInput(value: unknown): Input {
  const type = fieldOf(value, 'type');
  if (typeof type !== 'string' || !Object.hasOwn(requests, type)) {
    throw new Malformed('Unknown kind of request.');
  }
  checkFields(value, requests[type as PlainInput['type']]);
  return value as Input;
}

/** Throws `Malformed`. */
export function toNodeReport(value: unknown): NodeReport {
  checkFields(value, reportFields);
  return value as NodeReport;
}

const fieldOf = (value: unknown, name: string): unknown => (value as Readonly<Record<string, unknown>> | null)?.[name];

function checkFields(value: unknown, fields: Readonly<Record<string, Check>>): void {
  const wrong = Object.entries(fields).find(([name, fits]) => !fits(fieldOf(value, name)));
  if (wrong !== undefined) throw new Malformed(`The field ${wrong[0]} is invalid.`);
}
