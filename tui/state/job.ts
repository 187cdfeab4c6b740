import type { Operation } from './operation.ts';
import { counted } from './outcome.ts';
import { guardedName } from './protected-form.ts';
import { nameOf } from './subject.ts';
import type { UiEvent } from './ui-event.ts';
import type { Job } from './ui-state.ts';

/** So long somebody who confirmed it can still take it back. */
export const holdBackMs = 5_000;

/** What is lost then is lost for good. */
export const isHeldBack = (operation: Operation): boolean => guardedName(operation) !== undefined;

/** Nobody should have to wait for it. */
export function isJob(operation: Operation): boolean {
  if (operation.kind === 'start-node') return true;
  return isHeldBack(operation) || (operation.kind === 'redrive' && operation.ids?.length !== 1);
}

/** It is done batch by batch, so it can end between two of them. */
export function canStop({ dueAt, operation: { kind } }: Job): boolean {
  return dueAt === undefined && (kind === 'redrive' || kind === 'delete-messages');
}

/** The last that can still be taken back. */
export const lastHeldBack = (jobs: readonly Job[]): Job | undefined =>
  jobs.findLast(({ dueAt }) => dueAt !== undefined);

/** The last of those that run and can be stopped. */
export const lastStoppable = (jobs: readonly Job[]): Job | undefined => jobs.findLast(canStop);

export function reduceJobs(jobs: readonly Job[], event: UiEvent): readonly Job[] {
  if (event.type === 'job-ended') return jobs.filter(({ operation }) => operation !== event.operation);
  if (event.type !== 'job-told') return jobs;
  const { job } = event;
  return jobs.some(({ operation }) => operation === job.operation)
    ? jobs.map((each) => (each.operation === job.operation ? job : each))
    : [...jobs, job];
}

/** What it does, to stand behind a colon. */
export function jobText(operation: Operation): string {
  switch (operation.kind) {
    case 'delete-group':
      return `${operation.group.kind === 'queue' ? 'delete' : 'cancel'} ${nameOf(operation.group)}`;
    case 'delete-topic':
      return `delete the topic ${operation.name}`;
    case 'purge-topic':
      return `purge the topic ${operation.name}`;
    case 'purge':
      return operation.scope === 'dead'
        ? `purge the dead letters of ${operation.group.name}`
        : `purge ${nameOf(operation.group)}`;
    case 'delete-messages':
      return `delete ${counted(operation.ids.length, 'message')} of ${operation.group.name}`;
    case 'remove-context':
      return `forget the context ${operation.name}`;
    case 'seek':
      return `move the subscription ${operation.name} to ${operation.typed}`;
    case 'start-node':
      return `start ${operation.node}`;
    case 'redrive':
      return `redrive dead letters of ${operation.group.name}`;
    default:
      return operation.kind;
  }
}
