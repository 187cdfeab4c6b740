import type { Receipt } from '../../../proto/http/messages.ts';
import type { OutgoingMessage } from '../send/outgoing-message.ts';
import type { EndedReceipt, SendAndWaitOptions } from '../send/send-and-wait.ts';
import type { CallOptions } from '../transport/transport.ts';
import type { NamedHandlers } from '../worker/named-handlers.ts';
import type { WorkOptions } from '../worker/work-options.ts';
import type { WorkerHandle } from '../worker/worker-handle.ts';

/** A message with one of the names in `Jobs`, and the payload of that name. */
export type NamedJob<Jobs> = {
  [Name in keyof Jobs & string]: OutgoingMessage<Jobs[Name]> & { readonly name: Name };
}[keyof Jobs & string];

/** The calls of a queue's handle that send and run jobs, with a payload type for each name. */
export interface NamedQueue<Jobs> {
  /** Sends one job or a list, like `QueueClient.send`. */
  send<Result = unknown>(
    job: NamedJob<Jobs>,
    options: SendAndWaitOptions,
  ): Promise<EndedReceipt<Result>>;
  send<Result = unknown>(
    jobs: readonly NamedJob<Jobs>[],
    options: SendAndWaitOptions,
  ): Promise<EndedReceipt<Result>[]>;
  send(job: NamedJob<Jobs>, options?: CallOptions): Promise<Receipt>;
  send(jobs: readonly NamedJob<Jobs>[], options?: CallOptions): Promise<Receipt[]>;
  /** Sends a job and returns its result, like `QueueClient.request`. */
  request<Result = unknown>(
    job: NamedJob<Jobs>,
    options?: Omit<SendAndWaitOptions, 'wait'>,
  ): Promise<Result>;
  /** Runs each job with the handler of its name, like `QueueClient.work`. */
  work(handlers: NamedHandlers<Jobs>, options?: WorkOptions): WorkerHandle;
}
