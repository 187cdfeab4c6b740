import type { ContextMark } from '../client/context-mark.ts';
import { firstView, type ViewName } from '../commands/ui/views.ts';
import type { Size } from '../layout/arrange-panes.ts';
import { formatCount } from '../layout/format-quantity.ts';
import type { BrokerPort } from './broker-port.ts';
import type { Clock } from './clock.ts';
import type { ContextsPort, Place } from './contexts-port.ts';
import type { Progress } from './in-batches.ts';
import { initialState } from './initial-state.ts';
import { isJob } from './job.ts';
import { isAboutContexts, type Operation } from './operation.ts';
import type { Outcome } from './outcome.ts';
import { perform } from './perform.ts';
import { pollContexts } from './poll-contexts.ts';
import { progressBar } from './progress-bar.ts';
import { reduce } from './reduce.ts';
import { endJobs, pauseOf, startJob } from './start-job.ts';
import { createStore, type Store } from './store.ts';
import { applyOutcome, logOutcome, tellOutcome } from './tell-outcome.ts';
import type { UiEvent } from './ui-event.ts';
import type { FormDialog, UiState } from './ui-state.ts';
import { startVisit, type Visit } from './visit.ts';

/** The state of the screen, kept current, and the one way from it to the broker. */
export interface Session {
  readonly store: Store<UiState, UiEvent>;
  /** Does it and tells the outcome in the status line. Does not wait for what is a job. */
  readonly operate: (operation: Operation) => Promise<void>;
  /** The same for the form that is open: it stays open, with what is wrong, when the broker refuses. */
  readonly submit: (form: FormDialog, operation: Operation) => Promise<void>;
  /** Begins gentle traffic to look at, or ends it and removes what it made. */
  readonly toggleDemo: () => void;
  /**
   * Ends all polling and gives back what is leased here, as far as the node answers within `deadlineMs`. Gives a sentence for each
   * operation that was not done, or not to the end.
   */
  readonly stop: (deadlineMs: number) => Promise<readonly string[]>;
}

export function startSession(options: {
  readonly port: BrokerPort;
  readonly contexts: ContextsPort;
  readonly clock: Clock;
  readonly size: Size;
  readonly contextName: string;
  readonly mark?: ContextMark | undefined;
  readonly isReadOnly?: boolean | undefined;
  readonly nodeNote: string | undefined;
  readonly view?: ViewName | undefined;
  readonly startedHere?: 'node' | 'cluster' | undefined;
}): Session {
  const { port, contexts, clock, view = firstView, ...shown } = options;
  const store = createStore<UiState, UiEvent>({
    initial: initialState({ ...shown, ...brokerOf(port), view, now: clock.now() }),
    reduce,
    later: (run, ms) => clock.after(ms, run),
  });
  let visit = startVisit(store, { port, contexts, clock });
  const leaving = new Set<Promise<void>>();
  const goTo = (place: Place): void => {
    const left = visit.leave(giveBackMs).finally(() => leaving.delete(left));
    leaving.add(left);
    const { contextName, mark } = place;
    store.dispatch({ type: 'context-entered', contextName, mark, ...brokerOf(place.port), now: clock.now() });
    visit = startVisit(store, { ...place, contexts, clock });
  };
  // What is said of the way to another context is said there.
  const toolsFor = (operation: Operation): Tools =>
    isAboutContexts(operation) ? { ...visit, store, goTo } : { ...visit, goTo };
  const stops = [tickEverySecond(store, clock), pollContexts(store, contexts, clock)];
  return {
    store,
    operate: async (operation) => {
      if (isJob(operation) && !store.state().isReadOnly) startJob(toolsFor(operation), operation);
      else await operate(toolsFor(operation), operation);
    },
    submit: (form, operation) => submit(toolsFor(operation), form, operation),
    toggleDemo: () => visit.toggleDemo(),
    stop: async (deadlineMs) => {
      const undone = endJobs(store);
      for (const stop of stops) stop();
      await Promise.all([...leaving, visit.leave(deadlineMs)]);
      return undone;
    },
  };
}

