import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { parseAddress } from '../routing/filter.ts';

/** The error for an address without a topic: either the address is invalid, or the topic does not exist. */
export function topicRefusal(address: string): ErrorCode {
  return parseAddress(address) === undefined ? 'invalid_address' : 'topic_not_found';
}

/** Whether the remaining disk space is reserved for settlements, so that sends must be refused. */
export function lacksRoom(freeBytes: number): boolean {
  return freeBytes < limits.freeBytesReserve;
}
