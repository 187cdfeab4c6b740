import { firstView } from '../commands/ui/views.ts';
import { initialState } from './initial-state.ts';
import type { UiEvent } from './ui-event.ts';
import type { UiState } from './ui-state.ts';

/** The screen on another broker: nothing of the one before is left on it but the log of what was done, and what was typed. */
export function enterContext(state: UiState, event: Extract<UiEvent, { type: 'context-entered' }>): UiState {
  const { commandsRun, contexts, lastView, log, pipedTo, typedAhead, view, waiting } = state;
  const { isReadOnly, size } = state;
  const { address, contextName, mark, now, startCommands } = event;
  const wasChosen = view === 'contexts';
  const shown = wasChosen ? (lastView ?? firstView) : view;
  const fresh = initialState({
    size,
    isReadOnly,
    address,
    contextName,
    mark,
    now,
    startCommands,
    view: shown,
    nodeNote: undefined,
  });
  return {
    ...fresh,
    startedHere: state.startedHere,
    lastView: wasChosen ? view : lastView,
    commandsRun,
    contexts,
    log,
    pipedTo,
    typedAhead,
    waiting,
  };
}