const brokerOf = ({ address, nodesHere }: BrokerPort) => ({
  address: address(),
  startCommands: nodesHere?.commands,
});

function tickEverySecond(store: Store<UiState, UiEvent>, clock: Clock): () => void {
  let cancel = (): void => {};
  const tick = (): void => {
    cancel = clock.after(1000, () => {
      store.absorb({ type: 'ticked', now: clock.now() });
      tick();
    });
  };
  tick();
  return () => cancel();
}

/** How long a context that was left may take to hear what is given back. */
const giveBackMs = 1_000;

interface Tools extends Omit<Visit, 'toggleDemo' | 'leave'> {
  readonly goTo: (place: Place) => void;
}

async function operate(tools: Tools, operation: Operation): Promise<void> {
  const { store, clock } = tools;
  const outcome = await performed(tools, operation);
  tellOutcome(store, clock, operation, outcome);
  store.dispatch({ type: 'answered', operation, ok: outcome.tone === 'ok' });
}

async function submit(tools: Tools, form: FormDialog, operation: Operation): Promise<void> {
  const { store, clock } = tools;
  const outcome = await performed(tools, operation);
  const ok = outcome.tone !== 'error';
  // The form may have been closed meanwhile; then the status line is the place for a refusal.
  const isAwaited = store.state().waiting?.operation === operation;
  if (!ok && isAwaited) {
    applyOutcome(store, outcome);
    store.dispatch({ type: 'form-refused', field: undefined, text: outcome.text });
    store.dispatch({ type: 'told', status: undefined });
  } else {
    if (ok) store.dispatch({ type: 'form-done', form });
    tellOutcome(store, clock, operation, outcome);
  }
  store.dispatch({ type: 'answered', operation, ok: outcome.tone === 'ok' });
}

const readOnly: Outcome = { tone: 'error', text: 'This screen only reads.', changes: [] };

const looking: ReadonlySet<Operation['kind']> = new Set(['read-from', 'visit-context', 'use-context', 'log-in']);
const onlyLooks = ({ kind }: Operation): boolean => looking.has(kind);

export const waitingForNode = 'Waiting for the node …';
/** An answer that comes at once needs no word that it is awaited. */
const busyAfterMs = 300;

async function performed(tools: Tools, operation: Operation): Promise<Outcome> {
  const { store, clock, goTo } = tools;
  store.dispatch({ type: 'asked', operation });
  const cancel = clock.after(busyAfterMs, () =>
    store.dispatch({ type: 'told', status: { tone: 'busy', text: waitingForNode, at: clock.now() } }),
  );
  try {
    // The keys do not offer it either; this is for whatever key forgets to.
    const isRefused = store.state().isReadOnly && !onlyLooks(operation);
    const outcome = isRefused ? readOnly : await perform(tools, operation, progressOf(tools, operation, cancel));
    if (outcome.place !== undefined) goTo(outcome.place);
    logOutcome(store, clock, operation, outcome);
    const { typedAhead, waiting } = store.state();
    const isLost = outcome.tone !== 'ok' && waiting?.operation === operation && typedAhead.length > 0;
    return isLost ? { ...outcome, text: `${outcome.text} What you typed meanwhile was dropped.` } : outcome;
  } finally {
    cancel();
  }
}

/** What a long operation has done so far is seen at once, and whoever stops waiting for it stops it. */
function progressOf({ store, clock }: Tools, operation: Operation, begun: () => void): Progress<UiEvent> {
  const isWanted = (): boolean => store.state().waiting?.operation === operation;
  return {
    isWanted,
    ...pauseOf(clock),
    report: (done, total, changes) => {
      begun();
      for (const change of changes) store.dispatch(change);
      if (done === total || !isWanted()) return;
      const text = `${progressBar(done / total)} ${formatCount(done)} of ${formatCount(total)}. Esc stops.`;
      store.dispatch({ type: 'told', status: { tone: 'busy', text, at: clock.now() } });
    },
  };
}
