import { formatCount } from '../layout/format-quantity.ts';
import type { BrokerPort } from './broker-port.ts';
import type { Clock } from './clock.ts';
import { commandOf } from './command-of.ts';
import type { ContextsPort } from './contexts-port.ts';
import type { Progress } from './in-batches.ts';
import { holdBackMs, isHeldBack, jobText } from './job.ts';
import type { Operation } from './operation.ts';
import { perform } from './perform.ts';
import type { Store } from './store.ts';
import { logOutcome, tellOutcome } from './tell-outcome.ts';
import type { UiEvent } from './ui-event.ts';
import type { Job, UiState } from './ui-state.ts';

interface Tools {
  readonly store: Store<UiState, UiEvent>;
  readonly port: BrokerPort;
  readonly contexts: ContextsPort;
  readonly clock: Clock;
}

/** So many at once: more than anybody keeps in mind. */
const jobsMax = 20;

/**
 * Runs an operation in the background. A destructive one first waits here for five seconds, without any request.
 * So undo needs no support in the log, and a screen that exits or crashes meanwhile has deleted nothing.
 */
export function startJob(tools: Tools, operation: Operation): void {
  const { store, clock } = tools;
  const { jobs } = store.state();
  if (jobs.length >= jobsMax) {
    const text = `Not done: ${jobsMax} operations are on their way. Wait until one of them has ended.`;
    store.dispatch({ type: 'told', status: { tone: 'error', text, at: clock.now() } });
    return;
  }
  if (!isHeldBack(operation)) {
    void run(tools, operation);
    return;
  }
  // Whoever confirms the same twice wants it once.
  const command = commandOf(operation);
  const same = jobs.find((job) => job.dueAt !== undefined && commandOf(job.operation) === command);
  if (same !== undefined) store.dispatch({ type: 'job-ended', operation: same.operation });
  store.dispatch({
    type: 'job-told',
    job: { operation, dueAt: clock.now() + holdBackMs, done: 0, total: 0 },
  });
  clock.after(holdBackMs, () => {
    if (isThere(store, operation)) void run(tools, operation);
  });
}

/** Whoever leaves in haste rather keeps what is there. Gives a sentence for each that was not done, or not to the end. */
export function endJobs(store: Store<UiState, UiEvent>): readonly string[] {
  const { jobs } = store.state();
  for (const { operation } of jobs) store.dispatch({ type: 'job-ended', operation });
  return jobs.map(undoneText);
}

/** A longer command nobody would read. */
const commandLengthMax = 200;

function undoneText({ operation, dueAt, done, total }: Job): string {
  const far = total > 0 ? `stopped at ${formatCount(done)} of ${formatCount(total)}` : 'perhaps not done';
  const command = commandOf(operation);
  const how = command.length > commandLengthMax ? '' : ` The command for it: ${command}`;
  return `${dueAt === undefined ? far : 'not done'} because you left: ${jobText(operation)}.${how}`;
}

function isThere(store: Store<UiState, UiEvent>, operation: Operation): boolean {
  return store.state().jobs.some((job) => job.operation === operation);
}

async function run(tools: Tools, operation: Operation): Promise<void> {
  const { store, clock } = tools;
  const isWanted = (): boolean => isThere(store, operation);
  const tell = (done: number, total: number): void =>
    store.dispatch({ type: 'job-told', job: { operation, dueAt: undefined, done, total } });
  tell(0, 0);
  const outcome = await perform(tools, operation, {
    isWanted,
    ...pauseOf(clock),
    report: (done, total, changes) => {
      for (const change of changes) store.dispatch(change);
      if (isWanted()) tell(done, total);
    },
  });
  store.dispatch({ type: 'job-ended', operation });
  logOutcome(store, clock, operation, outcome);
  tellOutcome(store, clock, operation, outcome);
}

const lookAgainMs = 200;

/** Whoever stops it is not kept waiting. */
export function pauseOf(clock: Clock): Pick<Progress<UiEvent>, 'now' | 'wait'> {
  return {
    now: clock.now,
    wait: (ms) => new Promise((done) => void clock.after(Math.min(ms, lookAgainMs), done)),
  };
}
