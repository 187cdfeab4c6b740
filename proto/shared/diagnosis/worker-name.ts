/** The fields that tell one worker from another. */
export interface WorkerIdentity {
  readonly user: string;
  readonly consumer: string;
  /** `host:pid`, if the worker reported it. */
  readonly process?: string | undefined;
}

export const workerKey = ({ user, consumer, process = '' }: WorkerIdentity): string =>
  `${user}/${consumer.length}/${consumer}${process}`;

/** Whether the program chose a name. The default name of a consumer is that of its user. */
export const isNamedWorker = ({ user, consumer }: WorkerIdentity): boolean => consumer !== user;

/** The name that the program chose, or else `host:pid`, or else the user's name. */
export const workerName = (worker: WorkerIdentity): string =>
  isNamedWorker(worker) ? worker.consumer : (worker.process ?? worker.consumer);

/**
 * Whether more is known of a worker than its user. A new leader knows no more of the leases that it
 * takes over, and a REST program may give no name.
 */
export const isIdentified = (worker: WorkerIdentity): boolean =>
  isNamedWorker(worker) || worker.process !== undefined;

/** The name of a worker in a finding. It never passes a user off as one worker. */
export const workerLabel = (worker: WorkerIdentity): string =>
  isIdentified(worker) ? workerName(worker) : `unidentified workers of user ${worker.user}`;

export const workerHostOf = ({ process }: WorkerIdentity): string | undefined =>
  process?.replace(/:\d+$/, '');
