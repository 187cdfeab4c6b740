import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { BrokerError } from '../../core/broker-error.ts';

const legacy = 'AWS.SimpleQueueService.';

/**
 * The error types of SQS. The status is 400 and the code equals the type, unless a row says
 * otherwise.
 */
const errorTypes = {
  QueueDoesNotExist: { code: `${legacy}NonExistentQueue` },
  QueueNameExists: { code: 'QueueAlreadyExists' },
  InvalidAttributeName: {},
  InvalidAttributeValue: {},
  MissingParameter: {},
  InvalidParameterValue: {},
  InvalidMessageContents: {},
  ReceiptHandleIsInvalid: {},
  EmptyBatchRequest: { code: `${legacy}EmptyBatchRequest` },
  TooManyEntriesInBatchRequest: { code: `${legacy}TooManyEntriesInBatchRequest` },
  BatchEntryIdsNotDistinct: { code: `${legacy}BatchEntryIdsNotDistinct` },
  InvalidBatchEntryId: { code: `${legacy}InvalidBatchEntryId` },
  BatchRequestTooLong: { code: `${legacy}BatchRequestTooLong` },
  InvalidAction: {},
  UnsupportedOperation: { code: `${legacy}UnsupportedOperation` },
  MissingAuthenticationToken: { status: 403 },
  InvalidClientTokenId: { status: 403 },
  SignatureDoesNotMatch: { status: 403 },
  RequestExpired: {},
  AccessDenied: { status: 403 },
  RequestThrottled: {},
  OverLimit: { status: 403 },
  ServiceUnavailable: { status: 503 },
  InternalFailure: { status: 500 },
} as const;
type ErrorType = keyof typeof errorTypes;

/** A message may quote the caller's input, so it is cut at this length. */
const messageLengthMax = 500;

/** A refusal in the terms of SQS. */
export class SqsError extends Error {
  readonly type: ErrorType;
  /** The type's name in the Query protocol. */
  readonly code: string;
  readonly status: number;
  readonly fault: 'Sender' | 'Receiver';

  constructor(type: ErrorType, message: string) {
    super(message.slice(0, messageLengthMax).toWellFormed());
    const { code = type, status = 400 }: { code?: string; status?: number } = errorTypes[type];
    this.type = type;
    this.code = code;
    this.status = status;
    this.fault = status < 500 ? 'Sender' : 'Receiver';
  }
}

export const invalid = (message: string): SqsError =>
  new SqsError('InvalidParameterValue', message);

const typesByCode: Partial<Record<ErrorCode, ErrorType>> = {
  queue_not_found: 'QueueDoesNotExist',
  subscription_not_found: 'QueueDoesNotExist',
  queue_exists: 'QueueNameExists',
  too_many_requests: 'RequestThrottled',
  upgrade_needed: 'UnsupportedOperation',
};
const typesByStatus: Readonly<Record<number, ErrorType>> = {
  401: 'InvalidClientTokenId',
  403: 'AccessDenied',
  429: 'OverLimit',
  500: 'InternalFailure',
  503: 'ServiceUnavailable',
  504: 'ServiceUnavailable',
};

/** Converts any error. The text of an unexpected one does not reach the client. */
export function toSqsError(error: unknown): SqsError {
  if (error instanceof SqsError) {
    return error;
  }
  if (error instanceof BrokerError && error.code === 'body_too_large') {
    return invalid('A request has at most 4 MiB, and a message or a batch at most 1 MiB.');
  }
  if (error instanceof BrokerError) {
    const type = typesByCode[error.code] ?? typesByStatus[errorCatalogue[error.code].status];
    return new SqsError(type ?? 'InvalidParameterValue', error.message);
  }
  const { statusCode = 500, message } = Object(error);
  return statusCode < 500 ? invalid(message) : toSqsError(new BrokerError('internal'));
}
