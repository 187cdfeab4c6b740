import { isGroup } from '../state/subject.ts';
import type { ConcernPlace, UiState } from '../state/ui-state.ts';
import { type Action, always, type KeyContext } from './action.ts';
import { all, answered } from './require.ts';

type Store = KeyContext['session']['store'];

const selectedTop = ({ home }: UiState) => home.visible.find(({ name }) => name === home.selected);
const selectedConcern = ({ concerns }: UiState) => concerns.all.find(({ id }) => id === concerns.selected);

function openGroup({ session: { store } }: KeyContext): void {
  const top = selectedTop(store.state());
  if (top !== undefined) store.dispatch({ type: 'sought', subject: top.group });
}

function openConcern({ session: { store } }: KeyContext): void {
  const concern = selectedConcern(store.state());
  if (concern !== undefined) goTo(store, concern.place);
}

function goTo(store: Store, place: ConcernPlace): void {
  if ('subject' in place) {
    store.dispatch({ type: 'sought', subject: place.subject });
    store.dispatch({ type: 'tab-chosen', tab: place.tab });
    store.dispatch({ type: 'focused', pane: 'messages' });
    const { subject, tab } = place;
    if (tab === 'dead' && isGroup(subject)) store.dispatch({ type: 'dead-letters-opened', of: subject });
    return;
  }
  store.dispatch({ type: 'view-opened', view: 'cluster' });
  if (place.partitionIndex === undefined) return;
  store.dispatch({ type: 'partition-moved', by: place.partitionIndex - store.state().map.selected });
  store.dispatch({ type: 'focused', pane: 'messages' });
}

const anyTop = (state: UiState): true | string => selectedTop(state) !== undefined || 'There is nothing to go to.';
const anyConcern = (state: UiState): true | string =>
  selectedConcern(state) !== undefined || 'Nothing needs attention now.';

/** From the first view to what it tells of. */
export const homeActions: readonly Action[] = [
  {
    id: 'home-open',
    keys: ['enter', 'l', 'right'],
    layer: 'home-list',
    label: 'go there',
    help: 'To the queue or subscription; - comes back.',
    footer: 1,
    when: all(answered, anyTop),
    run: openGroup,
  },
  {
    id: 'concern-open',
    keys: ['enter', 'l', 'right'],
    layer: 'concerns',
    label: 'go there',
    help: 'To where it is seen: dead letters, waiting messages or the map of partitions; - comes back.',
    footer: 1,
    when: anyConcern,
    run: openConcern,
  },
  {
    id: 'concerns-leave',
    keys: ['escape', 'h', 'left'],
    layer: 'concerns',
    label: 'list',
    help: 'Back to the list.',
    footer: 80,
    when: always,
    run: ({ session }) => session.store.dispatch({ type: 'focused', pane: 'list' }),
  },
];
