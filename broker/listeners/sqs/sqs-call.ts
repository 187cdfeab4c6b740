import type { Identity } from '../../auth/auth-interface.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { GroupKind } from '../../core/catalog/catalog-record.ts';
import type { QueueDefinition } from '../../router/groups/group-definition-lookup.ts';
import type { Reservation } from '../../runtime/blocking-memory-budget.ts';
import type { ListenerContext } from '../listener.ts';
import { RequestFields } from './decode-request.ts';
import type { SqsResult } from './encode-response.ts';
import { SqsError } from './sqs-error.ts';

/** One authenticated request, with the services that operations use. */
export interface SqsCall extends Pick<ListenerContext, 'router' | 'log'> {
  readonly identity: Identity;
  readonly fields: RequestFields;
  /** The name of the queue that the request is for. Empty if it names none. */
  readonly queueName: string;
  /**
   * Whether that name is a queue's or a subscription's. The URL decides, so a client never gets the
   * other one.
   */
  readonly kind: GroupKind;
  /** The scheme and host by which the client reached the node. */
  readonly origin: string;
  readonly region: string;
  /** The client's address and program, for the list of consumers. */
  readonly consumer: string;
  /** The id that an SDK keeps through its retries of one call. */
  readonly invocationId: string | undefined;
  /** The request's `X-Amzn-Trace-Id`, if it is fit to be an `AWSTraceHeader`. */
  readonly trace: string | undefined;
  /** The memory of the messages that the call receives, until its response is built. */
  readonly reservation: Reservation;
  now(): number;
  /**
   * Registers a long poll. Its signal aborts when the client leaves, the key ends or the listener
   * closes.
   */
  beginWait(waitMs: number): Disposable & { readonly signal: AbortSignal; readonly leftMs: number };
}

export type SqsOperation = (call: SqsCall) => Promise<SqsResult>;

const account = '000000000000';
export const urlOf = ({ origin }: SqsCall, name: string, kind: GroupKind = 'queue'): string =>
  `${origin}/${kind === 'queue' ? account : 'subscriptions'}/${name}`;
export const arnOf = ({ region }: Pick<SqsCall, 'region'>, queue: string): string =>
  `arn:aws:sqs:${region}:${account}:${queue}`;

/** The queue's name in a URL or an ARN: its last part. So any host, region and account work. */
export const nameIn = (urlOrArn: string): string => urlOrArn.split(/[/:]/).findLast(Boolean) ?? '';

export const kindIn = (url: string): GroupKind =>
  /(?<!\/)\/subscriptions\/[^/]+\/?$/.test(url) ? 'subscription' : 'queue';

/** The router's calls for the queue or subscription of a request. */
export const groupsOf = ({ router, kind }: SqsCall) =>
  kind === 'queue' ? router.queues : router.subscriptions;

export const isFifo = ({ options }: QueueDefinition): boolean => options.ordered === 'key';

/**
 * Looks up a queue that the caller may see. `fresh` first fetches the changes that were made
 * through other nodes.
 */
export async function lookUpQueue(
  { router, identity }: SqsCall,
  name: string,
  fresh: boolean,
  kind: GroupKind = 'queue',
) {
  try {
    return await router.queueDefinitions.get(identity, name, { fresh, kind });
  } catch (error) {
    if (error instanceof BrokerError && ['forbidden', `${kind}_not_found`].includes(error.code)) {
      return undefined;
    }
    throw error;
  }
}

/** Returns the queue or subscription that the request is for. */
export async function queueOf(call: SqsCall, fresh = false): Promise<QueueDefinition> {
  const name = call.queueName || call.fields.required('QueueUrl');
  const queue = await lookUpQueue(call, name, fresh, call.kind);
  if (queue !== undefined) {
    return queue;
  }
  const isSubscription =
    call.kind === 'queue' && (await lookUpQueue(call, name, false, 'subscription'));
  throw noSuchQueue(
    isSubscription ? ` The subscription has the URL ${urlOf(call, name, 'subscription')}` : '',
  );
}

export const noSuchQueue = (hint = '') =>
  new SqsError('QueueDoesNotExist', `The specified queue does not exist.${hint}`);

/** The outcome of one entry of a batch: the fields of its result, or its error. */
export type EntryOutcome = SqsResult | SqsError;

/** Handles the entries of a batch, and returns their outcomes in order. */
type Entries = (
  call: SqsCall,
  queue: QueueDefinition,
  entries: readonly RequestFields[],
) => Promise<readonly EntryOutcome[]>;

/** Builds the operation for one message. It is a batch of one entry. */
export function singleOperation(handle: Entries): SqsOperation {
  return async (call) => {
    const [outcome] = await handle(call, await queueOf(call), [call.fields]);
    if (outcome instanceof SqsError) {
      throw outcome;
    }
    return outcome;
  };
}

export function batchOperation(handle: Entries): SqsOperation {
  return async (call) => {
    const queue = await queueOf(call);
    const entries = call.fields
      .list('Entries')
      .map((entry) => new RequestFields(entry, 'An entry'));
    const ids = entries.map((entry) => entry.text('Id') ?? '');
    if (ids.length === 0) {
      throw new SqsError('EmptyBatchRequest', 'A batch needs at least one entry.');
    }
    if (ids.length > 10) {
      throw new SqsError('TooManyEntriesInBatchRequest', 'A batch has at most 10 entries.');
    }
    if (!ids.every((id) => /^[\w-]{1,80}$/.test(id))) {
      throw new SqsError(
        'InvalidBatchEntryId',
        'The Id of an entry has 1 to 80 letters, digits, - and _.',
      );
    }
    if (new Set(ids).size < ids.length) {
      throw new SqsError('BatchEntryIdsNotDistinct', 'Two entries have one Id.');
    }
    const Successful: object[] = [];
    const Failed: object[] = [];
    for (const [index, outcome] of (await handle(call, queue, entries)).entries()) {
      const Id = ids[index];
      if (!(outcome instanceof SqsError)) {
        Successful.push({ Id, ...outcome });
      } else {
        Failed.push({
          Id,
          SenderFault: outcome.fault === 'Sender',
          Code: outcome.code,
          Message: outcome.message,
        });
      }
    }
    return { Successful, Failed };
  };
}

/**
 * Returns the result of `read`, or the refusal that it throws. A bad entry must not fail its batch.
 */
export function orRefusal<T>(read: () => T): T | SqsError {
  try {
    return read();
  } catch (error) {
    if (error instanceof SqsError) {
      return error;
    }
    throw error;
  }
}

export const isAccepted = <T>(item: T | SqsError): item is T => !(item instanceof SqsError);
